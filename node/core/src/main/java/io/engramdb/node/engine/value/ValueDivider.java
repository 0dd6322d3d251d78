package io.engramdb.node.engine.value;

import java.io.IOException;

/**
 * Converts a module value that is too large for one RESTORE into commands that build it. Slot
 * moves, imports and the first copy for a replica, a region or a change consumer use them.
 */
@FunctionalInterface
public interface ValueDivider {

  /** The size that a command should not exceed, unless one element is larger. */
  int PART_BYTES = 256 << 10;

  /** Receives the commands in the order in which they must run. */
  @FunctionalInterface
  interface Sink {
    void send(byte[]... words) throws IOException;
  }

  /**
   * Reads all items of one value, and holds about one part at a time. Any thread.
   *
   * <p>The key does not exist when the first command runs, and the caller sets its expiry time
   * after the last. The result must save the same items as the value that the type's loader reads.
   *
   * @throws IOException if the items are malformed; they may come from any file
   */
  void divide(byte[] key, ModuleInput in, int encodingVersion, Sink sink) throws IOException;
}
