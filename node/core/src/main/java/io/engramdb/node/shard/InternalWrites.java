package io.engramdb.node.shard;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.ExpiryMode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets a feature mix commands and effects of its own in atomic batches, on a primary and between
 * the commands of clients. Shard thread only.
 */
@NullMarked
public final class InternalWrites {
  private final Shard shard;
  private final CommitPipeline pipeline;
  private final AtomicBatch batch;

  /** Created on first use, when the shard has its commands. */
  private @Nullable OperationRunner runner;

  public InternalWrites(Shard shard) {
    this.shard = shard;
    pipeline = shard.pipeline();
    batch = new AtomicBatch(pipeline, shard.keyspaces(), shard.rollback());
  }

  public ShardScheduler scheduler() {
    return shard.scheduler();
  }

  public boolean isStopped() {
    return shard.isStopped();
  }

  /**
   * Whether a batch may change keys now: on a primary that is not paused, and whose log keeps up.
   */
  public boolean mayChangeData() {
    return shard.state() == ShardState.LEADING
        && shard.hasRoomForInternalWrites()
        && !shard.limits().dataStill;
  }

  /** The open record. During a client's command, effects join that command's batch. */
  public EffectRecorder effects() {
    return pipeline.recorder();
  }

  /**
   * Runs the work as one batch, and then serves the clients that it has unblocked.
   *
   * @return false if a value could not be read from flash. Nothing is logged then, and the shard
   *     rebuilds its memory if the work had changed it
   */
  public boolean batch(Provenance provenance, Runnable work) {
    Invariant.check(shard.state() == ShardState.LEADING, "a batch off the primary");
    shard.beginTurn();
    int effectsBefore = pipeline.recorder().effectCount();
    long reserved = shard.memory().reservedBytes();
    shard.keyspaces().beginCommand(shard.nowMs(), ExpiryMode.PRIMARY, false);
    batch.begin();
    batch.includesWrite();
    try {
      work.run();
    } catch (ColdReadException unreadable) {
      batch.abort(CommandError.FLASH_READ_FAILED);
    }
    shard.memory().releaseTo(reserved);
    shard.keyspaces().endCommand();
    if (batch.end() != null) {
      return false;
    }
    pipeline.label(pipeline.recorder().effectCount() - effectsBefore, provenance);
    pipeline.recorder().endRun(effectsBefore, true);
    shard.runEnded();
    pipeline.endRun();
    shard.serveBlocked();
    return true;
  }

  /** Within a batch, runs a command as an {@link OperationRunner} does, and logs its effects. */
  public @Nullable CommandError run(int database, Args command, long timeMs) {
    if (runner == null) {
      runner = OperationRunner.live(shard);
    }
    CommandError failure = runner.run(database, command, timeMs);
    shard.keyspaces().beginCommand(shard.nowMs(), ExpiryMode.PRIMARY, false);
    return failure;
  }

  /** Runs the task when the open record commits, and never if that is lost. */
  public void whenCommitted(Runnable task) {
    pipeline.whenCommitted(task);
  }

  /** From the next turn on, the shard's log time is later than this. */
  public void advanceClockPast(long logTime) {
    pipeline.advanceClockPast(logTime);
  }
}
