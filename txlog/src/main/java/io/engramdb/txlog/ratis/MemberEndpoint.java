package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.wire.Hello;
import io.engramdb.txlog.wire.HostResolver;
import io.engramdb.txlog.wire.Lane;
import io.engramdb.txlog.wire.WireTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * How a member is reached and who it is towards the others.
 *
 * @param addresses what it listens on; empty: all addresses of the machine
 * @param host name that its certificate must carry, whatever address it is bound to
 * @param letIn false of a member that joins and may not yet listen to a leader, see {@link
 *     Admission}
 * @param configured the members that its configuration names
 */
record MemberEndpoint(
    UUID clusterId,
    UUID shardId,
    String self,
    String host,
    List<InetAddress> addresses,
    int port,
    @Nullable WireTls tls,
    boolean letIn,
    List<Member> configured) {

  static MemberEndpoint of(TxLogConfig config, boolean letIn) throws IOException {
    // A local cluster listens on loopback only. Where the member's name stands for an address that
    // this machine does not have (behind a translation), all its addresses are listened on.
    String host = config.selfMember().host();
    List<InetAddress> addresses = listenAddresses(host);
    TxLogConfig.Tls files = config.tls();
    return new MemberEndpoint(
        config.clusterId(),
        config.shardId(),
        config.self(),
        host,
        addresses,
        config.selfMember().port(),
        files == null ? null : new WireTls(files, config.selfMember()),
        letIn,
        config.members());
  }

  private static List<InetAddress> resolve(String host) throws IOException {
    try {
      return HostResolver.SYSTEM.resolve(host).join();
    } catch (CompletionException e) {
      throw new IOException("this member's host name " + host + " does not resolve", e.getCause());
    }
  }

  /** A name may have an IPv4 and an IPv6 address, and other members may know only one of them. */
  private static List<InetAddress> listenAddresses(String host) throws IOException {
    List<InetAddress> all = resolve(host);
    if (!isLocal(host, all.getFirst())) {
      return List.of();
    }
    List<InetAddress> local = new ArrayList<>();
    for (InetAddress address : all) {
      if (isLocal(host, address)) {
        local.add(address);
      }
    }
    return local;
  }

  private static boolean isLocal(String host, InetAddress address) throws IOException {
    // Debian resolves a machine's own name to this address; other machines reach it at another.
    boolean hostNameAlias =
        address.getHostAddress().equals("127.0.1.1") && !host.equals("127.0.1.1");
    // No interface lists the rest of 127.0.0.0/8, but all of it can be bound.
    return NetworkInterface.getByInetAddress(address) != null
        || (address.isLoopbackAddress() && !hostNameAlias);
  }

  Hello hello(Lane lane, String to) {
    return new Hello(lane, clusterId, shardId, self, to);
  }

  /** Who may speak to this member. Empty: welcome. */
  String refusal(Hello hello) {
    if (!hello.clusterId().equals(clusterId)) {
      // The caller reads this, and the whole id would admit it to a port without TLS.
      String own = clusterId.toString().substring(0, 8);
      return "it belongs to cluster " + hello.clusterId() + ", not " + own + "-...";
    }
    if (hello.lane() == Lane.CLUSTER) {
      // Shards know each other by address: whoever listens there is meant.
      return "";
    }
    if (!hello.shardId().equals(shardId)) {
      return "it belongs to shard " + hello.shardId() + ", not " + shardId;
    }
    if (!hello.to().equals(self) && !DiskReport.isRequest(hello)) {
      return "it looks for " + hello.to() + ", this is " + self;
    }
    return "";
  }
}
