package io.engramdb.txlog.wire;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Resolves member host names off the event loops. When a lookup fails or is slow, it answers with
 * the last addresses of the name, so a DNS outage does not prevent an election. A stale address is
 * harmless because the handshake identifies the peer. Thread-safe.
 */
@NullMarked
public final class HostResolver {
  /** Uses the resolver of the JVM. */
  public static final HostResolver SYSTEM =
      new HostResolver(host -> List.of(InetAddress.getAllByName(host)));

  /** Well below an election timeout. */
  private static final long SLOW_LOOKUP_MS = 50;

  private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(5);

  private static final int MAX_HOSTS = 8192;

  /** A blocking name lookup. */
  interface Lookup {
    List<InetAddress> find(String host) throws UnknownHostException;
  }

  private static final class Host {
    volatile @Nullable List<InetAddress> last;
    volatile @Nullable InetAddress reached;
    @Nullable CompletableFuture<List<InetAddress>> query;
    long queriedNs;

    List<InetAddress> reachedFirst(List<InetAddress> addresses) {
      InetAddress first = reached;
      return addresses.stream()
          .distinct()
          .sorted(Comparator.comparing(address -> !address.equals(first)))
          .toList();
    }
  }

  private final Lookup lookup;

  /** Least recently used first. */
  private final SequencedMap<String, Host> hosts = new LinkedHashMap<>(16, 0.75f, true);

  HostResolver(Lookup lookup) {
    this.lookup = lookup;
  }

  /**
   * Returns a host's addresses, which the caller should try in turn. Completes at once for an IP
   * address; fails for a name that has never resolved.
   */
  public CompletableFuture<List<InetAddress>> resolve(String host) {
    try {
      return CompletableFuture.completedFuture(List.of(InetAddress.ofLiteral(host)));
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

  /** Puts an address that has accepted a connection first in later answers for the name. */
  public synchronized void reached(String name, InetAddress address) {
    Host host = hosts.get(name);
    List<InetAddress> last = host == null ? null : host.last;
    if (host != null && last != null) {
      host.reached = address;
      host.last = host.reachedFirst(last);
    }
  }

  private synchronized CompletableFuture<List<InetAddress>> resolveName(String name) {
    Host host = hosts.computeIfAbsent(name, _ -> new Host());
    if (hosts.size() > MAX_HOSTS) {
      hosts.pollFirstEntry();
    }
    CompletableFuture<List<InetAddress>> query = host.query;
    if (query == null || query.isDone()) {
      query = startQuery(name, host);
      host.query = query;
      host.queriedNs = System.nanoTime();
    }
    List<InetAddress> last = host.last;
    return last == null
        ? query.copy()
        : query
            .exceptionally(_ -> last)
            .completeOnTimeout(last, SLOW_LOOKUP_MS, TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<List<InetAddress>> startQuery(String name, Host host) {
    CompletableFuture<List<InetAddress>> query = new CompletableFuture<>();
    // The native lookup would pin the carrier of a virtual thread.
    Thread.ofPlatform()
        .daemon()
        .name("log-resolve-" + name)
        .start(
            () -> {
              try {
                List<InetAddress> addresses = host.reachedFirst(lookup.find(name));
                host.last = addresses;
                query.complete(addresses);
              } catch (UnknownHostException | RuntimeException e) {
                query.completeExceptionally(e);
              }
            });
    return query;
  }
}
