package io.engramdb.node.security;

import io.engramdb.node.base.IpRange;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which addresses may connect to the client-facing ports. The cluster's own nodes and
 * 127.0.0.1 always may, so no list stops slot moves or locks an operator out. Thread-safe.
 */
@NullMarked
public final class AllowList {

  private static final InetAddress LOCALHOST = InetAddress.ofLiteral("127.0.0.1");

  private final Predicate<InetAddress> isClusterNode;
  private final List<Consumer<Predicate<InetAddress>>> subscribers = new ArrayList<>();
  private volatile List<IpRange> ranges = List.of();

  public AllowList(Predicate<InetAddress> isClusterNode) {
    this.isClusterNode = isClusterNode;
  }

  /** Replaces the list; an empty one admits everyone. */
  public synchronized void configure(List<String> entries) {
    ranges = entries.stream().map(IpRange::parse).toList();
    subscribers.forEach(subscriber -> subscriber.accept(this::admits));
  }

  /** Passes the test for addresses to the subscriber now and after each change of the list. */
  public synchronized void subscribe(Consumer<Predicate<InetAddress>> subscriber) {
    subscribers.add(subscriber);
    subscriber.accept(this::admits);
  }

  public boolean admits(InetAddress address) {
    List<IpRange> current = ranges;
    return current.isEmpty()
        || address.equals(LOCALHOST)
        || current.stream().anyMatch(range -> range.contains(address))
        || isClusterNode.test(address);
  }
}
