package io.engramdb.node.shard;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.StateChange;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a feature may use of its shard. {@link Shard} documents the methods of the same names. This
 * is a wrapper and no supertype of the shard, so the compiler rejects a cast. Shard thread only.
 */
@NullMarked
public final class FeatureShard {
  private final Shard shard;
  private final Keyspaces keyspaces;
  private final ShardTime time;

  FeatureShard(Shard shard) {
    this.shard = shard;
    keyspaces = shard.keyspaces();
    time = shard.time();
  }

  // --- data and memory

  public Keyspaces keyspaces() {
    return keyspaces;
  }

  public CommandTable commandTable() {
    return shard.commandTable();
  }

  /** Null until the shard has started, and on a node that belongs to no cluster. */
  public @Nullable CatalogPort catalog() {
    return shard.services().catalog();
  }

  public boolean hasFlashTier() {
    return shard.tier() != null;
  }

  public CommandMemory memory() {
    return shard.memory();
  }

  public long dataLimitBytes() {
    return shard.dataLimitBytes();
  }

  public void evictSoon() {
    shard.evictSoon();
  }

  // --- time and role

  public long nowMs() {
    return shard.nowMs();
  }

  public ShardTime time() {
    return time;
  }

  /** Reads the clock unless this turn has done so. Between turns, the time stands still. */
  public void updateTime() {
    shard.beginTurn();
  }

  public ShardState state() {
    return shard.state();
  }

  public long epoch() {
    return shard.epoch();
  }

  public RecordPosition position() {
    return shard.position();
  }

  public boolean isCommitted(RecordPosition record) {
    return shard.isCommitted(record);
  }

  public long committedBatchIndex() {
    return shard.committedBatchIndex();
  }

  // --- reads

  public ReadConfirmer reads() {
    return shard.reads();
  }

  /** Whether a client's request is running. */
  public boolean isExecuting() {
    return shard.executor().isExecuting();
  }

  public long expireForRead() {
    return shard.expireForRead();
  }

  public void expireKeys(int database, List<Bytes> keys) {
    shard.expireKeys(database, keys);
  }

  // --- subscriptions

  public KeyChanges changes() {
    return shard.changes();
  }

  public void recordOperations(@Nullable WriteRecorder recorder) {
    shard.recordOperations(recorder);
  }

  /** Reports the cost of commands from now on; null ends that. */
  public void meter(@Nullable CommandMeter meter) {
    shard.executor().meter(meter);
  }

  public Admission admission() {
    return shard.admission();
  }

  public IndexRebuilds indexRebuilds() {
    return shard.indexRebuilds();
  }

  public void addThrottle(HeldKeys.Throttle throttle) {
    shard.heldKeys().addThrottle(throttle);
  }

  /** Also resumes the clients that the throttle has held back. */
  public void removeThrottle(HeldKeys.Throttle throttle) {
    shard.heldKeys().removeThrottle(throttle);
    shard.resumeHeldSoon();
  }

  // --- conditions for writes

  public boolean hasBudget() {
    return shard.hasBudget();
  }

  public boolean hasRoomForInternalWrites() {
    return shard.hasRoomForInternalWrites();
  }

  public boolean isLogDiskLow() {
    return shard.limits().logDiskLow;
  }

  /** Whether CLIENT PAUSE is in effect. */
  public boolean isPaused() {
    return shard.limits().dataStill;
  }

  /** Whether the shard replicates another server and refuses its own clients' writes. */
  public boolean isReadOnly() {
    return keyspaces.source().exists() && shard.limits().readOnlyReplica;
  }

  /** Whether a transaction across shards holds a key of the command. */
  public boolean isLocked(CommandSpec spec, Args args, int database) {
    return shard.heldKeys().isLocked(spec, args, database);
  }

  // --- writes

  public <T extends @Nullable Object> T callInTurn(Supplier<T> work) {
    return shard.callInTurn(work);
  }

  public void runInTurn(Runnable work) {
    shard.runInTurn(work);
  }

  /** Within a turn, as {@link ReplicatedCommands#runFor}. */
  public @Nullable CommandError runFor(Provenance provenance, List<EffectReader.Effect> commands) {
    return shard.replicated().runFor(provenance, commands, shard.nowMs());
  }

  /** Within a turn, as {@link ReplicatedCommands#changeStates}. */
  public void changeStates(List<StateChange> changes) {
    shard.replicated().changeStates(changes);
  }

  public void serveBlocked() {
    shard.serveBlocked();
  }

  public InternalWrites newWrites() {
    return new InternalWrites(shard);
  }
}
