package io.engramdb.node.cli;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.consumer.ChangeClient;
import io.engramdb.node.consumer.ValueLookup;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Implements {@code engram changes --values}. */
@NullMarked
final class EventValues {
  private EventValues() {}

  /** Adds the field {@code values} to each event. Reads each key once. */
  static void add(ChangeClient client, List<Map<String, Object>> events) throws IOException {
    Map<Long, Map<Bytes, Object>> byDatabase = new HashMap<>();
    for (Map<String, Object> event : events) {
      for (Bytes key : keys(event)) {
        byDatabase.computeIfAbsent(database(event), _ -> new HashMap<>()).put(key, "");
      }
    }
    for (Map.Entry<Long, Map<Bytes, Object>> database : byDatabase.entrySet()) {
      List<byte[]> keys = database.getValue().keySet().stream().map(Bytes::array).toList();
      Iterator<ValueLookup.Current> found = client.values(database.getKey(), keys).iterator();
      for (byte[] key : keys) {
        ValueLookup.Current current = found.next();
        Object value = ValueDocument.ofDump(current.dump()).json(key, current.expireAtMs());
        database.getValue().put(Bytes.wrap(key), value);
      }
    }
    for (Map<String, Object> event : events) {
      Map<Bytes, Object> values = byDatabase.getOrDefault(database(event), Map.of());
      event.put("values", keys(event).stream().map(values::get).toList());
    }
  }

  private static long database(Map<String, Object> event) {
    return (Long) event.getOrDefault("db", 0L);
  }

  private static List<Bytes> keys(Map<String, Object> event) {
    return ((List<?>) event.getOrDefault("keys", List.of()))
        .stream().map(key -> Bytes.wrap((byte[]) key)).toList();
  }
}
