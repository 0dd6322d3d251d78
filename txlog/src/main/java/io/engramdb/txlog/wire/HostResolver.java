package io.engramdb.txlog.wire;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Resolves member host names off the event loops. When a lookup fails or is slow, it answers with
 * the last address of the name, so a DNS outage does not prevent an election. A stale address is
 * harmless because the handshake identifies the peer. Thread-safe.
 */
@NullMarked
public final class HostResolver {
  /** Uses the resolver of the JVM. */
  public static final HostResolver SYSTEM = new HostResolver(InetAddress::getByName);

  /** Well below an election timeout. */
  private static final long SLOW_LOOKUP_MS = 50;

  private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(5);

  private static final int MAX_HOSTS = 8192;

  /** A blocking name lookup. */
  interface Lookup {
    InetAddress find(String host) throws UnknownHostException;
  }

  private static final class Host {
    volatile @Nullable InetAddress last;
    @Nullable CompletableFuture<InetAddress> query;
    long queriedNs;
  }

  private final Lookup lookup;

  /** Least recently used first. */
  private final SequencedMap<String, Host> hosts = new LinkedHashMap<>(16, 0.75f, true);

  HostResolver(Lookup lookup) {
    this.lookup = lookup;
  }

  /** Completes at once for an IP address; fails for a name that has never resolved. */
  public CompletableFuture<InetAddress> resolve(String host) {
    try {
      return CompletableFuture.completedFuture(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException notAnAddress) {
      return resolveName(host);
    }
  }

  /**
   * Looks a name up in the background unless its address is recent. Repeated calls prepare for a
   * first connection that falls into a DNS outage.
   */
  public synchronized void refresh(String name) {
    Host host = hosts.get(name);
    if (host == null || host.last == null || System.nanoTime() - host.queriedNs >= REFRESH_NS) {
      var _ = resolve(name);
    }
  }

  private synchronized CompletableFuture<InetAddress> resolveName(String name) {
    Host host = hosts.computeIfAbsent(name, _ -> new Host());
    if (hosts.size() > MAX_HOSTS) {
      hosts.pollFirstEntry();
    }
    CompletableFuture<InetAddress> query = host.query;
    if (query == null || query.isDone()) {
      query = startQuery(name, host);
      host.query = query;
      host.queriedNs = System.nanoTime();
    }
    InetAddress last = host.last;
    return last == null
        ? query.copy()
        : query
            .exceptionally(_ -> last)
            .completeOnTimeout(last, SLOW_LOOKUP_MS, TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<InetAddress> startQuery(String name, Host host) {
    CompletableFuture<InetAddress> query = new CompletableFuture<>();
    // The native lookup would pin the carrier of a virtual thread.
    Thread.ofPlatform()
        .daemon()
        .name("log-resolve-" + name)
        .start(
            () -> {
              try {
                InetAddress address = lookup.find(name);
                host.last = address;
                query.complete(address);
              } catch (UnknownHostException | RuntimeException e) {
                query.completeExceptionally(e);
              }
            });
    return query;
  }
}
