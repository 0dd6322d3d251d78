package io.engramdb.node.region.journal;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.shard.FeatureShard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Makes the stable expiries final before a primary's era ends.
 *
 * <p>Each region expires keys by itself, and a key whose journal remains returns when the clock is
 * set back. That saves it if only this region's clock was fast. But a peer may have closed the
 * journal, which it does once every region has acknowledged a stable time beyond the expiry. So an
 * operation confirms each expiry up to this shard's stable time, for all regions.
 */
final class EraEnd {
  private static final int EXPIRIES_PER_STEP = 1024;

  private final FeatureShard shard;
  private final JournalState state;
  private final Backlog backlog;
  private final JournalWriter writer;
  private final IntFunction<Stamp> stableTimeOfSlot;

  EraEnd(
      FeatureShard shard,
      JournalState state,
      Backlog backlog,
      JournalWriter writer,
      IntFunction<Stamp> stableTimeOfSlot) {
    this.shard = shard;
    this.state = state;
    this.backlog = backlog;
    this.writer = writer;
    this.stableTimeOfSlot = stableTimeOfSlot;
  }

  /** Runs within a batch, before the clock moves. */
  void confirmExpiries() {
    for (int i = 0; i < state.keyspaces.count() && !shard.isPaused(); i++) {
      while (state.keyspaces.database(i).expireDue(EXPIRIES_PER_STEP) == EXPIRIES_PER_STEP) {
        state.pager.run();
      }
    }
    List<JournalSummary> inMemory = new ArrayList<>();
    state.journals.forEachInMemory(
        journal -> {
          backlog.enter(journal);
          backlog.interruptRefresh(journal);
          JournalSummary summary = JournalSummary.of(journal, 0);
          if (mayHaveExpired(summary)) {
            inMemory.add(summary);
          }
        });
    confirmOnDisk();
    inMemory.forEach(this::confirm);
  }

  private void confirmOnDisk() {
    PagedJournals paged = state.journals.paged();
    if (paged == null) {
      return;
    }
    long highest =
        IntStream.range(0, SlotSet.COUNT)
            .mapToLong(slot -> stableTimeOfSlot.apply(slot).logTime())
            .max()
            .orElseThrow();
    confirmOnDisk(paged, 0, paged.hasFieldExpiries() ? JournalSummary.AFTER_ROOM : highest + 1);
    // The first part may have taken the last journal of its table.
    PagedJournals rest = state.journals.paged();
    if (rest != null) {
      confirmOnDisk(rest, JournalSummary.AFTER_ROOM, JournalSummary.NEVER);
    }
  }

  private void confirmOnDisk(PagedJournals paged, long fromDueTime, long beforeDueTime) {
    paged.visit(
        new PagedJournals.Position(fromDueTime),
        beforeDueTime,
        summary -> {
          if (mayHaveExpired(summary)) {
            confirm(summary);
          }
          return true;
        });
  }

  /** An operation after the stable time finds the key expired anyway, and so confirms that. */
  private boolean mayHaveExpired(JournalSummary journal) {
    Stamp stable = stableTimeOfSlot.apply(journal.slot());
    if (stable.era() != shard.time().era() || !backlog.owned().contains(journal.slot())) {
      return false;
    }
    boolean isStable = journal.newest().logTime() <= stable.logTime();
    // Fields and the result of a stale journal may have expired before the stamp of its expiry.
    return journal.mayBeStale(backlog.generation())
        ? isStable || journal.endsWithExpiry()
        : journal.endsWithFieldExpiry() || (isStable && journal.endsWithExpiry());
  }

  private void confirm(JournalSummary summary) {
    Journal journal = writer.open(summary.database(), summary.key().array());
    long stableMs = stableTimeOfSlot.apply(journal.slot).ms();
    writer.cover(journal, null);
    writer.accept(
        journal,
        Operation.expiry(writer.nextStamp(), journal.database, journal.key, stableMs),
        false);
    state.pager.run();
  }
}
