package io.engramdb.control.store;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.Json;
import io.engramdb.control.api.Paged;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Entries in the order of their arrival, each with a time and a topic to filter by. */
public final class Journal<T> {
  /** Ids grow and are never reused. */
  public record Entry<T>(long id, T value) {}

  private final Store store;
  private final String name;
  private final Class<T> type;

  public Journal(Store store, String name, Class<T> type) {
    this.store = store;
    this.name = name;
    this.type = type;
  }

  public void append(String topic, Instant time, T value) {
    store.execute(
        "INSERT INTO entries VALUES (NULL, ?, ?, ?, ?)",
        name,
        topic,
        time.toEpochMilli(),
        Json.write(value));
  }

  /** Returns a response with the newest entries first. The topic pattern is that of SQL's LIKE. */
  public Map<String, Object> page(
      Paged request,
      String member,
      String topicPattern,
      Instant from,
      Instant to,
      JsonFilter filter) {
    String last = request.lastKey();
    require(last.matches("\\d{0,18}"), "NextToken is from another action.");
    List<Entry<T>> entries =
        store.query(
            this::read,
            """
            SELECT id, json FROM entries AS entry
            WHERE journal = ? AND id < ? AND time_ms BETWEEN ? AND ? AND topic LIKE ? ESCAPE '!'
              AND %s
            ORDER BY id DESC LIMIT ?
            """
                .formatted(filter.condition()),
            filter.arguments(
                List.of(
                    name,
                    last.isEmpty() ? Long.MAX_VALUE : Long.parseLong(last),
                    from.toEpochMilli(),
                    to.toEpochMilli(),
                    topicPattern),
                request.pageSize() + 1));
    return request.firstPage(member, entries, entry -> Long.toString(entry.id()), Entry::value);
  }

  /** Returns the topic pattern that matches only this text. */
  public static String literal(String text) {
    return text.replaceAll("[!%_]", "!$0");
  }

  public List<String> topics() {
    return store.query(
        row -> row.getString(1), "SELECT DISTINCT topic FROM entries WHERE journal = ?", name);
  }

  public List<Entry<T>> oldest(String topic, int limit) {
    return store.query(
        this::read,
        "SELECT id, json FROM entries WHERE journal = ? AND topic = ? ORDER BY id LIMIT ?",
        name,
        topic,
        limit);
  }

  public void remove(Entry<T> entry) {
    store.execute("DELETE FROM entries WHERE id = ?", entry.id());
  }

  /** Removes the entries before a time and the oldest ones beyond a count. */
  public void trim(Instant before, int maxEntries) {
    store.execute(
        """
        DELETE FROM entries WHERE journal = ?1 AND (time_ms < ?2 OR id <=
          (SELECT id FROM entries WHERE journal = ?1 ORDER BY id DESC LIMIT 1 OFFSET ?3))
        """,
        name,
        before.toEpochMilli(),
        maxEntries);
  }

  private Entry<T> read(ResultSet row) throws SQLException {
    return new Entry<>(row.getLong(1), Json.read(row.getString(2), type));
  }
}
