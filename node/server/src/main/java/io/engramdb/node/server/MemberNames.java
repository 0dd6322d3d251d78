package io.engramdb.node.server;

import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.txlog.wire.HostResolver;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Resolves the host names of the cluster's members, with their last addresses during a DNS outage.
 *
 * <p>After a failover, a node connects to members that it has never connected to, so it looks up
 * all names in advance.
 */
@NullMarked
final class MemberNames {
  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<List<MemberSetting>> members;
  private final ClusterNews news;
  private long dueNs = System.nanoTime();

  MemberNames(Supplier<List<MemberSetting>> members, ClusterNews news) {
    this.members = members;
    this.news = news;
  }

  static CompletableFuture<List<InetAddress>> resolve(String host) {
    return HostResolver.SYSTEM.resolve(host);
  }

  /** Blocks until the host has an address. */
  static List<InetAddress> await(String host) throws IOException {
    try {
      return resolve(host).join();
    } catch (CompletionException e) {
      throw new UnknownHostException("cannot resolve " + host);
    }
  }

  /** Looks up the names that are due. Call periodically, on the shard thread. */
  void refresh() {
    if (System.nanoTime() - dueNs < 0) {
      return;
    }
    dueNs = System.nanoTime() + INTERVAL_NS;
    Set<String> hosts = new HashSet<>();
    for (MemberSetting member : members.get()) {
      hosts.add(member.log().host());
      if (member.client() != null) {
        hosts.add(member.client().host());
      }
    }
    news.others().forEach(shard -> shard.nodes().forEach(node -> hosts.add(node.ip())));
    news.addresses().forEach(log -> hosts.add(log.substring(0, Math.max(0, log.lastIndexOf(':')))));
    hosts.removeIf(host -> NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host));
    if (!hosts.isEmpty()) {
      // Each lookup starts a thread, which would delay the shard of a large cluster.
      Thread.startVirtualThread(() -> hosts.forEach(HostResolver.SYSTEM::refresh));
    }
  }
}
