package io.engramdb.node.region.journal;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.region.Stamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Finds a primary's work among the journals on disk. It closes those that are stable without
 * reading their rows, and hands those that may be stale to the {@link Backlog}.
 */
final class PagedBacklog {
  /** A journal on disk costs as much as this many in memory. */
  private static final int COST = 4;

  /** A step ends once it has read this much into memory. */
  private static final long STEP_BYTES = 1 << 20;

  private final JournalState state;
  private final Backlog backlog;
  private final JournalWriter writer;

  /** Each generation looks at all journals once. */
  private PagedJournals.Position scan = new PagedJournals.Position(JournalSummary.NEVER);

  private int generation;
  private long left;
  private long endBytes;

  PagedBacklog(JournalState state, Backlog backlog, JournalWriter writer) {
    this.state = state;
    this.backlog = backlog;
    this.writer = writer;
  }

  /** Whether journals on disk may be stale without being counted. */
  boolean isScanning() {
    PagedJournals paged = state.journals.paged();
    if (generation != backlog.generation() && !backlog.isScanning()) {
      // After the scan of memory, so that a journal cannot escape both.
      generation = backlog.generation();
      scan = new PagedJournals.Position(paged == null ? JournalSummary.NEVER : 0);
      if (paged != null) {
        paged.rewindDue();
      }
    }
    return paged != null
        && (generation != backlog.generation() || scan.dueTime() < JournalSummary.NEVER);
  }

  /** {@code finalTime} is the log time before which every journal may be closed. */
  boolean hasWork(long finalTime) {
    PagedJournals paged = state.journals.paged();
    return isScanning() || (paged != null && paged.hasDue(dueBefore(finalTime)));
  }

  private static long dueBefore(long finalTime) {
    return Math.max(1, finalTime);
  }

  /** Within a batch. It waits for the backlog, so that it reads no more than memory can hold. */
  void step(int slice, Stamp stable, long finalTime, Stamp endOfEra) {
    PagedJournals paged = state.journals.paged();
    if (paged == null || backlog.isScanning() || backlog.hasAwaiting() || !hasWork(finalTime)) {
      return;
    }
    left = slice;
    endBytes = state.journals.bytes() + STEP_BYTES;
    List<Journal> closing = new ArrayList<>();
    boolean scans = isScanning();
    if (scans) {
      paged.visit(scan, JournalSummary.NEVER, summary -> check(summary, endOfEra, closing));
    } else {
      paged.visitDue(dueBefore(finalTime), summary -> settle(summary, stable, closing));
    }
    closing.sort(Comparator.comparingInt(journal -> journal.database));
    writer.settle(closing, scans ? endOfEra : stable);
  }

  private boolean check(JournalSummary summary, Stamp endOfEra, List<Journal> strays) {
    if (!backlog.keeps(summary.slot())) {
      strays.add(takeForClosing(summary, endOfEra));
    } else if (summary.isUnchecked(generation) && backlog.owned().contains(summary.slot())) {
      writer.open(summary.database(), summary.key().array());
    }
    return continues();
  }

  private boolean settle(JournalSummary summary, Stamp stable, List<Journal> closing) {
    if (backlog.owned().contains(summary.slot())) {
      if (summary.mayBeStale(generation) || summary.newest().isAfter(stable)) {
        writer.open(summary.database(), summary.key().array());
      } else {
        closing.add(takeForClosing(summary, stable));
      }
    }
    return continues();
  }

  private Journal takeForClosing(JournalSummary summary, Stamp stable) {
    return requireNonNull(
        state.journals.findUnlessObsolete(summary.database(), summary.key().array(), stable));
  }

  private boolean continues() {
    left -= COST;
    return left > 0 && state.journals.bytes() < endBytes;
  }
}
