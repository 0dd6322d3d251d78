package io.engramdb.node.server;

import io.engramdb.node.base.Endpoint;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The flags of {@code engram endpoint}.
 *
 * @param bind words as in the directive {@code bind}
 * @param maxClients 0 for as many as the heap holds
 * @param metricsPort 0 for none
 * @param clientTls null for plain connections from clients
 * @param clusterTls null for plain connections to the nodes
 */
@NullMarked
public record SidecarSettings(
    List<Endpoint> seeds,
    List<String> bind,
    int port,
    int maxClients,
    String metricsBind,
    int metricsPort,
    @Nullable Tls clientTls,
    @Nullable Tls clusterTls) {

  /**
   * PEM files.
   *
   * @param authority what the peer's certificate must lead to. Without it, clients need none, and
   *     nodes are checked with the JDK's authorities
   */
  public record Tls(@Nullable Path certificate, @Nullable Path key, @Nullable Path authority) {}
}
