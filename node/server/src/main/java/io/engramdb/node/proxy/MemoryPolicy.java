package io.engramdb.node.proxy;

import org.jspecify.annotations.NullMarked;

/** How the process around an endpoint limits each client, beyond the rules that all share. */
@NullMarked
interface MemoryPolicy {
  /** A node sets memory aside for the sockets and small buffers of its clients. */
  MemoryPolicy NODE = new MemoryPolicy() {};

  /** The heap that is charged for a client's socket and its links. */
  default long socketBytes(int links) {
    return 0;
  }

  /** See {@link io.engramdb.node.net.SessionFactory#readShareBytes}. */
  default int readBytes() {
    return Integer.MAX_VALUE;
  }

  /** While requests take much memory, a larger one waits for its turn. */
  default int scarceRequestBytes() {
    return Integer.MAX_VALUE;
  }

  /** Whether replies take so much that the rest, even short ones, should stay on the primaries. */
  default boolean areRepliesScarce() {
    return false;
  }

  /** If no client holds more than this, the budget is not exceeded. */
  default long shareBytes() {
    return Long.MAX_VALUE;
  }
}
