package io.engramdb.node.region.link;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.RegionJournal;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.snapshot.time.LogTime;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Applies a link's segments in their order, between the commands of clients. Shard thread only. */
final class Applier {
  private static final long SLICE_NS = MILLISECONDS.toNanos(2);
  private static final long RETRY_MS = 2;
  private static final long MAX_WAIT_MS = 100;

  /** Marks without operations are logged at most this often for the same slots. */
  private static final long MARK_INTERVAL_MS = 50;

  private static final int MAX_REMEMBERED_MARKS = 1024;

  private record Page(ArrayDeque<Segment> segments, Runnable done) {}

  private final FeatureShard shard;
  private final ShardScheduler scheduler;
  private final RegionJournal journal;
  private final LinkPlan plan;
  private final PeerStatus status;
  private final LinkCounters counters;
  private final CompletableFuture<Void> end;
  private final ArrayDeque<Page> pages = new ArrayDeque<>();

  /** The journal refuses a segment if it has lost the previous one for the same slots. */
  private final Map<SlotSet, Stamp> marks = new HashMap<>();

  private boolean scheduled;

  /** The next segment comes from a clock that is far ahead. Read by the link's thread. */
  volatile boolean waitsForClock;

  /** The applier stops when {@code end} completes, and fails it if the plan no longer holds. */
  Applier(
      ServerFeature.Host host,
      LinkPlan plan,
      PeerStatus status,
      LinkCounters counters,
      CompletableFuture<Void> end) {
    shard = host.shard();
    scheduler = host.scheduler();
    journal = RegionJournal.of(shard);
    this.plan = plan;
    this.status = status;
    this.counters = counters;
    this.end = end;
  }

  /** {@code done} runs when the segments are applied, or dropped because the link has ended. */
  void add(List<Segment> segments, Runnable done) {
    pages.add(new Page(new ArrayDeque<>(segments), done));
    if (!scheduled) {
      run();
    }
  }

  private void run() {
    scheduled = false;
    long startNs = scheduler.nanoTime();
    while (!pages.isEmpty()) {
      if (!shard.state().leads() || shard.epoch() != plan.epoch()) {
        fail("this node is no longer the primary");
      }
      Segment next = pages.getFirst().segments().peekFirst();
      if (next == null || end.isDone()) {
        pages.removeFirst().done().run();
        continue;
      }
      if (scheduler.nanoTime() - startNs > SLICE_NS) {
        scheduled = true;
        scheduler.execute(this::run);
        return;
      }
      long waitMs = apply(next);
      if (waitMs > 0) {
        scheduled = true;
        scheduler.schedule(this::run, waitMs);
        return;
      }
      pages.getFirst().segments().removeFirst();
    }
  }

  /** Returns how long to wait before the next attempt, or 0 if the segment is finished. */
  private long apply(Segment segment) {
    Stamp mark = segment.mark();
    Stamp after = marks.getOrDefault(segment.slots(), Stamp.ZERO);
    if (segment.operations().isEmpty()
        && !plan.isRelay()
        && mark.logTime() - after.logTime() < MARK_INTERVAL_MS) {
      return 0;
    }
    switch (journal.apply(plan.origin(), segment.slots(), after, segment.operations(), mark)) {
      case DONE -> applied(segment);
      case NOT_OWNED -> fail("the shard's slots have changed");
      case GAP -> fail("the shard has lost operations that it had not committed");
      case NOT_READY -> {
        return RETRY_MS;
      }
      case NO_ROOM -> {
        status.enter(LinkState.DOWN, "neither the heap nor the disk of this node has room");
        return MAX_WAIT_MS;
      }
      case TOO_EARLY -> {
        long aheadMs = mark.logTime() - shard.time().logTime();
        waitsForClock = aheadMs > LogTime.TOLERANCE_MS;
        return Math.clamp(aheadMs + 1, 1, MAX_WAIT_MS);
      }
    }
    return 0;
  }

  private void applied(Segment segment) {
    waitsForClock = false;
    if (marks.size() >= MAX_REMEMBERED_MARKS) {
      marks.clear();
    }
    marks.put(segment.slots(), segment.mark());
    if (!segment.operations().isEmpty()) {
      long lagMs = Math.max(0, shard.nowMs() - segment.operations().getFirst().stamp().ms());
      counters.applyLag.record(MILLISECONDS.toNanos(lagMs));
      status.operations.add(segment.operations().size());
    }
  }

  private void fail(String reason) {
    if (!end.isDone()) {
      end.completeExceptionally(new IOException(reason));
    }
  }
}
