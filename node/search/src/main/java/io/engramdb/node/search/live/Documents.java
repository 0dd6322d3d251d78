package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.json.JsonDocument;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.IndexDefinition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys that an index covers, as it must see them. Shard thread only.
 *
 * <p>A replica may not delete what has expired, so it treats everything that is due at the
 * <em>horizon</em> as absent. A primary deletes instead, and has no horizon.
 */
final class Documents {
  static final long NO_HORIZON = Long.MIN_VALUE;

  private final IndexDefinition definition;
  private final Keyspaces keyspaces;
  private final Keyspace database;
  private final KeyInspector keys;
  private long horizonMs = NO_HORIZON;
  private long hiddenCount;

  Documents(IndexDefinition definition, Keyspaces keyspaces) {
    this.definition = definition;
    this.keyspaces = keyspaces;
    database = keyspaces.database(0);
    keys = new KeyInspector(database);
  }

  boolean matchesPrefix(byte[] array, int offset, int length) {
    List<Bytes> prefixes = definition.prefixes();
    for (int i = 0; i < prefixes.size(); i++) {
      byte[] prefix = prefixes.get(i).array();
      if (prefix.length <= length
          && Arrays.equals(array, offset, offset + prefix.length, prefix, 0, prefix.length)) {
        return true;
      }
    }
    return false;
  }

  boolean matchesPrefix(Entry entry) {
    ByteRange key = entry.keyRange();
    return matchesPrefix(key.array(), key.offset(), key.length());
  }

  boolean hasType(Entry entry) {
    return switch (definition.keyType()) {
      case HASH -> entry.type() == ValueType.HASH;
      case JSON -> entry.typeName().equals(JsonDocument.TYPE.name());
    };
  }

  boolean covers(Entry entry) {
    return matchesPrefix(entry) && hasType(entry);
  }

  /** Returns the entry of a key that matches a prefix, if it has the index's type. */
  @Nullable Entry find(Bytes key) {
    Entry entry = keys.find(key.array());
    return entry != null && hasType(entry) ? entry : null;
  }

  int slotOf(Bytes key) {
    return keyspaces.hasSlots() ? database.slotOf(key.array(), 0, key.length()) : 0;
  }

  /** Returns null for a key that has expired at the horizon. */
  @Nullable DocumentCopy copy(Entry entry, ContentNeeds needs) {
    if (horizonMs != NO_HORIZON && dueMs(entry) <= horizonMs) {
      hiddenCount++;
      if (keys.keyDueMs(entry) <= horizonMs) {
        return null;
      }
    }
    return new DocumentCopy(entry, needs, horizonMs);
  }

  /** As {@link #copy}, for an index, which keeps long values by reference. */
  @Nullable DocumentCopy share(Entry entry, ContentNeeds needs) {
    database.isolateFields(entry, needs.hashFields());
    return copy(entry, needs);
  }

  private long dueMs(Entry entry) {
    return Math.min(keys.keyDueMs(entry), keys.fieldDueMs(entry));
  }

  /** Increases whenever the horizon is found to hide something. */
  long hiddenCount() {
    return hiddenCount;
  }

  /** Moves the horizon. Before that, it reports the documents for which this is a change. */
  void moveHorizon(long timeMs, Consumer<Entry> changing) {
    long earlierMs = Math.min(timeMs, horizonMs);
    long laterMs = Math.max(timeMs, horizonMs);
    if (database.nextExpiryMs() <= laterMs) {
      keys.forEachDue(
          laterMs,
          entry -> {
            if (covers(entry)) {
              hiddenCount += dueMs(entry) <= timeMs ? 1 : 0;
              if (earlierMs != laterMs && keys.keyDueMs(entry) > earlierMs) {
                changing.accept(entry);
              }
            }
            return true;
          });
    }
    horizonMs = timeMs;
  }

  /** Returns documents of owned slots that are due at that time, or have a field that is. */
  List<Bytes> due(long timeMs, int limit) {
    List<Bytes> found = new ArrayList<>();
    keys.forEachDue(
        timeMs,
        entry -> {
          if (covers(entry) && !database.isHidden(entry.key())) {
            found.add(Bytes.wrap(entry.key()));
          }
          return found.size() < limit;
        });
    return found;
  }

  /** One step of a walk; see {@link KeyInspector#scan}. */
  long scan(long cursor, Consumer<Entry> visitor) {
    return keys.scan(
        cursor,
        entry -> {
          if (covers(entry)) {
            visitor.accept(entry);
          }
        });
  }
}
