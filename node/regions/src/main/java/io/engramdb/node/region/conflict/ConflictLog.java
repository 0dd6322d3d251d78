package io.engramdb.node.region.conflict;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Xxh3;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.region.Stamp;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lost writes that this process has found: their number, and the recent keys. One thread. */
public final class ConflictLog {
  /** The most that one request returns, of all shards together. */
  public static final int MAX_LISTED = 10_000;

  public static final int MAX_CONFLICTS = 1000;
  public static final int MAX_KEY_BYTES = 256;

  private static final Logger LOG = LoggerFactory.getLogger(ConflictLog.class);

  private static final int MAX_REMEMBERED_WRITES = 8192;
  private static final long WARNING_INTERVAL_MS = 60_000;

  private record Row(long key, int loser, int winner) {}

  private record Counted(long key, Stamp stamp) {}

  private final LinkedHashMap<Row, Conflict> recent = new LinkedHashMap<>();

  /** A write may be found lost in several cells, or in several ways. */
  private final LinkedHashSet<Counted> counted = new LinkedHashSet<>();

  private long total;
  private long totalAtWarning;
  private long nextWarningMs = Long.MIN_VALUE;
  private int latestSlot;

  /** A hash that stands for a key. */
  public static long idOf(int database, byte[] key) {
    return Xxh3.hash64(key, key.length) + database;
  }

  /** Returns a listener that adds the losses of a key. */
  public LossFinder.Listener of(int database, byte[] key) {
    return (lost, winner, writes) -> add(database, key, lost, winner, writes);
  }

  private void add(int database, byte[] key, Write lost, Write winner, long writes) {
    long id = idOf(database, key);
    if (!counted.add(new Counted(id, lost.stamp()))) {
      return;
    }
    if (counted.size() > MAX_REMEMBERED_WRITES) {
      counted.removeFirst();
    }
    total += writes;
    latestSlot = SlotHash.slotOf(key, 0, key.length);
    Row row = new Row(id, lost.stamp().region(), winner.stamp().region());
    Conflict earlier = recent.remove(row);
    Bytes prefix = Bytes.copy(key, 0, Math.min(key.length, MAX_KEY_BYTES));
    long sum = writes + (earlier == null ? 0 : earlier.writes());
    recent.put(row, new Conflict(database, prefix, key.length, lost, winner, sum));
    if (recent.size() > MAX_CONFLICTS) {
      recent.pollFirstEntry();
    }
  }

  public long total() {
    return total;
  }

  /** The last one found comes first. */
  public List<Conflict> recent() {
    return List.copyOf(recent.sequencedValues().reversed());
  }

  /** Logs the losses since the last such line, at most once a minute and without any user data. */
  public void warnIfDue(long steadyMs) {
    if (total > totalAtWarning && steadyMs >= nextWarningMs) {
      Conflict latest = recent.sequencedValues().getLast();
      LOG.warn(
          "Concurrent writes have replaced or voided {} writes. The latest, in slot {}, is {},"
              + " which has lost to {}. 'engram region conflicts' lists the keys",
          total - totalAtWarning,
          latestSlot,
          latest.lost().describe(),
          latest.winner().describe());
      totalAtWarning = total;
      nextWarningMs = steadyMs + WARNING_INTERVAL_MS;
    }
  }
}
