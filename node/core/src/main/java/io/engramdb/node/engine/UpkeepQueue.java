package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.value.ModuleValue;
import java.util.LinkedHashSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one table whose values may {@linkplain ModuleValue#needsUpkeep need upkeep}. It holds
 * no values, so the work on one ends when that is deleted, replaced or moved to flash.
 */
@NullMarked
final class UpkeepQueue {
  private final LinkedHashSet<Bytes> names = new LinkedHashSet<>();

  void add(Entry entry) {
    names.add(Bytes.wrap(entry.key()));
  }

  /** Returns the values that need upkeep in turn, and null when there is none. */
  @Nullable ModuleValue next(KeyTable keys) {
    while (!names.isEmpty()) {
      Bytes name = names.removeFirst();
      byte[] key = name.array();
      Entry entry = keys.find(ByteHash.of(key, 0, key.length), key, 0, key.length);
      ModuleValue value = entry == null ? null : entry.moduleValue();
      if (value != null && value.needsUpkeep()) {
        names.addLast(name);
        return value;
      }
    }
    return null;
  }
}
