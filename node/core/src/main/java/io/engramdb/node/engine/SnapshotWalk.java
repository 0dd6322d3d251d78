package io.engramdb.node.engine;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.records.ArenaCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shows every entry exactly as it was at one moment, a few at a time, while commands go on changing
 * the databases.
 *
 * <p>Each entry carries a mark of one bit. At the beginning all entries have the same mark, and the
 * databases switch to the other one. Entries that have been shown, and entries created later, carry
 * the new mark. An entry that still has the old mark is shown just before its first change: {@link
 * Keyspace} calls {@link #saveFirst} on every change, so no command can forget it. So each entry is
 * shown once, in its old state, and new entries never are, wherever the walk has got to.
 *
 * <p>The walk first reads a table's arena in order, which causes no cache misses. If entries have
 * moved behind it meanwhile, it finds them with {@link KeyTable#scan}, which misses nothing.
 *
 * <p>It goes through the tables that existed at the beginning, not through the databases: a table
 * that FLUSHALL drops or SWAPDB moves is still walked to its end, and both commands cost nothing
 * extra.
 *
 * <p>A walk that is {@linkplain #abandon abandoned} must still be taken to its end, to mark the
 * remaining entries; it shows nothing more. Shard thread only.
 */
public final class SnapshotWalk {

  /** Sees the entries; must not keep them and must not change anything. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * One entry as it was.
     *
     * @param database number that its database had at the beginning
     * @param expireAtMs when it expires, or {@link Entry#NO_EXPIRY}
     */
    void entry(int database, Entry entry, long expireAtMs);
  }

  /** Records of the arena that count as much as a bucket. */
  private static final int RECORDS_PER_BUCKET = 4;

  /** Empty buckets that count as much as an entry. */
  private static final int BUCKETS_PER_ENTRY = 8;

  /**
   * Buckets whose entries are read ahead together. None of them lies in a cache, and one after the
   * other the processor would wait for each.
   */
  private static final int BUCKETS_PRELOADED = 16;

  private final Keyspaces keyspaces;
  private final KeyTable[] tables;

  /** The entries of each table that still have the old mark. */
  private final int[] unmarked;

  private final int newMark;
  private final BitSet flushed = new BitSet();

  /** Keeps the cold values of flushed tables readable while the visitor may ask for them. */
  private final List<ColdPartition> retained = new ArrayList<>();

  private @Nullable Visitor visitor;
  private @Nullable SlotSet slots;
  private int database;

  /** Null once it has passed the arena of the current table. */
  private @Nullable ArenaCursor arena = new ArenaCursor();

  private long cursor;

  /** Buckets from the cursor on that were read ahead. */
  private int preloaded;

  private long shown;
  private boolean forgotten;
  private long droppedBytes;

  private SnapshotWalk(Keyspaces keyspaces, Visitor visitor) {
    this.keyspaces = keyspaces;
    this.visitor = visitor;
    tables = new KeyTable[keyspaces.count()];
    unmarked = new int[tables.length];
    for (int i = 0; i < tables.length; i++) {
      tables[i] = keyspaces.database(i).table();
      unmarked[i] = tables[i].size();
      if (tables[i].cold instanceof ColdTable cold) {
        cold.partition.retain();
        retained.add(cold.partition);
      }
    }
    newMark = 1 - keyspaces.mark;
  }

  /** Begins a walk over everything as it is now; none may be running. */
  public static SnapshotWalk begin(Keyspaces keyspaces, Visitor visitor) {
    Invariant.check(keyspaces.walk == null, "a snapshot runs already");
    SnapshotWalk walk = new SnapshotWalk(keyspaces, visitor);
    keyspaces.mark = walk.newMark;
    keyspaces.walk = walk;
    return walk;
  }

  /** Begins a walk that visits only the keys of these slots, if there are slots. */
  public static SnapshotWalk beginSlots(Keyspaces keyspaces, SlotSet slots, Visitor visitor) {
    SnapshotWalk walk = begin(keyspaces, visitor);
    walk.slots = keyspaces.hasSlots() ? slots : null;
    return walk;
  }

  /** All data were thrown away: nothing is left to show or to mark. */
  void forget() {
    forgotten = true;
    visitor = null;
    database = tables.length;
    releaseTables();
    keyspaces.walk = null;
  }

  /** Whether the data were thrown away before everything was shown. */
  public boolean isForgotten() {
    return forgotten;
  }

  /** Entries met so far. */
  public long shown() {
    return shown;
  }

  /** Nothing is shown any more. */
  public void abandon() {
    visitor = null;
    releaseDropped();
    releasePartitions();
  }

  /** Bytes of flushed tables that only this walk keeps alive. */
  public long droppedBytes() {
    return droppedBytes;
  }

  /** A database is about to drop its table. */
  void dropped(KeyTable table, long bytes) {
    int number = Arrays.asList(tables).indexOf(table);
    if (number >= 0) {
      flushed.set(number);
      droppedBytes += bytes;
    }
    if (visitor == null) {
      releaseDropped();
    }
  }

  private void releaseDropped() {
    flushed.stream().forEach(number -> tables[number] = new KeyTable());
    flushed.clear();
    droppedBytes = 0;
  }

  private void releasePartitions() {
    retained.forEach(ColdPartition::release);
    retained.clear();
  }

  private void releaseTables() {
    releasePartitions();
    Arrays.fill(tables, KeyTable.NONE);
    droppedBytes = 0;
  }

  /**
   * Goes on.
   *
   * @param entries how many are shown, about
   * @return true at the end
   */
  public boolean step(int entries) {
    long end = shown + entries;
    long buckets = (long) entries * BUCKETS_PER_ENTRY;
    while (database < tables.length && shown < end && buckets > 0) {
      buckets--;
      if (unmarked[database] == 0 || !advance(tables[database])) {
        arena = new ArenaCursor();
        cursor = 0;
        preloaded = 0;
        database++;
      }
    }
    if (database < tables.length) {
      return false;
    }
    releaseTables();
    if (!forgotten) {
      keyspaces.walk = null;
    }
    return true;
  }

  /** Passes a few records or one bucket. Returns false at the end of the table. */
  private boolean advance(KeyTable table) {
    if (arena != null) {
      if (!table.advance(arena, RECORDS_PER_BUCKET, this::meet)) {
        arena = null;
      }
      return true;
    }
    if (preloaded == 0) {
      table.preloadScan(cursor, BUCKETS_PRELOADED);
      preloaded = BUCKETS_PRELOADED;
    }
    cursor = table.scan(cursor, this::meet);
    preloaded--;
    return cursor != 0;
  }

  private void meet(Entry entry) {
    if (entry.mark() != newMark) {
      show(database, entry);
    }
  }

  private void show(int number, Entry entry) {
    entry.setMark(newMark);
    unmarked[number]--;
    if (slots != null && !slots.contains(keyspaces.database(number).slotOf(entry))) {
      return;
    }
    shown++;
    Visitor sees = visitor;
    if (sees != null) {
      sees.entry(number, entry, tables[number].expiries.timeMs(entry.address()));
    }
  }

  /** An entry with the old mark is about to change or to vanish. */
  void saveFirst(KeyTable table, Entry entry) {
    for (int i = 0; i < tables.length; i++) {
      if (tables[i] == table) {
        show(i, entry);
        return;
      }
    }
    Invariant.check(false, "an entry of the snapshot in a table that it does not know");
  }
}
