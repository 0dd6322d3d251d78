package io.engramdb.node.proxy;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.metrics.NodeMetrics;
import org.jspecify.annotations.NullMarked;

/**
 * What a connection may take in {@code engram endpoint}. In this small heap, the sockets and small
 * buffers of clients are most of what there is.
 */
@NullMarked
public record SidecarMemory(
    MemoryBudget budget, NodeMetrics metrics, boolean clientTls, boolean clusterTls)
    implements MemoryPolicy {
  private static final int SOCKET_BYTES = 4 << 10;
  private static final int TLS_BYTES = 12 << 10;
  private static final int SCARCE_REQUEST_BYTES = 512;
  private static final int MAX_DEFAULT_CLIENTS = 10_000;

  @Override
  public long socketBytes(int links) {
    return SOCKET_BYTES
        + (clientTls ? TLS_BYTES : 0)
        + (long) links * (SOCKET_BYTES + (clusterTls ? TLS_BYTES : 0));
  }

  /** Idle clients with one link each leave half of the memory for requests and replies. */
  public int defaultMaxClients() {
    long eachBytes = EndpointMemory.CLIENT_BYTES + socketBytes(1);
    return (int) Math.min(MAX_DEFAULT_CLIENTS, budget.capacityBytes() / 2 / eachBytes);
  }

  /** One such read from each client takes an eighth of the memory. */
  @Override
  public int readBytes() {
    return Math.clamp(budget.capacityBytes() / 8 / clients(), 0, Integer.MAX_VALUE);
  }

  @Override
  public int scarceRequestBytes() {
    return SCARCE_REQUEST_BYTES;
  }

  @Override
  public boolean areRepliesScarce() {
    return budget.usedBytes(MemoryBudget.Use.SOCKETS) + budget.usedBytes(MemoryBudget.Use.REPLIES)
        > budget.socketLimitBytes() / 3;
  }

  @Override
  public long shareBytes() {
    return Math.min(budget.capacityBytes() / 2, budget.socketLimitBytes()) / clients();
  }

  private long clients() {
    return Math.max(1, metrics.connectedClients);
  }
}
