package io.engramdb.node.checkpoint;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes {@link SlotExport}s on a primary. An export follows the rules of a snapshot: it begins
 * when no effect is unsent, and is readable only once its index is committed in the same epoch.
 *
 * <p>A keyspace supports one walk at a time, so exports take turns with each other and with
 * snapshots. The limit on replica feeds bounds the queue. Shard thread only.
 */
public final class SlotExporter {
  private static final Logger LOG = LoggerFactory.getLogger(SlotExporter.class);
  private static final long POLL_MS = 2;

  /** What an export shares with the shard's snapshots. */
  interface Snapshots {
    /** Whether a snapshot is running or about to begin. */
    boolean isBusy();

    /** Begins a walk at the current position; null if memory has none. */
    @Nullable SnapshotRun begin(SlotSet slots);

    /** The newest committed index that the log has delivered. */
    long deliveredIndex();
  }

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final Executor writer;
  private final Snapshots snapshots;
  private final RetentionPins pins;

  /** The first is the one being written. */
  private final ArrayDeque<SlotExport> pending = new ArrayDeque<>();

  /** Exports whose importers may still follow the log. */
  private final List<SlotExport> followed = new ArrayList<>();

  private @Nullable SnapshotRun run;
  private long epoch;
  private boolean walked;

  SlotExporter(
      Shard shard,
      ShardScheduler scheduler,
      Executor writer,
      RetentionPins pins,
      Snapshots snapshots) {
    this.pins = pins;
    this.shard = shard;
    this.scheduler = scheduler;
    this.writer = writer;
    this.snapshots = snapshots;
    SnapshotRun.track(shard.memory().budget(), () -> run);
  }

  public SlotExport request(SlotSet slots) {
    SlotExport export = new SlotExport(slots);
    pins.add(export.pin());
    followed.removeIf(SlotExport::isClosed);
    followed.add(export);
    pending.add(export);
    if (pending.size() == 1) {
      scheduler.execute(this::advance);
    }
    return export;
  }

  /** Whether another shard is copying slots, or following their changes. */
  public boolean isFollowed() {
    followed.removeIf(SlotExport::isClosed);
    return !followed.isEmpty();
  }

  /** Whether snapshots must wait. */
  boolean isBusy() {
    return !pending.isEmpty();
  }

  private void advance() {
    SlotExport export = pending.element();
    SnapshotRun running = run;
    String obstacle = obstacle(export);
    if (running == null) {
      if (obstacle != null) {
        export.fail(obstacle);
        finish();
        return;
      }
      if (!snapshots.isBusy()) {
        shard.beginTurn();
        shard.whenSent(() -> begin(export));
      }
    } else {
      if (obstacle != null) {
        running.abandon(obstacle);
      }
      if (walked && (running.broken() != null || isCommitted(running))) {
        end(export, running);
        return;
      }
    }
    scheduler.schedule(this::advance, POLL_MS);
  }

  private @Nullable String obstacle(SlotExport export) {
    if (shard.state() != ShardState.LEADING || (run != null && epoch != shard.pipeline().epoch())) {
      return "this node is not the primary";
    }
    return export.isClosed() ? "the importer has disconnected" : null;
  }

  private boolean isCommitted(SnapshotRun running) {
    return snapshots.deliveredIndex() >= running.head.index();
  }

  private void begin(SlotExport export) {
    if (!export.equals(pending.peek()) || obstacle(export) != null) {
      return;
    }
    SnapshotRun begun = snapshots.begin(export.slots());
    if (begun != null) {
      run = begun;
      epoch = shard.pipeline().epoch();
      walked = false;
      export.pin().moveTo(begun.head.index());
      scheduler.execute(() -> begun.walk(scheduler, () -> walked = true));
    }
  }

  private void end(SlotExport export, SnapshotRun complete) {
    complete.prepareEnd();
    String broken = complete.broken();
    if (broken != null) {
      export.fail(broken);
      writer.execute(complete::discard);
      finish();
      return;
    }
    complete.end();
    writer.execute(() -> write(export, complete));
  }

  /** Runs on the snapshot thread. */
  private void write(SlotExport export, SnapshotRun complete) {
    try {
      // With a data key, the file is encrypted like a snapshot and its channel decrypts it.
      export.complete(complete.export());
      LOG.info("Exported slots {}: {} bytes", export.slots(), complete.sizeBytes());
    } catch (IOException | CancellationException e) {
      export.fail(String.valueOf(e.getMessage()));
      complete.discard();
    } finally {
      scheduler.execute(this::finish);
    }
  }

  private void finish() {
    if (run != null) {
      run.release();
      run = null;
    }
    pending.remove();
    if (!pending.isEmpty()) {
      scheduler.execute(this::advance);
    }
  }
}
