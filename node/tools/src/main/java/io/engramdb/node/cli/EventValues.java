package io.engramdb.node.cli;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.consumer.ChangeClient;
import io.engramdb.node.consumer.ValueLookup;
import io.engramdb.node.consumer.ValueLookup.Current;
import io.engramdb.node.consumer.ValueLookup.Wanted;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code engram changes --values} for the events of one reply. It returns them in groups
 * whose values fit in memory, and reads each key once per group.
 */
@NullMarked
final class EventValues {
  /** The values of a group take at most this many times the limit of one. */
  private static final int GROUP_FACTOR = 4;

  private static final long MIN_GROUP_BYTES = 64 << 20;

  /** What a key of unknown size counts for in a group. */
  private static final long ASSUMED_BYTES = 1 << 20;

  private final ChangeClient client;
  private final List<Map<String, Object>> events;
  private final int maxBytes;
  private final long maxGroupBytes;
  private final Map<Key, Long> sizes = new HashMap<>();
  private int next;

  private record Key(long database, Bytes name) {}

  EventValues(ChangeClient client, List<Map<String, Object>> events, int maxBytes)
      throws IOException {
    this.client = client;
    this.events = events;
    this.maxBytes = maxBytes;
    maxGroupBytes = Math.max(MIN_GROUP_BYTES, (long) GROUP_FACTOR * maxBytes);
    Set<Key> all = new HashSet<>();
    events.forEach(event -> all.addAll(keys(event)));
    for (List<Key> keys : byDatabase(all)) {
      List<byte[]> names = keys.stream().map(key -> key.name().array()).toList();
      List<Long> found = client.sizes(keys.getFirst().database(), names);
      for (int i = 0; i < keys.size(); i++) {
        sizes.put(keys.get(i), found.get(i));
      }
    }
  }

  /** Returns copies of the next events with the field {@code values}; none after the last. */
  List<Map<String, Object>> nextGroup() throws IOException {
    int first = next;
    Map<Key, Wanted> wanted = new HashMap<>();
    long bytes = 0;
    while (next < events.size()) {
      List<Key> added =
          keys(events.get(next)).stream().distinct().filter(k -> !wanted.containsKey(k)).toList();
      bytes += added.stream().mapToLong(this::expectedBytes).sum();
      if (next > first && bytes > maxGroupBytes) {
        break;
      }
      select(added, wanted);
      next++;
    }
    Map<Key, Object> values = read(wanted);
    List<Map<String, Object>> group = new ArrayList<>();
    for (Map<String, Object> event : events.subList(first, next)) {
      group.add(new LinkedHashMap<>(event));
      group.getLast().put("values", keys(event).stream().map(values::get).toList());
    }
    return group;
  }

  private long expectedBytes(Key key) {
    long size = requireNonNull(sizes.get(key));
    return size == ValueLookup.UNKNOWN_SIZE ? ASSUMED_BYTES : size > maxBytes ? 0 : size;
  }

  /** Decides which values of one event are read. */
  private void select(List<Key> keys, Map<Key, Wanted> wanted) {
    long leftBytes = maxGroupBytes;
    for (Key key : keys) {
      long size = Math.max(0, requireNonNull(sizes.get(key)));
      String omission = null;
      if (size > maxBytes) {
        omission = ValueLookup.tooLarge(maxBytes);
      } else if (size > leftBytes) {
        omission = "the event's values are " + ValueLookup.tooLarge(maxGroupBytes);
      } else {
        leftBytes -= size;
      }
      wanted.put(key, new Wanted(key.name().array(), omission));
    }
  }

  private Map<Key, Object> read(Map<Key, Wanted> wanted) throws IOException {
    Map<Key, Object> values = new HashMap<>();
    for (List<Key> keys : byDatabase(wanted.keySet())) {
      List<Wanted> asked = keys.stream().map(wanted::get).toList();
      List<Current> found = client.values(keys.getFirst().database(), asked, maxBytes);
      for (int i = 0; i < keys.size(); i++) {
        values.put(keys.get(i), json(keys.get(i).name().array(), found.get(i)));
      }
    }
    return values;
  }

  private Map<String, @Nullable Object> json(byte[] key, Current current) {
    String omission = current.omission();
    if (omission == null) {
      try {
        return ValueDocument.ofDump(current.dump(), maxBytes).json(key, current.expireAtMs());
      } catch (IOException undecodable) {
        omission = "cannot be decoded: " + undecodable.getMessage();
      }
    }
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("key", key);
    fields.put("type", current.type());
    fields.put("expireAtMs", current.expireAtMs() < 0 ? null : current.expireAtMs());
    fields.put("value", null);
    fields.put("value_omitted", true);
    fields.put("reason", omission);
    return fields;
  }

  private static Collection<List<Key>> byDatabase(Set<Key> keys) {
    return keys.stream().collect(groupingBy(Key::database)).values();
  }

  private static List<Key> keys(Map<String, Object> event) {
    long database = (Long) event.getOrDefault("db", 0L);
    return ((List<?>) event.getOrDefault("keys", List.of()))
        .stream().map(key -> new Key(database, Bytes.wrap((byte[]) key))).toList();
  }
}
