package io.engramdb.node.proxy;

import io.engramdb.node.base.MemoryBudget;
import org.jspecify.annotations.NullMarked;

/**
 * What a connection may take in {@code engram endpoint}. A node sets aside memory for the sockets
 * and small buffers of its clients. In this small heap they are most of what there is.
 */
@NullMarked
public record SidecarMemory(MemoryBudget budget, boolean clientTls, boolean clusterTls) {
  private static final int SOCKET_BYTES = 4 << 10;
  private static final int TLS_BYTES = 12 << 10;
  private static final int MAX_DEFAULT_CLIENTS = 10_000;

  /** The heap of a client's socket and its links. */
  long socketBytes(int links) {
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
  public int readBytes(long clients) {
    return Math.clamp(budget.capacityBytes() / 8 / Math.max(1, clients), 0, Integer.MAX_VALUE);
  }

  /** Whether replies take so much that the rest should stay on the primaries. */
  public boolean areRepliesScarce() {
    return budget.usedBytes(MemoryBudget.Use.SOCKETS) + budget.usedBytes(MemoryBudget.Use.REPLIES)
        > budget.socketLimitBytes() / 3;
  }

  /** If no client holds more than this, the budget is not exceeded. */
  long shareBytes(int clients) {
    return Math.min(budget.capacityBytes() / 2, budget.socketLimitBytes()) / Math.max(1, clients);
  }
}
