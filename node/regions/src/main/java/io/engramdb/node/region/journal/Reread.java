package io.engramdb.node.region.journal;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.RecordPosition;
import java.util.BitSet;
import java.util.List;

/**
 * One attempt of a primary to close the gaps of its journals from the region's log.
 *
 * <ol>
 *   <li>Call {@link #prepare} until it returns true.
 *   <li>Read the log of {@link #slots} from {@link #fromMs} to its present end, and keep the
 *       operations that this {@link #wants}.
 *   <li>Pass them to {@link #fold}, each key's in the order of their stamps.
 * </ol>
 *
 * <p>Operations keep arriving meanwhile, so a gap may only shrink, and need another attempt. Shard
 * thread only, except for the second step.
 */
public final class Reread {

  /**
   * Consecutive operations of one key, at least one.
   *
   * @param after the last operation of the key's previous slice, or {@link Stamp#ZERO}
   */
  public record Slice(Stamp after, List<Operation> operations) {}

  private static final int JOURNALS_PER_STEP = 4096;
  private static final int FILTER_BITS_PER_KEY = 32;
  private static final int MAX_FILTER_BITS = 1 << 26;

  private final Spiller spiller;
  private final FeatureShard shard;
  private final JournalState state;
  private final int reloads;
  private final RecordPosition began;
  private final SlotSet slots;
  private final long notBeforeMs;
  private final JournalTable.Scan scan;
  private final PagedJournals.Position scanOnDisk =
      new PagedJournals.Position(JournalSummary.AFTER_REREAD);
  private final GapConflicts conflicts;

  /** The log has all operations up to these marks, once the record {@link #began} commits. */
  private final Marks marks = new Marks();

  private final Stamp ownMark;

  /** The hashes of the keys with a gap. A key that shares a bit is read in vain. */
  private final BitSet filter = new BitSet();

  private final int filterBits;
  private long fromMs = Long.MAX_VALUE;
  private long omittedKeys;
  private long foldedOperations;

  Reread(Spiller spiller, Stamp ownMark, long notBeforeMs, GapConflicts conflicts) {
    this.conflicts = conflicts;
    this.spiller = spiller;
    this.ownMark = ownMark;
    this.notBeforeMs = Math.max(0, notBeforeMs);
    shard = spiller.shard;
    state = spiller.state;
    reloads = state.reloads;
    began = shard.position();
    slots = spiller.backlog.owned();
    scan = state.journals.scan();
    filterBits = Math.clamp(FILTER_BITS_PER_KEY * spiller.waitingKeys(), 1, MAX_FILTER_BITS);
    state.marks.runs().forEach(run -> marks.raise(run.slots(), run.mark()));
    marks.raise(slots, ownMark);
  }

  /** False once the primary has changed or rebuilt its memory. The attempt is over then. */
  public boolean isValid() {
    return shard.state().leads()
        && shard.epoch() == began.epoch()
        && state.reloads == reloads
        && !spiller.writes.isStopped();
  }

  /** Looks for keys with a gap, and returns true once the log can be read. */
  public boolean prepare() {
    scan.step(JOURNALS_PER_STEP, this::consider);
    return scan.isDone() && prepareOnDisk() && isValid() && shard.isCommitted(began);
  }

  /** A journal that moves back to memory meanwhile is left to the next attempt. */
  private boolean prepareOnDisk() {
    PagedJournals paged = state.journals.paged();
    if (paged == null) {
      return true;
    }
    int[] left = {JOURNALS_PER_STEP};
    paged.visit(
        scanOnDisk,
        JournalSummary.NEVER,
        journal -> {
          consider(journal.key().array(), journal.slot(), journal.gapFromMs());
          return --left[0] > 0;
        });
    return scanOnDisk.dueTime() == JournalSummary.NEVER;
  }

  private void consider(Journal journal) {
    if (journal.hasGap()) {
      consider(journal.key, journal.slot, requireNonNull(journal.spill).gapFromMs());
    }
  }

  private void consider(byte[] key, int slot, long gapFromMs) {
    if (!slots.contains(slot)) {
      return;
    } else if (gapFromMs < notBeforeMs) {
      omittedKeys++;
    } else {
      fromMs = Math.min(fromMs, gapFromMs);
      filter.set(bitOf(key));
    }
  }

  private int bitOf(byte[] key) {
    return Math.floorMod(ByteHash.of(key, 0, key.length), filterBits);
  }

  /** Whether there is nothing to read. */
  public boolean isEmpty() {
    return filter.isEmpty();
  }

  public SlotSet slots() {
    return slots;
  }

  public long fromMs() {
    return fromMs;
  }

  /** The keys with a gap that is older than the caller allowed, or in another region's log. */
  public long omittedKeys() {
    return omittedKeys;
  }

  public long foldedOperations() {
    return foldedOperations;
  }

  public boolean wants(Operation operation) {
    return operation.needsJournal() && filter.get(bitOf(operation.key()));
  }

  /** Folds what belongs in a gap, as one batch. Returns false if the shard cannot do so now. */
  public boolean fold(List<Slice> batch) {
    return isValid()
        && spiller.writes.mayChangeData()
        && spiller.writes.batch(Provenance.METADATA, () -> batch.forEach(this::foldAndPage));
  }

  private void foldAndPage(Slice slice) {
    fold(slice);
    state.pager.run();
  }

  private void fold(Slice slice) {
    Backlog backlog = spiller.backlog;
    backlog.update();
    Operation first = slice.operations().getFirst();
    boolean isOwned = backlog.owned().contains(SlotHash.slotOf(first.key(), 0, first.key().length));
    Journal journal = isOwned ? state.journals.find(first.database(), first.key()) : null;
    if (journal == null) {
      return;
    }
    backlog.enter(journal);
    if (!journal.hasGap()) {
      return;
    }
    Spill spill = requireNonNull(journal.spill);
    if (spill.gapFromMs() < fromMs || slice.after().isAfter(spill.folded)) {
      // The gap begins before this slice: the base has gone back.
      return;
    }
    Stamp limit = Stamp.min(spill.spilled, completeUpTo(journal.slot));
    List<Operation> next =
        slice.operations().stream()
            .filter(each -> each.stamp().isAfter(spill.folded) && !each.stamp().isAfter(limit))
            .toList();
    if (!next.isEmpty()) {
      conflicts.folding(journal, next);
      new SpillEffects(state, shard.commandTable())
          .refold(spiller.writes.effects(), journal, spiller.stableTime(journal.slot), next);
      foldedOperations += next.size();
      journal.differsAnywhere = true;
      backlog.markStale(journal);
      backlog.awaitRefresh(journal);
    }
  }

  /** A region whose mark has not moved since the attempt began has added nothing to the log. */
  private Stamp completeUpTo(int slot) {
    Stamp limit = ownMark;
    for (int origin : state.marks.origins()) {
      Stamp before = marks.at(origin, slot);
      limit = state.marks.at(origin, slot).isAfter(before) ? Stamp.min(limit, before) : limit;
    }
    return limit;
  }
}
