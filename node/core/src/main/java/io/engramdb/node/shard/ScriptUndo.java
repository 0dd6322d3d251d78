package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.LockedCall;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.command.TransactionState.Queued;
import io.engramdb.node.command.TransactionState.WatchedKey;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.UndoLog;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Stops a script that calls for a key which it cannot use here and now, and undoes its request: the
 * script, or its whole transaction. The request then runs again, across shards or after a wait.
 * Shard thread only.
 */
@NullMarked
final class ScriptUndo {
  @SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
  private static final CommandError NO_UNDO =
      new CommandError(
          "OOM", "the script needs another shard, but its undo log has exceeded the free memory");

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

  /** A log of this size is neither charged to the budget nor given up. */
  private final long allowanceBytes;

  private @Nullable UndoLog log;
  private Runnable dropMessages = () -> {};
  private Runnable reopenTransaction = () -> {};
  private long uncheckedBytes;
  private boolean mayWait;
  private boolean stopped;

  /** The call for which the stopped request will wait; null if it will run across shards. */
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

  private long chargedBytes() {
    UndoLog open = log;
    return open == null ? 0 : Math.max(0, open.heapBytes() - allowanceBytes);
  }

  /** Precedes a client's script, or the queued commands of a transaction that has one. */
  void begin(ClientState client) {
    if (!client.scriptMayLeave && limits.locks == null) {
      return;
    }
    log = new UndoLog(keyspaces, this::grown);
    memory.onShortage(this::giveUpIfLarge);
    tracker.tentativeBegins(this::keep);
    dropMessages = batch.messageSavepoint();
    mayWait = !client.transaction.open || client.transaction.isRepeatable();
    if (client.transaction.open) {
      saveTransaction(client.transaction);
    }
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

  private void grown(long bytes) {
    uncheckedBytes += bytes;
    if (uncheckedBytes > CHECK_BYTES) {
      uncheckedBytes = 0;
      if (memory.budget().availableBytes() < 0) {
        giveUpIfLarge();
      }
    }
  }

  /** Most scripts never need their log, so it must not make one fail. */
  private void giveUpIfLarge() {
    if (chargedBytes() > 0 && !stopped) {
      keep();
    }
  }

  /** Stops the request for good or for a wait, if the call meets a lock. */
  boolean stopsAtLock(CommandSpec spec, Args args, ClientState client) {
    KeyLocks locks = limits.locks;
    if (locks == null || !locks.stopsScript(spec, args, client, mayWait)) {
      return false;
    }
    int waits = client.lockedCall == null ? 1 : client.lockedCall.waits() + 1;
    if (mayWait && (waits <= MAX_WAITS || !client.scriptMayLeave)) {
      lockedCall = new LockedCall(spec, args.detached(), client.database, waits);
    }
    stopped = mayWait;
    batch.abort(KeyLocks.LOCKED);
    return true;
  }

  /** Stops the request, which needs another shard. */
  void leaveShard() {
    stopped = log != null;
    batch.abort(stopped ? CommandError.CLUSTER_DOWN : NO_UNDO);
  }

  /** Whether the running request is going to be undone. */
  boolean isStopped() {
    return stopped;
  }

  /**
   * Follows the handler of every request. If that was stopped, ends its batch, and sets either
   * {@link ClientState#lockedCall} or {@link ClientState#spansShards}.
   *
   * @return whether the request was undone
   */
  boolean end(ClientState client) {
    if (log == null) {
      return false;
    }
    if (!stopped) {
      keep();
      return false;
    }
    try {
      log.undo();
    } catch (ColdReadException e) {
      // The batch stays aborted, so the shard rebuilds its memory.
      close(false);
      return false;
    }
    batch.endUndone();
    tracker.effectsDropped(log.keys());
    dropMessages.run();
    reopenTransaction.run();
    client.lockedCall = lockedCall;
    client.spansShards = lockedCall == null;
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
    stopped = false;
    reopenTransaction = () -> {};
    memory.onShortage(null);
    tracker.tentativeEnds(undone);
  }
}
