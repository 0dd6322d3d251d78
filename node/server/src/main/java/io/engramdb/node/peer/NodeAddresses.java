package io.engramdb.node.peer;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The IP addresses of the cluster's nodes, resolved off the shard thread. */
@NullMarked
public final class NodeAddresses {

  private static final Logger LOG = LoggerFactory.getLogger(NodeAddresses.class);
  private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(5);

  private final Map<String, Host> hosts = new ConcurrentHashMap<>();

  /** Whether a node has this address. Any thread. */
  public boolean contains(InetAddress address) {
    return hosts.values().stream().anyMatch(host -> host.addresses.contains(address));
  }

  /** Sets the nodes' host names or addresses. Call periodically, from one thread. */
  public void update(Set<String> names) {
    hosts.keySet().retainAll(names);
    names.forEach(name -> hosts.computeIfAbsent(name, Host::new).refreshIfDue());
  }

  private static final class Host {
    private final String name;
    private volatile List<InetAddress> addresses = List.of();
    private volatile boolean needsLookups;
    private long dueNs = System.nanoTime();

    Host(String name) {
      this.name = name;
      try {
        addresses = List.of(InetAddress.ofLiteral(name));
      } catch (IllegalArgumentException notAnAddress) {
        needsLookups = true;
      }
    }

    void refreshIfDue() {
      if (needsLookups && System.nanoTime() - dueNs >= 0) {
        needsLookups = false;
        dueNs = System.nanoTime() + REFRESH_NS;
        // The native lookup would pin the carrier of a virtual thread.
        Thread.ofPlatform().name("resolve-" + name).daemon().start(this::resolve);
      }
    }

    private void resolve() {
      try {
        addresses = List.of(InetAddress.getAllByName(name));
      } catch (UnknownHostException e) {
        LOG.debug("Keeping the last addresses of {}", name, e);
      } finally {
        needsLookups = true;
      }
    }
  }
}
