package io.engramdb.node.durability;

import io.engramdb.node.checkpoint.SnapshotMessage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * A replica's query for a read barrier, or the primary's answer. It begins like "no such snapshot"
 * for an impossible position, which earlier releases ignore without a warning.
 *
 * @param id chosen by the replica and echoed by the primary
 * @param index what the replica must apply; negative in a query
 * @param timeMs the primary's shard time when it took the query
 */
@NullMarked
record BarrierMessage(long id, long index, long timeMs) {

  private static final byte[] PREFIX =
      ByteBuffer.allocate(1 + 2 * Long.BYTES)
          .put(SnapshotMessage.GONE)
          .putLong(-7)
          .putLong(-7)
          .array();
  private static final int BYTES = PREFIX.length + 3 * Long.BYTES;

  static BarrierMessage query(long id) {
    return new BarrierMessage(id, -1, 0);
  }

  static boolean matches(byte[] message) {
    return message.length >= BYTES && Arrays.mismatch(message, PREFIX) == PREFIX.length;
  }

  static BarrierMessage decode(byte[] message) {
    ByteBuffer in = ByteBuffer.wrap(message).position(PREFIX.length);
    return new BarrierMessage(in.getLong(), in.getLong(), in.getLong());
  }

  boolean isQuery() {
    return index < 0;
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .put(PREFIX)
        .putLong(id)
        .putLong(index)
        .putLong(timeMs)
        .array();
  }
}
