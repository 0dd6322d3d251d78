package io.engramdb.node.shard;

import io.engramdb.node.shard.EffectLog.Kind;
import java.util.function.Supplier;

/** Renews a primary's {@link Lease} while reads need it, and releases it. Shard thread only. */
public final class LeaseKeeper {

  private static final byte[] NO_BYTES = new byte[0];

  /**
   * When something was read.
   *
   * @param newest the newest record that it may show
   * @param next the first record that was submitted later
   */
  record ReadPoint(long newest, long next) {}

  private final Lease lease;
  private final CommitPipeline pipeline;
  private final LossWindow lossWindow;
  private final ClientScheduler clients;
  private final ShardScheduler scheduler;
  private final Supplier<ShardState> state;
  private boolean wanted;

  /** Number of the newest release record of this epoch; only later records renew the lease. */
  private long releaseSequence;

  LeaseKeeper(
      Lease lease,
      CommitPipeline pipeline,
      LossWindow lossWindow,
      ClientScheduler clients,
      ShardScheduler scheduler,
      Supplier<ShardState> state) {
    this.lease = lease;
    this.pipeline = pipeline;
    this.lossWindow = lossWindow;
    this.clients = clients;
    this.scheduler = scheduler;
    this.state = state;
  }

  /** A reply of this turn depends on the lease. */
  public void want() {
    wanted = true;
  }

  /**
   * Whether data read at that point may leave by another way than a reply. Call within a turn;
   * without a lease, this requests a renewal.
   */
  boolean mayTell(ReadPoint point) {
    boolean valid = lease.isValid(scheduler.nanoTime());
    wanted |= !valid;
    if (point.newest() == pipeline.openSequence()) {
      lossWindow.endDelay();
    }
    long committed = pipeline.committedSequence();
    return state.get() == ShardState.LEADING
        && (committed >= point.next() || (valid && committed >= point.newest()));
  }

  /**
   * Returns whether the reads of the turn may be answered. Call after all of them have executed.
   */
  boolean endTurn() {
    boolean valid = true;
    if (state.get().leads()) {
      // Reading the clock last means that a pause during the turn only delays replies.
      long nowNanos = scheduler.nanoTime();
      valid = lease.isValid(nowNanos);
      renewIfNeeded(valid, nowNanos);
    }
    wanted = false;
    return valid;
  }

  private void renewIfNeeded(boolean valid, long nowNanos) {
    if (!wanted || state.get() != ShardState.LEADING) {
      return;
    }
    // A reply without a lease waits for the open record, which is not sent unless it has effects.
    boolean nothingWillRenew = pipeline.isIdle() && lease.isRenewalDue(nowNanos);
    if (nothingWillRenew || (!valid && !pipeline.hasUnsent() && mayRenew())) {
      renew();
    }
  }

  /**
   * Sends a renewal if replies wait for a record without effects: reads without a lease, or reads
   * just before a failed leadership transfer.
   */
  void sendAwaited() {
    if (state.get() == ShardState.LEADING
        && !pipeline.hasUnsent()
        && pipeline.isOpenAwaited()
        && mayRenew()) {
      renew();
    }
  }

  /** Renewals are exempt from the budget for data, so they need a bound of their own. */
  private boolean mayRenew() {
    return pipeline.inFlightCount() < CommitPipeline.MAX_IN_FLIGHT_RECORDS;
  }

  private void renew() {
    pipeline.enqueueControl(Kind.LEASE_RENEWAL, NO_BYTES);
    pipeline.submit();
  }

  /** A record of this epoch is committed. */
  void committed(long sequence, long submittedNanos) {
    // After a release a successor may skip its wait, so earlier records prove nothing.
    if (state.get().leads() && sequence > releaseSequence) {
      lease.witness(submittedNanos);
    }
  }

  /** Sends the replies that lacked only a lease; their record may be queued after a huge batch. */
  void releaseLeaseless() {
    if (clients.anyAwaitsLease() && state.get().leads() && lease.isValid(scheduler.nanoTime())) {
      clients.leaseRegained();
    }
  }

  void beginEpoch() {
    lease.drop();
    releaseSequence = 0;
  }

  /** Ends the lease; the next record must be the release. */
  void release() {
    lease.drop();
    releaseSequence = pipeline.openSequence();
  }
}
