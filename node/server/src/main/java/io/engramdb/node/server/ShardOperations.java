package io.engramdb.node.server;

import io.engramdb.node.admin.AdminListener;
import io.engramdb.node.backup.StoreArchive;
import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.AdminAddress;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.MembershipPort;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.SlotMoves;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.durability.ReplicaProgress;
import io.engramdb.node.feed.ReplicaFeeds;
import io.engramdb.node.resharding.SlotMover;
import io.engramdb.node.shard.CommitPipeline;
import io.engramdb.node.shard.Shard;
import io.engramdb.txlog.api.LogStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What administrators' commands do to the shard and its process. Shard thread only. */
final class ShardOperations implements ShardControl {
  /** A hand-over without a time limit of its own, milliseconds. */
  private static final long DEFAULT_HAND_OVER_MS = 10_000;

  private final DurableShard durable;
  private final LogSampler sampler;
  private final ReplicaProgress progress;
  private final Stopper stopper;
  private final ReplicaFeeds replicas;
  private final MembershipPort membership;
  private final SlotMover slots;
  private final StoreArchive archive;
  private final AdminListener admin;

  /** Ends the process in order, on a thread of its own. */
  interface Stopper {
    /** Begins to stop. */
    void begin(ShutdownMode mode);

    /** Whether a stop runs. */
    boolean isRunning();

    /** Takes it back; false if it has gone too far or none runs. Shard thread only. */
    boolean abort();
  }

  ShardOperations(
      DurableShard durable,
      LogSampler sampler,
      ReplicaProgress progress,
      Stopper stopper,
      ReplicaFeeds replicas,
      MembershipPort membership,
      SlotMover slots,
      StoreArchive archive,
      AdminListener admin) {
    this.durable = durable;
    this.sampler = sampler;
    this.progress = progress;
    this.stopper = stopper;
    this.replicas = replicas;
    this.membership = membership;
    this.slots = slots;
    this.archive = archive;
    this.admin = admin;
  }

  @Override
  public SlotMoves slotMoves() {
    return slots;
  }

  @Override
  public int copiesElsewhere(long epoch, long sequence) {
    LogStatus sample = sampler.newest();
    long index = index(epoch, sequence);
    if (index < 0 || !sample.leading()) {
      return 0;
    }
    int copies = 0;
    int voters = 0;
    for (LogStatus.Peer peer : sample.peers()) {
      voters += peer.votes() ? 1 : 0;
      copies += peer.votes() && peer.matchIndex() >= index ? 1 : 0;
    }
    if (copies < voters) {
      sampler.refresh();
    }
    return copies;
  }

  @Override
  public int appliedElsewhere(long epoch, long sequence) {
    if (copiesElsewhere(epoch, sequence) == 0) {
      return 0;
    }
    long index = index(epoch, sequence);
    int copies = 0;
    for (LogStatus.Peer peer : sampler.newest().peers()) {
      if (peer.votes() && peer.matchIndex() >= index && progress.confirm(peer.name(), index)) {
        copies++;
      }
    }
    return copies;
  }

  @Override
  public int foreignCopies(long epoch, long sequence) {
    long index = index(epoch, sequence);
    return index < 0 ? 0 : replicas.copies(index);
  }

  @Override
  public @Nullable String startSnapshot() {
    return durable.startSnapshot();
  }

  @Override
  public @Nullable String startNextSnapshot() {
    return durable.startNextSnapshot();
  }

  @Override
  public Cancelled cancelSnapshot() {
    return durable.cancelSnapshot();
  }

  @Override
  public @Nullable String replicateTo(ClientState client) {
    return replicas.attach(client);
  }

  @Override
  public void expireInBackground(boolean on) {
    durable.shard().limits().backgroundExpiry = on;
  }

  @Override
  public void pauseBackground(boolean paused) {
    durable.shard().limits().backgroundPaused = paused;
  }

  @Override
  public void slept(long nanos) {
    durable.shard().turnLimiter().exempt(nanos);
  }

  @Override
  public void allowAllInScripts(boolean on) {
    durable.shard().limits().scriptsMayAll = on;
  }

  @Override
  public Reload reload() {
    return durable.reload();
  }

  @Override
  public boolean onOwnDisk(long epoch, long sequence) {
    long index = index(epoch, sequence);
    if (index < 0) {
      return false;
    }
    if (sampler.newest().flushedIndex() >= index) {
      return true;
    }
    sampler.refresh();
    return false;
  }

  /** Index of a record of ours; -1 if it was lost with its epoch or has none yet. */
  private long index(long epoch, long sequence) {
    CommitPipeline pipeline = durable.shard().pipeline();
    if (sequence == 0) {
      // Nothing was written: every voter has that.
      return 0;
    }
    return pipeline.epoch() == epoch ? pipeline.indexOf(sequence) : -1;
  }

  @Override
  public void startFailover(@Nullable ShardMember target, long timeoutMs, boolean force) {
    if (target != null && !force && durable.isIndexing(target.name())) {
      throw CommandError.err("FAILOVER target replica is still rebuilding its indexes.");
    }
    long limitMs = timeoutMs > 0 ? timeoutMs : DEFAULT_HAND_OVER_MS;
    durable.handOver(target == null ? null : target.name(), limitMs, handedOver -> {});
  }

  @Override
  public boolean abortFailover() {
    return durable.abortHandOver();
  }

  @Override
  public void startShutdown(ShutdownMode mode) {
    stopper.begin(mode);
  }

  @Override
  public boolean abortShutdown() {
    return stopper.abort();
  }

  @Override
  public long turnNanos() {
    return durable.shard().turnNanos();
  }

  @Override
  public CompletableFuture<Boolean> confirmRead() {
    return durable.shard().reads().confirm();
  }

  @Override
  public void holdKeys(int database, List<Bytes> keys) {
    durable.shard().heldKeys().hold(database, keys);
  }

  @Override
  public void releaseKeys(int database, List<Bytes> keys) {
    Shard shard = durable.shard();
    shard.heldKeys().release(database, keys);
    // Later: whoever releases may be in the middle of its reply.
    shard.resumeHeldSoon();
  }

  @Override
  public MembershipPort membership() {
    return membership;
  }

  @Override
  public boolean shuttingDown() {
    return stopper.isRunning();
  }

  @Override
  public CompletableFuture<Void> archiveLog() {
    return archive.flush();
  }

  @Override
  public CompletableFuture<AdminAddress> openAdminPort() {
    return admin.open();
  }
}
