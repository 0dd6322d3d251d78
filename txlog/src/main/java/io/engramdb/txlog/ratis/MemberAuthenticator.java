package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.TlsOptions;
import io.engramdb.txlog.wire.Hello;
import io.engramdb.txlog.wire.Lane;
import io.engramdb.txlog.wire.PeerCertificate;
import io.engramdb.txlog.wire.WireLink;
import io.engramdb.txlog.wire.WireLoop;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftGroupProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ties the name in a handshake to the TLS certificate. The authority may also sign application
 * certificates, so a valid chain alone does not make a member. Without TLS it accepts everything.
 *
 * <p>Members are known from the configuration, from the log, and from other members: one that was
 * down during a replacement must still accept the successor as its leader. Thread-safe.
 */
@NullMarked
final class MemberAuthenticator {
  private static final Logger LOG = LoggerFactory.getLogger(MemberAuthenticator.class);
  private static final long INQUIRY_INTERVAL_MS = 1000;
  private static final long INQUIRY_TIMEOUT_MS = 5000;

  /** Organization of the certificates of {@code engram up}, whose common name is the member. */
  private static final String GENERATED = "Engram";

  private record Known(String name, String host, int port) {
    String address() {
      return host + ":" + port;
    }
  }

  private final MemberEndpoint endpoint;
  private final WireLoop control;
  private final Set<Known> known = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean inquiredRecently = new AtomicBoolean();

  MemberAuthenticator(MemberEndpoint endpoint, WireLoop control) {
    this.endpoint = endpoint;
    this.control = control;
  }

  /** Adds a member, or a newcomer that an operator has told the leader to take in. */
  void add(Member member) {
    known.add(new Known(member.name(), member.host(), member.port()));
  }

  /** Returns why the certificate is not that of the sender; empty if it is. */
  String refusal(Hello hello, @Nullable PeerCertificate certificate) {
    if (certificate == null) {
      return "";
    }
    if (hello.lane() == Lane.CLUSTER) {
      return isOfCluster(certificate) ? "" : "its certificate is not that of a cluster node";
    }
    if (isOf(hello.from(), certificate)) {
      return "";
    }
    if (!inquiredRecently.getAndSet(true)) {
      control.execute(this::inquire);
    }
    return "its certificate is not that of a member with this name";
  }

  private boolean isOf(String name, PeerCertificate certificate) {
    // Members of a local cluster share a host, so only the common name tells them apart.
    boolean ofAnother =
        certificate.organization().equals(GENERATED)
            && !certificate.commonName().equals(name)
            && known.stream().anyMatch(each -> each.name().equals(certificate.commonName()));
    return !ofAnother
        && known.stream()
            .anyMatch(
                each -> each.name().equals(name) && certificate.identifies(name, each.host()));
  }

  /** A new shard introduces itself, so its hosts cannot be known beforehand. */
  private boolean isOfCluster(PeerCertificate certificate) {
    TlsOptions options = Objects.requireNonNull(endpoint.tls()).options();
    return options.membersOnlyAuthority()
        || certificate.isServerCertificate()
        || Stream.concat(options.clusterHosts().stream(), known.stream().map(Known::host))
            .anyMatch(certificate::coversHost);
  }

  /** Returns the reply to {@link WireMessage#MEMBERS}. */
  RaftGroupProto knownMembers() {
    RaftGroupProto.Builder reply = RaftGroupProto.newBuilder();
    for (Known each : known) {
      reply.addPeers(
          RaftPeerProto.newBuilder()
              .setId(ByteString.copyFromUtf8(each.name()))
              .setAddress(each.address()));
    }
    return reply.build();
  }

  private void inquire() {
    var _ =
        control.schedule(
            () -> inquiredRecently.set(false), INQUIRY_INTERVAL_MS, TimeUnit.MILLISECONDS);
    known.stream().filter(each -> !each.name().equals(endpoint.self())).forEach(this::ask);
  }

  /** Uses a connection of its own, because earlier releases close it on this request. */
  private void ask(Known member) {
    PeerAsks asks = new PeerAsks(WireLink.Watcher.NOBODY);
    WireLink link =
        new WireLink(
            control,
            endpoint.hello(Lane.CONTROL, member.name()),
            member.address(),
            endpoint.tls(),
            asks);
    PeerAsks.Ask ask =
        new PeerAsks.Ask(
            WireMessage.MEMBERS,
            new WireMessage(RaftGroupProto.getDefaultInstance()),
            WireMessage.MEMBERS_REPLY);
    var _ =
        ask.answer()
            .orTimeout(INQUIRY_TIMEOUT_MS, TimeUnit.MILLISECONDS)
            .whenComplete((_, _) -> control.execute(link::close))
            .thenAccept(this::learn);
    asks.put(link, ask);
  }

  private void learn(byte[] reply) {
    try {
      for (RaftPeerProto peer : RaftGroupProto.parseFrom(reply).getPeersList()) {
        add(Membership.member(ProtoUtils.toRaftPeer(peer)));
      }
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("A member sent an unreadable list of members: {}", e.getMessage());
    }
  }
}
