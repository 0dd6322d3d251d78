package io.engramdb.node.region.history;

import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.history.ExternalSort.Item;
import io.engramdb.node.region.journal.Reread.Slice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes operations in any order, and returns them by key and stamp. One thread. */
final class SortedOperations {
  /** A sort key is the database, the key's length, the key, and the stamp. */
  private static final int KEY_AT = 2 * Integer.BYTES;

  private static final int STAMP_BYTES = Long.BYTES + 2 * Integer.BYTES;

  private final ExternalSort sort;
  private @Nullable Operation previous;

  SortedOperations(ExternalSort sort) {
    this.sort = sort;
  }

  void add(Operation operation) throws IOException {
    Stamp stamp = operation.stamp();
    byte[] key = operation.key();
    ByteBuffer order = ByteBuffer.allocate(KEY_AT + key.length + STAMP_BYTES);
    order.putInt(operation.database()).putInt(key.length).put(key);
    order.putLong(stamp.logTime()).putInt(stamp.region()).putInt(stamp.counter());
    sort.add(new Item(order.array(), operation.body()));
  }

  /** Returns the next operations until they reach either limit; none at the end. */
  List<Slice> nextBatch(int maxOperations, long maxBytes) throws IOException {
    List<Slice> batch = new ArrayList<>();
    long bytes = 0;
    for (int count = 0; count < maxOperations && bytes < maxBytes; count++) {
      Item item = sort.next();
      if (item == null) {
        break;
      }
      int database = ByteBuffer.wrap(item.key).getInt();
      byte[] key = Arrays.copyOfRange(item.key, KEY_AT, item.key.length - STAMP_BYTES);
      Stamp after = lastStampOf(database, key);
      if (batch.isEmpty() || after.equals(Stamp.ZERO)) {
        batch.add(new Slice(after, new ArrayList<>()));
      }
      previous = Operation.decode(database, key, item.value);
      batch.getLast().operations().add(previous);
      bytes += item.sizeBytes();
    }
    return batch;
  }

  private Stamp lastStampOf(int database, byte[] key) {
    return previous != null && previous.database() == database && Arrays.equals(previous.key(), key)
        ? previous.stamp()
        : Stamp.ZERO;
  }
}
