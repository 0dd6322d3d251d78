package io.engramdb.kafka;

import io.engramdb.kafka.ValueReader.Lookup;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** Decides which records of one reply carry their key's value, within a budget for the reply. */
final class ReplyValues {
  private final IdentityHashMap<Change, Struct> attached = new IdentityHashMap<>();
  private final Map<Lookup, Optional<Struct>> values;
  private final RecordLimit limit;
  private final long budgetBytes;
  private long usedBytes;
  private boolean complete = true;

  /**
   * Serves the last record of every key before any earlier one.
   *
   * @param values as {@link ValueReader#read} returns them
   */
  ReplyValues(
      List<Change> changes,
      Map<Lookup, Optional<Struct>> values,
      RecordLimit limit,
      long budgetBytes) {
    this.values = values;
    this.limit = limit;
    this.budgetBytes = budgetBytes;
    Set<Lookup> served = new HashSet<>();
    for (int i = changes.size() - 1; i >= 0; i--) {
      Lookup key = Lookup.of(changes.get(i));
      if (key != null && served.add(key)) {
        attach(changes.get(i), key);
      }
    }
    for (int i = 0; i < changes.size() && complete; i++) {
      Lookup key = Lookup.of(changes.get(i));
      if (key != null && !attached.containsKey(changes.get(i))) {
        attach(changes.get(i), key);
      }
    }
  }

  private void attach(Change change, Lookup key) {
    complete &= values.containsKey(key);
    Struct value = values.getOrDefault(key, Optional.empty()).orElse(null);
    if (value == null) {
      return;
    }
    long bytes = Records.sizeOfValue(value);
    if (bytes > limit.room(change)) {
      return;
    }
    if (usedBytes < budgetBytes) {
      usedBytes += bytes;
      attached.put(change, value);
    } else {
      complete = false;
    }
  }

  /** Returns null if the change has no key, or its value is omitted. */
  @Nullable Struct of(Change change) {
    return attached.get(change);
  }

  /** Whether only values that are too large by themselves are omitted. */
  boolean isComplete() {
    return complete;
  }

  long usedBytes() {
    return usedBytes;
  }
}
