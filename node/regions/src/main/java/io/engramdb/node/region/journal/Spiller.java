package io.engramdb.node.region.journal;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.region.Stamp;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.InternalWrites;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a primary's journals from growing with their operations while a region is away. Whenever
 * those have grown by an allowance, a <em>sweep</em> spills them in slices, up to the marks of the
 * regions that are present. Shard thread only.
 */
public final class Spiller {
  private static final long MIN_ALLOWANCE_BYTES = 256 << 10;

  /** More would make the refresh of a hot key slow. */
  private static final long MAX_ALLOWANCE_BYTES = 64 << 20;

  /** A sweep visits every journal, so it must not come more often than this allows. */
  private static final int ALLOWANCE_PER_JOURNAL_BYTES = 16;

  /** A region whose mark is younger counts as present. An idle one sends a mark every second. */
  private static final long GRACE_MS = 2000;

  /** The allowances by which operations may grow while a {@link Reread} keeps them in memory. */
  private static final int KEPT_ALLOWANCES = 3;

  /** The journals or operations in one slice, and the operations in one effect. */
  private static final int SLICE = 4096;

  final FeatureShard shard;
  final JournalState state;
  final Backlog backlog;
  final InternalWrites writes;
  private final JournalWriter writer;
  private final Supplier<Set<Integer>> peers;

  private long fixedAllowanceBytes;
  private long graceMs = GRACE_MS;
  private int slice = SLICE;

  /** The fewest operation bytes since the last sweep. */
  private long lowestBytes;

  private long sweptAtMs;
  private long operationsAtSlice;
  private boolean slicePending;
  private @Nullable Sweep sweep;

  /** Journals with a gap keep their operations after this stamp, up to a total size. */
  private Stamp keptAfter = Stamp.MAX;

  private long keptUntilBytes;

  Spiller(
      FeatureShard shard,
      JournalState state,
      Backlog backlog,
      JournalWriter writer,
      InternalWrites writes,
      Supplier<Set<Integer>> peers) {
    this.shard = shard;
    this.state = state;
    this.backlog = backlog;
    this.writer = writer;
    this.writes = writes;
    this.peers = peers;
  }

  /** Replaces the limits that follow from the shard's memory, for tests. */
  void limit(long allowanceBytes, long newGraceMs, int newSlice) {
    slice = newSlice;
    fixedAllowanceBytes = allowanceBytes;
    graceMs = newGraceMs;
  }

  /** The keys of which unstable operations have left memory. */
  public long spilledKeys() {
    return state.journals.spills().size();
  }

  /** Those of them that have had a late operation, and wait for a {@link Reread}. */
  public long waitingKeys() {
    return state.journals.spills().gaps();
  }

  /** The late operations that this primary has left to a {@link Reread}. */
  public long deferredOperations() {
    return writer.deferredCount();
  }

  /** The oldest time from which a key may need the log; {@link Long#MAX_VALUE} if none does. */
  public long neededFromMs() {
    return state.journals.spills().neededFromMs();
  }

  /**
   * Begins to close the gaps of the shard's keys. Only while LEADING, and one at a time.
   *
   * @param notBeforeMs keys that need an older part of the log are left out
   */
  public Reread reread(long notBeforeMs) {
    shard.updateTime();
    backlog.update();
    Stamp ownMark = writer.nextStamp();
    keptAfter = ownMark;
    keptUntilBytes =
        state.journals.operationBytes() + KEPT_ALLOWANCES * allowanceBytes(minAllowanceBytes());
    return new Reread(this, ownMark, notBeforeMs, writer.conflicts.forReread());
  }

  /** No operation of the slot up to this stamp can arrive any more. */
  Stamp stableTime(int slot) {
    return lowestMark(slot, 0);
  }

  /** Ignores the marks that are older than a time. */
  private Stamp lowestMark(int slot, long sinceMs) {
    Stamp lowest = new Stamp(shard.time().logTime(), 0, 0);
    for (int peer : peers.get()) {
      Stamp mark = state.marks.at(peer, slot);
      lowest = mark.logTime() >= sinceMs ? Stamp.min(lowest, mark) : lowest;
    }
    return lowest;
  }

  private long allowanceBytes(long minBytes) {
    if (fixedAllowanceBytes > 0) {
      return fixedAllowanceBytes;
    }
    long shareBytes = Math.min(shard.dataLimitBytes() / 16, freeBytes() / 4);
    return Math.max(Math.min(shareBytes, MAX_ALLOWANCE_BYTES), minBytes);
  }

  private long minAllowanceBytes() {
    long inMemory = state.journals.size() - state.journals.sizeOnDisk();
    return Math.max(MIN_ALLOWANCE_BYTES, ALLOWANCE_PER_JOURNAL_BYTES * inMemory);
  }

  /**
   * A sweep also comes before paging would begin. Once busy journals move to disk, their operations
   * no longer grow in memory, and each write reads and rewrites a whole journal.
   */
  private boolean needsSweep(long grownBytes) {
    long minBytes = minAllowanceBytes();
    return grownBytes >= allowanceBytes(minBytes)
        || (grownBytes >= minBytes && grownBytes >= state.pager.headroomBytes());
  }

  private long freeBytes() {
    return shard.dataLimitBytes() - state.keyspaces.usedBytes();
  }

  /** Whether waiting for any region would soon refuse writes. */
  private boolean isUrgent() {
    return state.journals.operationBytes() > Math.max(shard.dataLimitBytes() / 4, freeBytes());
  }

  /**
   * Begins or continues a sweep if one is needed. Call it between batches. It does not wait for
   * room in the log, which busy clients would always take first.
   */
  void run() {
    long bytes = state.journals.operationBytes();
    lowestBytes = Math.min(lowestBytes, bytes);
    if (shard.state() != ShardState.LEADING || writes.isStopped() || shard.isPaused()) {
      return;
    }
    // Each slice outpaces the operations that have come since the last one.
    long budget = slice + 2 * (writer.operationCount() - operationsAtSlice);
    operationsAtSlice = writer.operationCount();
    if (sweep == null || sweep.generation != backlog.update()) {
      boolean hasGrown = needsSweep(bytes - lowestBytes);
      sweep = hasGrown || writer.hasLongJournals() ? new Sweep(hasGrown) : null;
    }
    Sweep running = sweep;
    if (running != null) {
      writes.batch(Provenance.METADATA, () -> running.step(budget));
      if (running.isDone()) {
        sweep = null;
        lowestBytes = running.coversMemory ? state.journals.operationBytes() : lowestBytes;
      } else {
        continueSoon();
      }
    }
  }

  private void continueSoon() {
    if (!slicePending) {
      slicePending = true;
      writes
          .scheduler()
          .schedule(
              () -> {
                slicePending = false;
                run();
              },
              1);
    }
  }

  private final class Sweep {
    private final int generation = backlog.update();
    private final JournalTable.Scan scan = state.journals.scan();
    private final ArrayDeque<Journal> found = new ArrayDeque<>();
    private final SpillEffects effects = new SpillEffects(state, shard.commandTable());
    private final long startMs = shard.time().logTime();

    /** A region that lags by less than the time between two sweeps holds back one allowance. */
    private final long presentSinceMs;

    /** Otherwise it only takes the journals that have come from disk with many operations. */
    private final boolean coversMemory;

    Sweep(boolean coversMemory) {
      this.coversMemory = coversMemory;
      presentSinceMs =
          isUrgent() ? startMs : Math.min(coversMemory ? sweptAtMs : startMs, startMs - graceMs);
      sweptAtMs = coversMemory ? startMs : sweptAtMs;
    }

    boolean isDone() {
      return (!coversMemory || scan.isDone()) && found.isEmpty() && !writer.hasLongJournals();
    }

    void step(long budget) {
      for (long left = budget; left > 0 && !isDone(); left--) {
        if (found.isEmpty() && writer.hasLongJournals()) {
          state.pager.run();
          writer.takeLongJournal(found::add);
        } else if (found.isEmpty()) {
          scan.step(1, found::add);
        } else {
          int count = spill(found.getFirst());
          left -= count;
          if (count < slice) {
            found.removeFirst();
          }
        }
      }
    }

    /** Returns the number of operations that have left memory. */
    private int spill(Journal journal) {
      if (journal.closed || !isWorthSpilling(journal) || !backlog.owned().contains(journal.slot)) {
        return 0;
      }
      Stamp stable = stableTime(journal.slot);
      if (journal.copiedThrough.isAfter(Stamp.max(stable, journal.floor))) {
        // No pass could read these operations again.
        return 0;
      }
      int count = Math.min(slice, journal.countUpTo(limitFor(journal)));
      if (count > 0) {
        backlog.enter(journal);
        backlog.interruptRefresh(journal);
        Stamp through = journal.operations().get(count - 1).stamp();
        effects.spill(writes.effects(), journal, stable, through);
        journal.differsAnywhere |= journal.stale;
      }
      return count;
    }

    /** The first spill costs a copy of the base. */
    private static boolean isWorthSpilling(Journal journal) {
      return journal.operationCount() > 0
          && (journal.spill != null
              || journal.operationBytes()
                  > Spill.OBJECT_BYTES + requireNonNull(journal.base).sizeBytes());
    }

    /** A gap that grew during every reread would never close. */
    private Stamp limitFor(Journal journal) {
      Stamp limit = Stamp.min(lowestMark(journal.slot, presentSinceMs), new Stamp(startMs, 0, 0));
      if (state.journals.operationBytes() > keptUntilBytes) {
        keptAfter = Stamp.MAX;
      }
      return journal.hasGap() ? Stamp.min(limit, keptAfter) : limit;
    }
  }
}
