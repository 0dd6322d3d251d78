package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SpoolSpace;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.LockedCall;
import io.engramdb.node.command.RequestState;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.command.TransactionState.Queued;
import io.engramdb.node.command.TransactionState.WatchedKey;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.UndoLog;
import io.engramdb.node.engine.UndoSpool;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a script that calls for a key which it cannot use here and now, and undoes its request: the
 * script, or its whole transaction. The request then runs again, across shards or after a wait. If
 * its undo log does not fit in memory, it runs again with one on disk. Shard thread only.
 */
@NullMarked
final class ScriptUndo implements UndoLog.Owner {
  /** How a stopped request runs again. */
  private enum Repetition {
    NONE,
    AFTER_WAIT,
    ACROSS_SHARDS,
    ON_DISK
  }

  private static final Logger LOG = LoggerFactory.getLogger(ScriptUndo.class);

  @SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
  private static final CommandError NO_UNDO =
      new CommandError(
          "OOM", "the script needs another shard, but neither memory nor disk holds its undo log");

  /** After so many waits, a request that may leave the shard takes locks of its own. */
  private static final int MAX_WAITS = 3;

  /** The budget is read once per this much growth of the log. */
  private static final int CHECK_BYTES = 256 << 10;

  private final Keyspaces keyspaces;
  private final AccessTracker tracker;
  private final AtomicBatch batch;
  private final WatchedKeys watched;
  private final CommandMemory memory;
  private final ShardLimits limits;

  /** A log of this size is not charged to the budget, and stays in memory. */
  private final long allowanceBytes;

  private @Nullable SpoolSpace space;
  private @Nullable UndoLog log;
  private Runnable dropMessages = () -> {};
  private Runnable reopenTransaction = () -> {};
  private long uncheckedBytes;
  private boolean mayWait;
  private boolean mayLeave;
  private Repetition repetition = Repetition.NONE;

  /** Whether the request that was undone last is running again, or is about to. */
  private boolean onDisk;

  /** The call for which the stopped request will wait. */
  private @Nullable LockedCall lockedCall;

  ScriptUndo(
      Keyspaces keyspaces,
      AccessTracker tracker,
      AtomicBatch batch,
      WatchedKeys watched,
      CommandMemory memory,
      ShardLimits limits) {
    this.keyspaces = keyspaces;
    this.tracker = tracker;
    this.batch = batch;
    this.watched = watched;
    this.memory = memory;
    this.limits = limits;
    allowanceBytes = memory.budget().overdraftBytes();
    memory.budget().track(MemoryBudget.Use.TEMPORARY, this::chargedBytes);
  }

  void spoolIn(@Nullable SpoolSpace newSpace) {
    space = newSpace;
  }

  private long chargedBytes() {
    UndoLog open = log;
    return open == null ? 0 : Math.max(0, open.heapBytes() - allowanceBytes);
  }

  /** Precedes a client's script, or the queued commands of a transaction that has one. */
  void begin(ClientState client) {
    if (!client.request.scriptMayLeave && limits.locks == null) {
      return;
    }
    try {
      log = new UndoLog(keyspaces, onDisk ? openSpool() : null, this);
    } catch (IOException e) {
      warnOfLoss(e);
      return;
    }
    memory.onShortage(this::stopIfLarge);
    tracker.tentativeBegins(this::keep);
    dropMessages = batch.messageSavepoint();
    mayWait = !client.transaction.open || client.transaction.isRepeatable();
    mayLeave = client.request.scriptMayLeave;
    if (client.transaction.open) {
      saveTransaction(client.transaction);
    }
  }

  private UndoSpool openSpool() throws IOException {
    if (space == null) {
      throw new IOException("the shard has no disk");
    }
    return new UndoSpool(keyspaces, space);
  }

  private void saveTransaction(TransactionState transaction) {
    List<Queued> queue = transaction.queue();
    List<WatchedKey> keys = List.copyOf(transaction.watched());
    boolean spansSlots = transaction.spansSlots;
    reopenTransaction =
        () -> {
          transaction.open = true;
          transaction.spansSlots = spansSlots;
          queue.forEach(queued -> transaction.enqueue(queued.spec(), queued.args()));
          keys.forEach(key -> watched.watch(transaction, key));
        };
  }

  @Override
  public void grown(long bytes) {
    uncheckedBytes += bytes;
    if (uncheckedBytes > CHECK_BYTES) {
      uncheckedBytes = 0;
      if (memory.budget().availableBytes() < 0) {
        stopIfLarge();
      }
    }
  }

  /** Frees a log that memory cannot hold. Returns whether the request is stopped. */
  private boolean stopIfLarge() {
    if (log == null || log.isSpooled() || chargedBytes() == 0 || isStopped()) {
      return isStopped();
    }
    if (mayWait || mayLeave) {
      // Only a request that changes nothing but keys can run twice in place.
      repetition = mayWait ? Repetition.ON_DISK : Repetition.ACROSS_SHARDS;
      batch.abort(CommandError.DOES_NOT_FIT);
    } else {
      // It has waited until no key was prepared, so nothing can stop it.
      keep();
    }
    return isStopped();
  }

  /** Most scripts never need their log, so its loss must not make one fail. */
  @Override
  public void spoolFailed(IOException cause) {
    warnOfLoss(cause);
    keep();
  }

  private static void warnOfLoss(IOException cause) {
    LOG.warn("A large script continues without its undo log: {}", cause.toString());
  }

  /** Stops the request for good or for a wait, if the call meets a lock. */
  boolean stopsAtLock(CommandSpec spec, Args args, ClientState client) {
    KeyLocks locks = limits.locks;
    if (locks == null || !locks.stopsScript(spec, args, client, mayWait)) {
      return false;
    }
    int waits = client.request.lockedCall == null ? 1 : client.request.lockedCall.waits() + 1;
    if (mayWait && (waits <= MAX_WAITS || !client.request.scriptMayLeave)) {
      lockedCall = new LockedCall(spec, args.detached(), client.database, waits);
    }
    if (mayWait) {
      repetition = lockedCall == null ? Repetition.ACROSS_SHARDS : Repetition.AFTER_WAIT;
    }
    batch.abort(KeyLocks.LOCKED);
    return true;
  }

  /** Stops the request, which needs another shard. */
  void leaveShard() {
    if (log != null) {
      repetition = Repetition.ACROSS_SHARDS;
    }
    batch.abort(isStopped() ? CommandError.CLUSTER_DOWN : NO_UNDO);
  }

  /** Whether the running request is going to be undone. */
  @Override
  public boolean isStopped() {
    return repetition != Repetition.NONE;
  }

  /** Whether the request that {@link #end} has just undone must run again at once. */
  boolean repeatsOnDisk() {
    return onDisk;
  }

  /**
   * Follows the handler of every request. If that was stopped, ends its batch, and sets {@link
   * RequestState#lockedCall}, {@link RequestState#spansShards} or {@link #repeatsOnDisk}.
   *
   * @return whether the request was undone
   */
  boolean end(ClientState client) {
    onDisk = false;
    if (log == null) {
      return false;
    }
    if (!isStopped()) {
      keep();
      return false;
    }
    try {
      log.undo();
    } catch (ColdReadException | IOException e) {
      LOG.warn("Cannot undo a script: {}", e.toString());
      // The batch stays aborted, so the shard rebuilds its memory.
      close(false);
      return false;
    }
    batch.endUndone();
    tracker.effectsDropped(log.keys());
    dropMessages.run();
    reopenTransaction.run();
    onDisk = repetition == Repetition.ON_DISK;
    if (!onDisk) {
      client.request.lockedCall = lockedCall;
      client.request.spansShards = repetition == Repetition.ACROSS_SHARDS;
    }
    close(true);
    return true;
  }

  private void keep() {
    Objects.requireNonNull(log).keep();
    close(false);
  }

  private void close(boolean undone) {
    log = null;
    lockedCall = null;
    mayWait = false;
    repetition = Repetition.NONE;
    reopenTransaction = () -> {};
    memory.onShortage(null);
    tracker.tentativeEnds(undone);
  }
}
