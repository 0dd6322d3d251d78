package io.engramdb.node.shard;

import io.engramdb.node.base.ChunkedBytes.PieceVisitor;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdRecord;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.value.Value;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Connects a serving shard to its flash tier: prefetching, memory, backpressure and background
 * spilling. Shard thread only.
 */
public final class ShardTier implements ColdTier.Host {

  static final long BACKPRESSURE_POLL_MS = 2;

  final Shard shard;
  final ShardScheduler scheduler;
  final ColdTier cold;
  final ValuePrefetcher prefetcher;
  final NeededValues needed;
  private boolean spilling;
  private boolean stopped;

  ShardTier(Shard shard, ShardScheduler scheduler, ColdTier cold) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.cold = cold;
    MemoryBudget budget = shard.memory().budget();
    prefetcher = new ValuePrefetcher(cold, scheduler, budget);
    needed = new NeededValues(shard.keyspaces(), cold, shard.blocked(), prefetcher.limitBytes());
    // Loaded values are no growth of the data, so they must not count against the data's ceiling.
    budget.track(MemoryBudget.Use.DATA, () -> -cold.loadedBytes());
    budget.track(MemoryBudget.Use.TEMPORARY, cold::loadedBytes);
    cold.serve(this);
  }

  @Override
  public @Nullable Value takePrefetched(ColdRecord record) {
    return prefetcher.take(record);
  }

  @Override
  public boolean takePrefetchedString(ColdRecord record, PieceVisitor visitor) {
    return prefetcher.takeString(record, visitor);
  }

  @Override
  public void requireMemory(ColdRecord record, boolean becomesResident) {
    CommandMemory memory = shard.memory();
    if (becomesResident && cold.isStalled()) {
      // If the command changes the value, it cannot be spilled again.
      memory.keep(record.heapBytes());
    }
    if (!prefetcher.isReady(record)) {
      memory.require(record.loadBytes());
    }
  }

  /** Replay is never refused, but with a full disk a replica lags rather than exhaust its heap. */
  public boolean stallsReplay() {
    return cold.isStalled()
        && shard.keyspaces().usedBytes() > shard.memory().budget().dataCeilingBytes();
  }

  /** Returns true if the next slice of active expiry must wait for cold hashes. */
  boolean awaitsDueHashes(Runnable resume) {
    needed.clear();
    cold.forEachDueHash(shard.nowMs(), needed::add);
    return prefetcher.await(needed.records(), resume);
  }

  /** Returns true if some of these keys are cold. They are then read, and the task runs. */
  public boolean awaitsValues(Collection<DatabaseKey> keys, Runnable resume) {
    needed.clear();
    for (DatabaseKey key : keys) {
      ColdRecord record = cold.findCold(key.database(), key.name().array(), 0, key.name().length());
      if (record != null) {
        needed.add(record);
      }
    }
    return prefetcher.await(needed.records(), resume);
  }

  void stop() {
    stopped = true;
  }

  void tick() {
    prefetcher.discardAged();
    if (!spilling) {
      spill();
    }
  }

  private void spill() {
    spilling = !stopped && cold.spillSlice();
    if (spilling) {
      scheduler.schedule(this::spill, 1);
    }
  }
}
