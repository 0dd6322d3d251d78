package io.engramdb.control.platform.local;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.store.Table;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the port ranges of clusters apart, with room to grow. */
final class PortAllocator {
  private static final int BLOCK_SIZE = 250;
  private static final int LOG_PORT_OFFSET = 10_000;
  private static final int MAX_PORT = 65_535;

  /** The ports that a shape needs, including those of members that are being replaced. */
  private record Range(int first, int count) {
    static Range clients(int first, Cluster.Shape shape) {
      return new Range(first, shape.shards() * (shape.replicas() + 2));
    }

    static Range logs(int first, Cluster.Shape shape) {
      return new Range(first, shape.shards() * (shape.replicas() + 5));
    }

    static Stream<Range> of(Cluster cluster) {
      Cluster.Address address = cluster.site().address();
      return Stream.of(
              clients(address.port(), cluster.shape()),
              logs(address.logPort(), cluster.shape()),
              clients(address.proxyPort(), cluster.shape()),
              clients(address.sentinelPort(), cluster.shape()))
          .filter(range -> range.first != 0);
    }

    int last() {
      return first + count - 1;
    }

    boolean overlaps(Range other) {
      return first <= other.last() && other.first <= last();
    }
  }

  private final String host;
  private final int firstPort;
  private final Table<Cluster> clusters;

  PortAllocator(String host, int firstPort, Table<Cluster> clusters) {
    this.host = host;
    this.firstPort = firstPort;
    this.clusters = clusters;
  }

  Cluster.Address allocate(@Nullable Integer port, Cluster.Shape shape) {
    List<Range> taken = new ArrayList<>(clusters.all().stream().flatMap(Range::of).toList());
    Range clients =
        port == null ? search(Range.clients(firstPort, shape), taken) : Range.clients(port, shape);
    require(
        clients.first() > 0 && clients.first() <= MAX_PORT - clients.count(),
        "Port is out of range.");
    require(
        isFree(clients),
        String.format(
            Locale.ROOT,
            "The cluster needs ports %d to %d, and one is in use. Omit Port to get free ones.",
            clients.first(),
            clients.last()));
    taken.add(clients);
    return Cluster.Address.onOneHost(
        host,
        clients.first(),
        search(Range.logs(firstPort + LOG_PORT_OFFSET, shape), taken).first(),
        search(Range.clients(firstPort + BLOCK_SIZE, shape), taken).first(),
        search(Range.clients(firstPort + BLOCK_SIZE, shape), taken).first());
  }

  void requireRoom(Cluster cluster) {
    for (Range range : Range.of(cluster).toList()) {
      List<String> owners =
          clusters.names(
              other ->
                  !other.id().equals(cluster.id())
                      && other.site().address().host().equals(cluster.site().address().host())
                      && Range.of(other).anyMatch(range::overlaps));
      require(
          owners.isEmpty(),
          String.format(
              Locale.ROOT,
              "The cluster needs ports %d to %d, which overlap those of %s.",
              range.first(),
              range.last(),
              String.join(", ", owners)));
    }
  }

  /** Finds a free block and adds it to the taken ranges. */
  private Range search(Range from, List<Range> taken) {
    for (int first = from.first(); first + BLOCK_SIZE <= MAX_PORT; first += BLOCK_SIZE) {
      Range block = new Range(first, Math.max(BLOCK_SIZE, from.count()));
      Range needed = new Range(first, from.count());
      if (taken.stream().noneMatch(block::overlaps) && isFree(needed)) {
        taken.add(block);
        return needed;
      }
    }
    throw new ApiException(
        "InsufficientClusterCapacityFault", "There are no free ports on " + host + ".");
  }

  private boolean isFree(Range range) {
    for (int port = range.first(); port <= range.last(); port++) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(new InetSocketAddress(host, port));
      } catch (IOException inUse) {
        return false;
      }
    }
    return true;
  }
}
