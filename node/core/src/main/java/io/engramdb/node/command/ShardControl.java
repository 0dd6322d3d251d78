package io.engramdb.node.command;

import io.engramdb.node.base.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Port: what an administrator's command may ask of the shard and its process. Implemented by the
 * wiring. Shard thread only; nothing here blocks.
 */
public interface ShardControl {

  /**
   * How many other voters are known to have this record on disk; 0 if the record was lost with its
   * epoch. For WAITAOF.
   */
  int copiesElsewhere(long epoch, long sequence);

  /** As {@link #copiesElsewhere}, but a data replica counts only once its reads see the record. */
  default int appliedElsewhere(long epoch, long sequence) {
    return copiesElsewhere(epoch, sequence);
  }

  /** How long this turn of the shard's thread has been going on. */
  default long turnNanos() {
    return 0;
  }

  /** How many servers outside of this shard have acknowledged this record. For WAIT. */
  default int foreignCopies(long epoch, long sequence) {
    return 0;
  }

  /** Whether this record is on this node's own disk. For WAITAOF. */
  boolean onOwnDisk(long epoch, long sequence);

  /**
   * Begins a planned hand-over and returns; {@link ShardStatus#failover} shows its progress. Only
   * on the primary and while none is running.
   *
   * @param target the voter to hand over to, null for the one that is furthest
   * @param timeoutMs give up after that time and stay primary; 0: no limit
   * @param force hand over at the time-out even if the target is behind (no committed write is lost
   *     by it, because a voter that lacks one is not elected)
   */
  void startFailover(@Nullable ShardMember target, long timeoutMs, boolean force);

  /**
   * Gives up a hand-over.
   *
   * @return false if none is running
   */
  boolean abortFailover();

  /**
   * How a process stops.
   *
   * @param save make a snapshot first, also in the store if there is one
   * @param now do not wait for others: skip the hand-over
   * @param force stop even if something can't be ended in order
   * @param needsSuccessor go on instead if the hand-over fails
   */
  record ShutdownMode(boolean save, boolean now, boolean force, boolean needsSuccessor) {}

  /** Begins to stop this process and returns. A primary hands over first. */
  void startShutdown(ShutdownMode mode);

  /**
   * Takes a shutdown back.
   *
   * @return false if none is running, or if it has gone too far
   */
  boolean abortShutdown();

  /**
   * Begins a snapshot and returns; {@link ShardStatus#snapshots} shows its progress.
   *
   * @return null, or why none can be made just now
   */
  default @Nullable String startSnapshot() {
    return "this node keeps no snapshots";
  }

  /** As {@link #startSnapshot}, but one that runs is followed by another. */
  default @Nullable String startNextSnapshot() {
    return startSnapshot();
  }

  /** What {@link #cancelSnapshot} has found. */
  enum Cancelled {
    NOTHING,
    RUNNING,
    SCHEDULED
  }

  /** Ends the snapshot that runs, or else the one that is scheduled. It counts as failed. */
  default Cancelled cancelSnapshot() {
    return Cancelled.NOTHING;
  }

  /**
   * Makes this client a replica of another make: it is sent a snapshot, then every change.
   *
   * @return null, or why it can't be
   */
  default @Nullable String replicateTo(ClientState client) {
    return "this node keeps no snapshots";
  }

  /** Whether keys expire in the background, and not only when somebody meets them. */
  default void expireInBackground(boolean on) {}

  /** Stops, or lets go on, what the shard does in the background: expiry and resizing. */
  default void pauseBackground(boolean paused) {}

  /** Reports a deliberate sleep, after which waiting requests run in their order of arrival. */
  default void slept(long nanos) {}

  /** Lets scripts call what scripts must not call. */
  default void allowAllInScripts(boolean on) {}

  /** What became of {@link #reload}. */
  enum Reload {
    DONE,
    /** Records are on their way, or a snapshot runs. */
    NOT_YET,
    /** What is on disk can't be read; memory is as it was. */
    FAILED
  }

  /**
   * Makes the memory of a primary anew from its newest snapshot and the log behind it, while
   * everything stands still.
   */
  default Reload reload() {
    return Reload.FAILED;
  }

  /**
   * Completes with true once what this primary has read so far may leave by another way than a
   * reply, and with false if it stops taking commands before that.
   */
  default CompletableFuture<Boolean> confirmRead() {
    return CompletableFuture.completedFuture(true);
  }

  /** Moves slots between this shard and others. */
  default SlotMoves slotMoves() {
    return SlotMoves.NONE;
  }

  /** Requests that may change these keys wait until {@link #releaseKeys}. */
  default void holdKeys(int database, List<Bytes> keys) {}

  /** The end of {@link #holdKeys}. */
  default void releaseKeys(int database, List<Bytes> keys) {}

  /** Adds and removes members and shards. */
  default MembershipPort membership() {
    throw CommandError.err("this node has no replicated log");
  }

  /** Archives every write acknowledged so far. Only on the primary; any thread completes it. */
  default CompletableFuture<Void> archiveLog() {
    return CompletableFuture.failedFuture(new IllegalStateException("archiving is off"));
  }

  /** Opens the admin port unless it is open; any thread completes the future. */
  default CompletableFuture<AdminAddress> openAdminPort() {
    return CompletableFuture.failedFuture(new IllegalStateException("this node has no admin API"));
  }

  /** Whether a shutdown is running. */
  boolean shuttingDown();
}
