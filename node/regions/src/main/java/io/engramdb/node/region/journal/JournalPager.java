package io.engramdb.node.region.journal;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.OverflowStore;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.StreamValue;
import org.jspecify.annotations.Nullable;

/**
 * Moves journals to disk when they exceed their share of memory. Each member decides for itself,
 * and nothing is logged.
 *
 * <p>Small journals go in the order of their use. They yield to keys, and so do not count against
 * {@code maxmemory}. A large one is costly to move, so it stays and counts while it is in use.
 */
final class JournalPager {
  /** Journals may take this fraction of the heap however full it is. */
  private static final int HEAP_DIVISOR = 64;

  /** They may take half of the free memory, up to this fraction of the limit. */
  private static final int LIMIT_DIVISOR = 8;

  /** One call moves this much, and twice what the journals have grown since the last. */
  private static final long SLICE_BYTES = 256 << 10;

  /** A large journal is idle after this time, and a millisecond for each of these bytes. */
  private static final long IDLE_MS = 2000;

  private static final long BYTES_PER_IDLE_MS = 50_000;

  /** One call passes over this many journals that must stay. */
  private static final int MAX_SKIPPED = 8;

  private final Keyspaces keyspaces;
  private final JournalTable journals;

  /** For tests, unless it is negative. */
  long fixedAllowanceBytes = -1;

  private long bytesAfterRun;
  private boolean blocked;

  JournalPager(Keyspaces keyspaces, JournalTable journals) {
    this.keyspaces = keyspaces;
    this.journals = journals;
  }

  /** Whether journals exceed their share, and the disk does not take them. */
  boolean isBlocked() {
    return blocked;
  }

  /** By how much the small journals may grow before some must move to disk. */
  long headroomBytes() {
    OverflowStore store = keyspaces.overflow();
    return store == null ? Long.MAX_VALUE : allowanceBytes(store.budget()) - journals.smallBytes();
  }

  /**
   * Call it when no {@link Journal} is in use: one that leaves memory is closed, and the next
   * lookup of its key makes a new object.
   */
  void run() {
    OverflowStore store = keyspaces.overflow();
    if (store == null) {
      return;
    }
    MemoryBudget budget = store.budget();
    long bytes = journals.bytes();
    long allowanceBytes = bytes > minAllowanceBytes(budget) ? allowanceBytes(budget) : bytes;
    blocked =
        bytes > allowanceBytes
            && !moveOut(
                store,
                allowanceBytes,
                SLICE_BYTES + 2 * Math.max(0, bytes - bytesAfterRun),
                keyspaces.usedBytes() + journals.uncountedBytes() > budget.dataCeilingBytes());
    journals.countSmallAbove(blocked ? minAllowanceBytes(budget) : Long.MAX_VALUE);
    bytesAfterRun = journals.bytes();
  }

  /** As {@link #run}, while another thread loads the keys, whose size is not known yet. */
  void runWhileLoading() {
    OverflowStore store = keyspaces.overflow();
    if (store != null && journals.bytes() > minAllowanceBytes(store.budget()) && store.hasRoom()) {
      try {
        moveSmall(store, minAllowanceBytes(store.budget()), Long.MAX_VALUE);
        for (Journal large = journals.oldestLarge(); large != null; ) {
          Journal next = large.usedAfter;
          if (fitsBack(large, store.budget())) {
            journals.pageOut(large, store);
          }
          large = next;
        }
      } catch (ColdReadException restarting) {
        blocked = true;
      }
    }
  }

  private long minAllowanceBytes(MemoryBudget budget) {
    return fixedAllowanceBytes >= 0 ? fixedAllowanceBytes : budget.heapBytes() / HEAP_DIVISOR;
  }

  private long allowanceBytes(MemoryBudget budget) {
    if (fixedAllowanceBytes >= 0) {
      return fixedAllowanceBytes;
    }
    long limitBytes = budget.dataLimitBytes(keyspaces.headroomBytes(0));
    if (keyspaces.isMemoryLimited()) {
      limitBytes = Math.min(limitBytes, keyspaces.maxBytes());
    }
    long freeBytes = limitBytes - keyspaces.usedBytes();
    return Math.max(minAllowanceBytes(budget), Math.min(limitBytes / LIMIT_DIVISOR, freeBytes / 2));
  }

  /** Returns false if the disk takes nothing. */
  private boolean moveOut(
      OverflowStore store, long allowanceBytes, long sliceBytes, boolean isUrgent) {
    // A replica of an older release would have to keep all that this member moves.
    if (!keyspaces.features().current().supportsPagedJournals() || !store.hasRoom()) {
      return journals.smallBytes() <= allowanceBytes;
    }
    try {
      moveSmall(store, allowanceBytes, sliceBytes);
      long goalBytes = Math.max(allowanceBytes, journals.bytes() - sliceBytes);
      while (journals.bytes() > goalBytes) {
        Journal large = nextLarge(store.budget(), isUrgent);
        if (large == null) {
          break;
        }
        journals.pageOut(large, store);
      }
      return true;
    } catch (ColdReadException restarting) {
      return false;
    }
  }

  private void moveSmall(OverflowStore store, long allowanceBytes, long sliceBytes) {
    long goalBytes = Math.max(allowanceBytes, journals.smallBytes() - sliceBytes);
    Journal journal = journals.oldestSmall();
    while (journal != null && journals.smallBytes() > goalBytes) {
      Journal next = journal.usedAfter;
      if (journal.refresh == null) {
        journals.pageOut(journal, store);
      }
      journal = next;
    }
  }

  private @Nullable Journal nextLarge(MemoryBudget budget, boolean isUrgent) {
    Journal journal = journals.oldestLarge();
    for (int skipped = 0; journal != null && skipped < MAX_SKIPPED; skipped++) {
      // The newest is probably needed again at once.
      boolean freesMemory = isUrgent && journal.usedAfter != null && !mayShareBlocks(journal);
      if (journal.refresh == null
          && fitsBack(journal, budget)
          && (freesMemory || journal.endsWithKeyExpiry() || isIdle(journal))) {
        return journal;
      }
      journal = journal.usedAfter;
    }
    return null;
  }

  /** The next operation on the key reads the journal again, however full memory is then. */
  private boolean fitsBack(Journal journal, MemoryBudget budget) {
    return journal.chargedBytes <= budget.capacityBytes() - budget.dataLimitBytes();
  }

  private boolean isIdle(Journal journal) {
    return journals.logTime() - journal.usedAt > IDLE_MS + journal.chargedBytes / BYTES_PER_IDLE_MS;
  }

  /** Only a primary measures that. */
  private static boolean mayShareBlocks(Journal journal) {
    return !journal.wasPaged
        && journal.base != null
        && (journal.base.value() instanceof ListValue
            || journal.base.value() instanceof StreamValue);
  }
}
