package io.engramdb.node.engine;

import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.Value;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The objects that stand for a table's inline collections during one command, by record address.
 *
 * <p>A key has one object however many handles ask for it, so a handler cannot edit a stale copy.
 * While a collection is open, the object is its value and the record's bytes may be outdated.
 * {@link Entry#settle} writes an edited one back. Shard thread only.
 */
final class OpenCollections {
  /** Most commands use one key, which needs no map. */
  private long firstAddress = Records.NONE;

  private @Nullable Value first;
  private @Nullable Map<Long, Value> others;

  /** Requests a {@link #clear} at the end of the command. */
  private Runnable onFirst = () -> {};

  void onFirst(Runnable listener) {
    onFirst = listener;
  }

  @Nullable Value get(long address) {
    if (address == firstAddress) {
      return first;
    }
    return others == null ? null : others.get(address);
  }

  void put(long address, Value value) {
    if (firstAddress == Records.NONE) {
      firstAddress = address;
      onFirst.run();
    }
    if (address == firstAddress) {
      first = value;
      return;
    }
    if (others == null) {
      others = new HashMap<>();
    }
    others.put(address, value);
  }

  /** Must be called before addresses are reused, and after edits have been written back. */
  void clear() {
    firstAddress = Records.NONE;
    first = null;
    others = null;
  }
}
