package io.engramdb.node.engine;

import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The {@link ValueIndex}es of one {@link KeyTable}, each created with its first value. */
@NullMarked
final class ValueIndexes {
  private final Map<String, ValueIndex> byType = new HashMap<>();
  private long sizeBytes;

  @Nullable ValueIndex find(String typeName) {
    return byType.get(typeName);
  }

  @Nullable String refuseMove(Predicate<byte[]> moves) {
    for (ValueIndex index : byType.values()) {
      String reason = index.refuseMove(moves);
      if (reason != null) {
        return reason;
      }
    }
    return null;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  void add(Entry entry, Value value) {
    if (value instanceof ModuleValue module && module instanceof LinkedValue linked) {
      ValueIndex index = byType.computeIfAbsent(module.moduleType().name(), _ -> linked.newIndex());
      sizeBytes -= index.sizeBytes();
      index.add(entry.key(), linked);
      sizeBytes += index.sizeBytes();
    }
  }

  List<byte[]> linkedKeys(Entry entry) {
    ValueIndex index = indexOf(entry);
    return index == null ? List.of() : index.linkedKeys(entry.keyRange());
  }

  private @Nullable ValueIndex indexOf(Entry entry) {
    ModuleType type = byType.isEmpty() ? null : entry.moduleType();
    return type == null ? null : byType.get(type.name());
  }

  /** Call it before a key of any type loses its value, or a cold one its record. */
  void remove(Entry entry) {
    ValueIndex index = indexOf(entry);
    if (index != null) {
      sizeBytes -= index.sizeBytes();
      index.remove(entry.keyRange());
      sizeBytes += index.sizeBytes();
    }
  }
}
