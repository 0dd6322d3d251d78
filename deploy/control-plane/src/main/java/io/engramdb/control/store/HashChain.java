package io.engramdb.control.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.node.security.SigV4;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rows of the audit log. The hash of each covers its text and the hash of the one before. */
public final class HashChain {
  /** The predecessor of the first entry. */
  public static final Head ORIGIN = new Head(0, "0".repeat(64));

  static final String SCHEMA =
      """
      CREATE TABLE IF NOT EXISTS audit (
        sequence INTEGER PRIMARY KEY, json TEXT NOT NULL, previous TEXT NOT NULL,
        hash TEXT NOT NULL);
      CREATE TABLE IF NOT EXISTS audit_head (
        id INTEGER PRIMARY KEY CHECK (id = 1), sequence INTEGER NOT NULL, hash TEXT NOT NULL,
        pruned_by INTEGER NOT NULL);
      """;

  /** Entries can be large, so they are read in batches. */
  private static final int BATCH_SIZE = 200;

  /** A search holds the store for this many entries at a time, so that changes need not wait. */
  private static final int SEARCH_WINDOW = 5000;

  /** Names an entry, and through its hash all entries before it. */
  public record Head(long sequence, String hash) {
    /** Parses {@code SEQUENCE:HASH}. */
    public static Optional<Head> parse(String text) {
      return Optional.of(text)
          .filter(each -> each.matches("\\d{1,18}:[0-9a-f]{64}"))
          .map(each -> each.split(":", 2))
          .map(parts -> new Head(Long.parseLong(parts[0]), parts[1]));
    }

    @Override
    public String toString() {
      return sequence + ":" + hash;
    }
  }

  /** A row. Its JSON object repeats the sequence number, so that the hash covers that too. */
  public record Link(long sequence, String json, String previous, String hash) {
    public boolean matchesHash() {
      return hash.equals(HashChain.hash(previous, json));
    }
  }

  private record Unchained(long id, String json) {}

  private final Store store;

  public HashChain(Store store) {
    this.store = store;
  }

  private static String hash(String previous, String json) {
    return SigV4.sha256((previous + json).getBytes(UTF_8));
  }

  /** Moves the entries of format version 1 into the chain. */
  void migrate() {
    List<Unchained> batch;
    do {
      batch =
          store.query(
              row -> new Unchained(row.getLong(1), row.getString(2)),
              "SELECT id, json FROM entries WHERE journal = 'audit' ORDER BY id LIMIT ?",
              BATCH_SIZE);
      for (Unchained entry : batch) {
        append(entry.json());
        store.execute("DELETE FROM entries WHERE id = ?", entry.id());
      }
    } while (!batch.isEmpty());
  }

  /** Appends a JSON object that has members, and returns its sequence number. */
  public long append(String object) {
    return store.transaction(
        () -> {
          // Continuing from the recorded head keeps a cut or an extended tail visible.
          Head head = head();
          long sequence = Math.max(head.sequence(), lastSequence()) + 1;
          String json = "{\"Sequence\":" + sequence + "," + object.substring(1);
          String hash = hash(head.hash(), json);
          store.execute("INSERT INTO audit VALUES (?, ?, ?, ?)", sequence, json, head.hash(), hash);
          store.execute(
              """
              INSERT INTO audit_head VALUES (1, ?1, ?2, 0)
              ON CONFLICT DO UPDATE SET sequence = ?1, hash = ?2
              """,
              sequence,
              hash);
          return sequence;
        });
  }

  /** Returns the newest entry that {@link #append} has recorded. */
  public Head head() {
    return store
        .query(
            row -> new Head(row.getLong(1), row.getString(2)),
            "SELECT sequence, hash FROM audit_head")
        .stream()
        .findFirst()
        .orElse(ORIGIN);
  }

  public long lastSequence() {
    return number("SELECT max(sequence) FROM audit");
  }

  /** Returns the number of the entry that records the last pruning, or 0. */
  public long prunedBy() {
    return number("SELECT max(pruned_by) FROM audit_head");
  }

  /** Returns the number of the last of the oldest entries that are all before a time, or 0. */
  public long lastBefore(Instant time) {
    return number(
        """
        SELECT max(sequence) FROM audit WHERE sequence < coalesce(
          (SELECT sequence FROM audit
            WHERE CASE WHEN json_valid(json) THEN json ->> 'Time' >= ? END
            ORDER BY sequence LIMIT 1),
          9223372036854775807)
        """,
        time.getEpochSecond());
  }

  /** Removes the entries up to a number, and appends the entry that records this. */
  public void prune(long through, String record) {
    store.atomically(
        () -> {
          store.execute("UPDATE audit_head SET pruned_by = ?", append(record));
          store.execute("DELETE FROM audit WHERE sequence <= ?", through);
        });
  }

  public Optional<Link> find(long sequence) {
    return links("WHERE sequence = ?", sequence).stream().findFirst();
  }

  /** Returns the first batch of the entries between two numbers, both included. */
  public List<Link> oldest(long from, long to) {
    return links("WHERE sequence BETWEEN ? AND ? ORDER BY sequence LIMIT ?", from, to, BATCH_SIZE);
  }

  public List<Link> newestBefore(long sequence, int limit, JsonFilter filter) {
    List<Link> found = new ArrayList<>();
    long end = sequence;
    while (found.size() < limit && end > Long.MIN_VALUE) {
      long start = windowBefore(end);
      found.addAll(
          links(
              "AS entry WHERE sequence >= ? AND sequence < ? AND %s ORDER BY sequence DESC LIMIT ?"
                  .formatted(filter.condition()),
              filter.arguments(List.of(start, end), limit - found.size())));
      end = start;
    }
    return found;
  }

  /** Returns the first number of the search window, which is open if it has the oldest entry. */
  private long windowBefore(long end) {
    return number(
        """
        SELECT coalesce(
          (SELECT sequence FROM audit WHERE sequence < ? ORDER BY sequence DESC LIMIT 1 OFFSET ?),
          ?)
        """,
        end,
        SEARCH_WINDOW - 1,
        Long.MIN_VALUE);
  }

  private List<Link> links(String condition, Object... arguments) {
    return store.query(
        HashChain::link,
        "SELECT sequence, json, previous, hash FROM audit " + condition,
        arguments);
  }

  private static Link link(ResultSet row) throws SQLException {
    return new Link(
        row.getLong(1),
        requireNonNullElse(row.getString(2), ""),
        requireNonNullElse(row.getString(3), ""),
        requireNonNullElse(row.getString(4), ""));
  }

  private long number(String sql, Object... arguments) {
    return store.query(row -> row.getLong(1), sql, arguments).getFirst();
  }
}
