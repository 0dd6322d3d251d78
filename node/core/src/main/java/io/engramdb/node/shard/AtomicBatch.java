package io.engramdb.node.shard;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.Keyspaces;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command, transaction or script that is executing, and the means to abort it half way.
 *
 * <p>An aborted batch logs none of its writes and sends none of their messages. Unless {@link
 * ScriptUndo} ends a batch that has changed memory, the shard enters {@link
 * ShardState#ROLLING_BACK} and rebuilds its data from disk. That takes as long as a restart: abort
 * only as a last resort. Batches that executed earlier commit and are answered as usual. Shard
 * thread only.
 */
final class AtomicBatch {

  /** The parts of the shard that an abort affects, besides the pipeline. */
  interface Host {
    MessageOutlet outlet();

    /** Memory holds changes that will never be logged. */
    void rollBack();
  }

  private static final Logger LOG = LoggerFactory.getLogger(AtomicBatch.class);

  private final CommitPipeline pipeline;
  private final Keyspaces keyspaces;
  private final Host host;

  private int effectsAtStart;
  private int bytesAtStart;
  private int commitActionsAtStart;
  private long changesAtStart;
  private long messagesAtStart;
  private boolean onlyReads;
  private @Nullable CommandError abortReason;

  AtomicBatch(CommitPipeline pipeline, Keyspaces keyspaces, Host host) {
    this.pipeline = pipeline;
    this.keyspaces = keyspaces;
    this.host = host;
  }

  /** Marks the point to which an abort returns. */
  void begin() {
    effectsAtStart = pipeline.recorder().effectCount();
    bytesAtStart = pipeline.recorder().sizeBytes();
    commitActionsAtStart = pipeline.commitActionCount();
    changesAtStart = keyspaces.changeCount();
    messagesAtStart = host.outlet().mark();
    onlyReads = true;
  }

  /** Called before the handler of each command, at any depth. */
  void includes(CommandSpec spec) {
    onlyReads &= spec.onlyReads() || spec.isExec() || spec.runsScript();
  }

  /** The batch may log effects that are invalid without the rest of it. */
  void includesWrite() {
    onlyReads = false;
  }

  /**
   * Requests the abort, at any depth and even in the middle of an effect. The caller then returns
   * normally; the executor skips the rest of a transaction and replaces the whole reply with the
   * first reason given.
   */
  void abort(CommandError reason) {
    if (abortReason == null) {
      abortReason = reason;
    }
  }

  /** Whether the batch has changed data, apart from removing what has expired. */
  boolean hasChanged() {
    return keyspaces.changeCount() != changesAtStart;
  }

  /** Removes from the open record what earlier batches have recorded, and returns it. */
  RecordBuffer takeEarlierEffects() {
    return pipeline.recorder().takeFront(bytesAtStart, effectsAtStart);
  }

  /** See {@link MessageOutlet#savepoint}. */
  Runnable messageSavepoint() {
    return host.outlet().savepoint();
  }

  /** Replaces {@link #end} for an aborted batch whose changes {@link ScriptUndo} has undone. */
  void endUndone() {
    abortReason = null;
    dropEffects();
  }

  private void dropEffects() {
    pipeline.recorder().truncate(bytesAtStart, effectsAtStart);
    pipeline.truncateCommitActions(commitActionsAtStart);
  }

  boolean isAborted() {
    return abortReason != null;
  }

  /**
   * Carries out a requested abort, once the outermost handler has returned.
   *
   * @return its reason, or null if the batch stands
   */
  @Nullable CommandError end() {
    CommandError reason = abortReason;
    if (reason == null) {
      return null;
    }
    abortReason = null;
    if (onlyReads && !hasChanged()) {
      // Its effects and messages are those of lazy expiry, which is valid without the batch.
      return reason;
    }
    boolean changed = hasChanged() || pipeline.recorder().sizeBytes() != bytesAtStart;
    dropEffects();
    host.outlet().discardSince(messagesAtStart);
    if (changed) {
      LOG.warn("rolling back an aborted batch: {}", reason.getMessage());
      host.rollBack();
    }
    return reason;
  }
}
