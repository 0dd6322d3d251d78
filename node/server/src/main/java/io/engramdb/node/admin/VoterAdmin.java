package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.AdminEndpoint;
import io.engramdb.node.admin.v1.Caller;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.PeerMessage;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.base.Futures;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.net.TlsSettings;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.voter.LogVoterServer;
import io.engramdb.txlog.voter.VoterState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The admin API of a log voter. It has no users, so a data node authorizes each of its callers. */
public final class VoterAdmin implements AdminBackend {

  private static final Logger LOG = LoggerFactory.getLogger(VoterAdmin.class);
  private static final Duration AUTHORIZE_TIMEOUT = Duration.ofSeconds(5);

  private final Configuration configuration;
  private final LogVoterServer voter;
  private final MemberSetting self;
  private final String shardId;
  private final Supplier<List<MemberSetting>> members;
  private final PeerCalls peers;
  private final AdminListener listener;

  /** Selects the addresses to listen on. A guess until a data node has reported it. */
  private volatile boolean hasPassword;

  public VoterAdmin(
      Configuration configuration,
      Supplier<TlsSettings> tls,
      LogVoterServer voter,
      MemberSetting self,
      Supplier<List<MemberSetting>> members) {
    this.configuration = configuration;
    this.voter = voter;
    this.self = self;
    this.members = members;
    shardId = configuration.text("shard-id");
    hasPassword =
        Stream.of("requirepass", "user", "aclfile")
            .anyMatch(directive -> !configuration.text(directive).isEmpty());
    peers = new PeerCalls(voter::send);
    listener = new AdminListener(configuration, tls, () -> this);
  }

  /** Starts accepting requests to open the port. */
  public void start() {
    LOG.info("Running build {}", BuildInfo.id());
    voter.onMessage(this::received);
    listener.openIfConfigured(() -> voter.status().leader() != null);
  }

  public void close() {
    listener.close();
  }

  private void received(String from, byte[] bytes) {
    PeerMessage request = PeerCalls.accepts(bytes) ? peers.received(from, bytes) : null;
    if (request == null || !request.hasOpenPort()) {
      return;
    }
    hasPassword = request.getOpenPort().getHasPassword();
    Futures.whenDone(
        listener.open(),
        (address, failure) -> {
          if (failure instanceof AdminException refusal) {
            peers.fail(from, request, refusal);
          } else {
            AdminEndpoint.Builder endpoint =
                AdminEndpoint.newBuilder()
                    .setHost(address.host())
                    .setPort(address.port())
                    .setTls(address.tls());
            peers.reply(from, request, PeerMessage.Reply.newBuilder().setEndpoint(endpoint));
          }
        },
        thrown ->
            peers.fail(
                from, request, new AdminException(Reason.NO_ADMIN_API, "internal error", thrown)));
  }

  @Override
  public boolean hasPassword() {
    return hasPassword;
  }

  @Override
  public List<String> networkHosts() {
    return List.of(self.log().host());
  }

  /** Checks the permission for status, since a voter refuses all other operations anyway. */
  @Override
  public void authorize(Caller caller, Permission permission) {
    String leader = voter.status().leader();
    // The primary comes first because it has the newest users.
    List<String> dataNodes =
        members.get().stream()
            .filter(MemberSetting::holdsData)
            .map(MemberSetting::name)
            .sorted(Comparator.comparing((String name) -> !name.equals(leader)))
            .toList();
    for (String node : dataNodes) {
      PeerMessage.Builder request = PeerMessage.newBuilder().setAuthorize(caller);
      if (peers.call(node, request, AUTHORIZE_TIMEOUT, () -> false).isPresent()) {
        return;
      }
    }
    throw new AdminException(Reason.UNAVAILABLE, "no data node is available to authorize the call");
  }

  @Override
  public MemberStatus status() {
    LogStatus log = voter.status();
    VoterState state = voter.state();
    MemberStatus.Builder status =
        StatusReader.ofProcess()
            .setHeapBytes(Runtime.getRuntime().maxMemory())
            .setDiagnostics(ProcessDiagnostics.read(configuration, voter.certificateExpiry(), null))
            .addAllRetired(voter.retired())
            .setShardId(shardId)
            .setName(self.name())
            .setServing(state.isReady())
            .setState(state.label())
            .setTerm(log.term())
            .setCommitIndex(log.commitIndex())
            .setAppliedIndex(-1);
    for (MemberSetting member : members.get()) {
      status.addMembers(StatusReader.describe(member, voter.members()));
      if (member.holdsData() && member.name().equals(log.leader())) {
        status.setPrimary(member.name());
      }
    }
    return status.build();
  }
}
