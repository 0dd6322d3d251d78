package io.engramdb.node.region.history;

import io.engramdb.node.changes.LogReader;
import io.engramdb.node.checkpoint.BackgroundMemory;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.region.journal.RegionJournal;
import io.engramdb.node.region.journal.Reread;
import io.engramdb.node.region.journal.Spiller;
import io.engramdb.node.region.link.Links;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.shard.Workers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one {@link HistoryPass} after another on a primary while keys wait for one, and keeps the
 * log that they may need. It stores nothing: a new primary finds the work in the journals. Shard
 * thread only.
 */
public final class HistoryPasses {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryPasses.class);

  private static final long TICK_MS = 100;
  private static final int MAX_SORT_BYTES = 32 << 20;

  /** Retention asks once a second, and must not follow a change that may still be lost. */
  private static final int RETAINED_ANSWERS = 5;

  private final ServerFeature.Host host;
  private final FeatureShard shard;
  private final Links links;
  private final BackgroundMemory memory;
  private final PassSchedule schedule = new PassSchedule();
  private final ArrayDeque<Long> neededTimes = new ArrayDeque<>();

  private boolean ticking;
  private long passes;
  private long failures;
  private long foldedOperations;

  private volatile boolean stopped;
  private volatile @Nullable Thread worker;

  public HistoryPasses(ServerFeature.Host host, Links links) {
    this.host = host;
    this.links = links;
    shard = host.shard();
    memory = new BackgroundMemory(shard);
    links.holdLogs(this::neededFromMs);
    links.addMetrics(this::report);
    host.onStop(this::stop);
  }

  /** Call it when the shard's group changes. The timer ends by itself outside a group. */
  public void wake() {
    if (!ticking) {
      ticking = true;
      host.scheduler().execute(this::tick);
    }
  }

  private Spiller spiller() {
    return RegionJournal.of(shard).spiller();
  }

  private void tick() {
    // A shard that has left its group still merges what it had received.
    ticking = !stopped && (RegionJournal.of(shard).isOn() || spiller().spilledKeys() > 0);
    if (ticking) {
      host.scheduler().schedule(this::tick, TICK_MS);
      startIfDue();
    }
  }

  private void startIfDue() {
    Spiller spiller = spiller();
    schedule.observe(shard.time().steadyMs(), spiller.waitingKeys(), spiller.deferredOperations());

    RegionJournal journal = RegionJournal.of(shard);
    // The count falls as keys are overwritten, and must not rise with the next keys that wait.
    journal.noteLostKeys(journal.lostKeys());
    int sortBytes = shard.memory().budget().queueLimitBytes(MAX_SORT_BYTES);
    if (worker == null
        && shard.state() == ShardState.LEADING
        && schedule.isDue(shard.time().steadyMs())
        // The other half is for a page of the log and the buffers of files.
        && memory.tryHold(2L * sortBytes)) {
      Reread reread = spiller.reread(schedule.begin(shard.time().steadyMs()));
      HistoryPass pass = new HistoryPass(host, links.log(), reread, sortBytes);
      worker = Workers.SYSTEM.start("region-history", () -> run(pass, reread));
      if (stopped) {
        stop();
      }
    }
  }

  /** On the worker. */
  private void run(HistoryPass pass, Reread reread) {
    try {
      pass.run();
      finish(reread, null);
    } catch (IOException | InterruptedException | RuntimeException e) {
      finish(reread, e);
    }
  }

  private void finish(Reread reread, @Nullable Exception failure) {
    if (!stopped) {
      host.scheduler().execute(() -> ended(reread, failure));
    }
  }

  private void ended(Reread reread, @Nullable Exception failure) {
    worker = null;
    memory.release();
    foldedOperations += reread.foldedOperations();
    if (failure == null) {
      passes += reread.isEmpty() ? 0 : 1;
      noteLostKeys(reread.omittedKeys());
      schedule.ended(shard.time().steadyMs(), reread.foldedOperations() > 0);
    } else if (failure instanceof CommandError error && error.code().equals(LogReader.EXPIRED)) {
      failures++;
      schedule.logIsGone(shard.time().logTime(), reread.fromMs());
    } else if (!(failure instanceof CancellationException)) {
      failures++;
      LOG.warn("Cannot merge late operations of other regions now: {}", failure.toString());
      schedule.failed(shard.time().steadyMs());
    }
    if (!stopped) {
      startIfDue();
    }
  }

  private void noteLostKeys(long count) {
    RegionJournal journal = RegionJournal.of(shard);
    if (count > journal.lostKeys()) {
      LOG.error(
          "{} keys lack writes of other regions, because the log that is needed to merge them is"
              + " gone. Overwrite these keys, or remove this region and add it again",
          count);
    }
    journal.noteLostKeys(count);
  }

  private long neededFromMs() {
    neededTimes.addLast(spiller().neededFromMs());
    if (neededTimes.size() > RETAINED_ANSWERS) {
      neededTimes.removeFirst();
    }
    return Collections.min(neededTimes);
  }

  private void report(MetricSource.Sink sink) {
    Spiller spiller = spiller();
    sink.gauge(
        "history_spilled_keys",
        "Keys whose unstable operations have left memory",
        (double) spiller.spilledKeys());
    sink.gauge(
        "history_waiting_keys",
        "Keys whose late operations are merged once the log has been read again",
        (double) spiller.waitingKeys());
    sink.gauge(
        "history_lost_keys",
        "Waiting keys whose log is gone",
        (double) RegionJournal.of(shard).lostKeys());
    sink.counter("history_passes", "Completed passes over the log", passes);
    sink.counter("history_failures", "Passes that could not read or sort the log", failures);
    sink.counter("history_operations", "Operations that passes have merged", foldedOperations);
  }

  private void stop() {
    stopped = true;
    Thread running = worker;
    if (running != null) {
      running.interrupt();
    }
  }
}
