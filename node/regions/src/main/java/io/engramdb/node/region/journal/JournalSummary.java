package io.engramdb.node.region.journal;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.region.Stamp;
import java.nio.ByteBuffer;

/**
 * What a member knows of a journal on disk without reading its rows. The encoding never outlives
 * the process.
 *
 * @param generation of the {@link Backlog} for which the flags of staleness hold
 * @param neededFromMs see {@link Spill#neededFromMs}; {@link #NEVER} without a spill
 * @param gapFromMs see {@link Spill#gapFromMs}; {@link #NEVER} without a gap
 */
record JournalSummary(
    int database,
    Bytes key,
    Stamp newest,
    int flags,
    int generation,
    long neededFromMs,
    long gapFromMs,
    long digest,
    int rows) {

  static final long NEVER = Long.MAX_VALUE;

  /** The {@link #dueTime} of a journal that waits for a {@link Reread}. */
  static final long AFTER_REREAD = Long.MAX_VALUE - 1;

  /** The {@link #dueTime} of a journal that waits for memory. */
  static final long AFTER_ROOM = Long.MAX_VALUE - 2;

  private static final int HAS_BASE = 1;
  private static final int STALE = 2;
  private static final int DIFFERS_ANYWHERE = 4;
  private static final int AWAITS_ROOM = 8;
  private static final int ENDS_WITH_EXPIRY = 16;
  private static final int ENDS_WITH_FIELD_EXPIRY = 32;

  private static final int FIXED_BYTES = 7 * Integer.BYTES + 4 * Long.BYTES;

  static JournalSummary of(Journal journal, int rows) {
    Spill spill = journal.spill;
    int flags =
        (journal.base != null ? HAS_BASE : 0)
            | (journal.stale ? STALE : 0)
            | (journal.differsAnywhere ? DIFFERS_ANYWHERE : 0)
            | (journal.awaitsRoom ? AWAITS_ROOM : 0)
            | (journal.endsWithExpiry() ? ENDS_WITH_EXPIRY : 0)
            | (journal.endsWithFieldExpiry() ? ENDS_WITH_FIELD_EXPIRY : 0);
    return new JournalSummary(
        journal.database,
        Bytes.wrap(journal.key),
        journal.newest,
        flags,
        journal.generation,
        spill == null ? NEVER : spill.neededFromMs(),
        spill == null || !spill.hasGap() ? NEVER : spill.gapFromMs(),
        JournalState.digestOf(journal),
        rows);
  }

  static JournalSummary read(ByteBuffer in) {
    return new JournalSummary(
        in.getInt(),
        Bytes.wrap(JournalRows.bytes(in)),
        JournalRows.stamp(in),
        in.getInt(),
        in.getInt(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getInt());
  }

  /** The summary, followed by other bytes. */
  byte[] encode(byte[] rest) {
    return ByteBuffer.allocate(FIXED_BYTES + key.length() + rest.length)
        .putInt(database)
        .putInt(key.length())
        .put(key.array())
        .put(JournalRows.encode(newest))
        .putInt(flags)
        .putInt(generation)
        .putLong(neededFromMs)
        .putLong(gapFromMs)
        .putLong(digest)
        .putInt(rows)
        .put(rest)
        .array();
  }

  int slot() {
    return SlotHash.slotOf(key.array(), 0, key.length());
  }

  boolean hasSpill() {
    return neededFromMs != NEVER;
  }

  boolean hasGap() {
    return gapFromMs != NEVER;
  }

  boolean endsWithExpiry() {
    return has(ENDS_WITH_EXPIRY);
  }

  boolean endsWithFieldExpiry() {
    return has(ENDS_WITH_FIELD_EXPIRY);
  }

  /** Whether a primary in that generation has yet to look at the journal. */
  boolean isUnchecked(int currentGeneration) {
    return has(HAS_BASE) && generation != currentGeneration;
  }

  boolean mayBeStale(int currentGeneration) {
    return isUnchecked(currentGeneration) || (has(HAS_BASE) && has(STALE));
  }

  /** The stable time after which the journal can be closed, or 0 if it needs a refresh. */
  long dueTime() {
    if (hasGap()) {
      return AFTER_REREAD;
    } else if (has(STALE)) {
      return has(AWAITS_ROOM) ? AFTER_ROOM : 0;
    }
    return newest.logTime();
  }

  /** A journal without content, which the caller must close or replace with a PUT. */
  Journal toEmptyJournal() {
    Journal journal = new Journal(database, key.array(), ByteHash.of(key.array(), 0, key.length()));
    journal.newest = newest;
    return journal;
  }

  /** Restores what the journal's rows do not hold. */
  void restoreFlags(Journal journal) {
    journal.generation = generation;
    journal.stale = has(STALE);
    journal.differsAnywhere = has(DIFFERS_ANYWHERE);
    journal.awaitsRoom = has(AWAITS_ROOM);
    journal.wasPaged = true;
    journal.needsQueues = true;
  }

  private boolean has(int flag) {
    return (flags & flag) != 0;
  }
}
