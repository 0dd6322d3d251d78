package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.TransactionState.Queued;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.SparedKeys;
import io.engramdb.node.engine.dict.ByteHash;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Evicts and spills between the commands of a script or transaction that has changed data, and so
 * can neither wait nor start again. Shard thread only.
 *
 * <p>The evictions are logged <em>before</em> the batch, so that a replica has their memory when it
 * collects the batch's parts. That order is valid because no key is evicted on which an effect of
 * the batch depends. An abort drops the evictions with the batch.
 */
@NullMarked
final class BatchRoom {

  /** How often one command runs again after a refusal. */
  static final int MAX_REPEATS = 8;

  /** The ledger is read once per this much growth of data and effects. */
  private static final int CHECK_BYTES = 256 << 10;

  /** The arena is cleaned and the ledger is read after this many keys or bytes. */
  private static final int ROUND_KEYS = 256;

  private static final int ROUND_BYTES = 1 << 20;

  /** Sampling can miss the last keys that may be evicted. */
  private static final int MAX_MISSES = 8;

  /** A script's write takes memory as data, as an effect, and for a replica's join. */
  private static final int COPIES = 3;

  private final Keyspaces keyspaces;
  private final AccessTracker tracker;
  private final CommitPipeline pipeline;
  private final AtomicBatch batch;
  private final CommandMemory memory;
  private final MemoryBudget budget;
  private final UsedKeys used;

  /** The records of the evictions so far. */
  private final List<RecordBuffer> evictions = new ArrayList<>();

  /** Requests whose keys are not in {@link #used} yet. */
  private final List<Queued> declared = new ArrayList<>();

  private long evictionBytes;
  private boolean active;
  private boolean evicts;
  private long evictionsLeft;
  private long checkedBytes;
  private @Nullable WriteRecorder reserving;

  BatchRoom(
      Keyspaces keyspaces,
      AccessTracker tracker,
      CommitPipeline pipeline,
      AtomicBatch batch,
      CommandMemory memory) {
    this.keyspaces = keyspaces;
    this.tracker = tracker;
    this.pipeline = pipeline;
    this.batch = batch;
    this.memory = memory;
    budget = memory.budget();
    used = new UsedKeys(budget);
    budget.track(Use.EFFECTS, () -> evictionBytes);
  }

  /** A client's script or transaction begins. */
  void begin(CommandSpec spec, Args args, List<Queued> queue, @Nullable WriteRecorder recorder) {
    active = budget.roomMaker().isActive();
    evicts = budget.roomMaker().evicts();
    checkedBytes = progressBytes();
    if (evicts) {
      reserving = recorder;
      evictionsLeft = recorder == null ? Long.MAX_VALUE : recorder.reserveEvictions();
      declared.add(new Queued(spec, args));
      declared.addAll(queue);
      tracker.collectKeys(used);
    }
  }

  /** Whether the data may yield for the running batch. */
  boolean isAvailable() {
    return active && batch.hasChanged();
  }

  /** Keeps enough memory free for a command of the batch, without evicting a key that it uses. */
  void beforeCommand(CommandSpec spec, Args args, boolean inScript) {
    if (!active) {
      return;
    }
    tracker.commandWrites(!spec.onlyReads());
    if (progressBytes() + args.sizeBytes() - checkedBytes < CHECK_BYTES || !batch.hasChanged()) {
      return;
    }
    long growthBytes = args.sizeBytes() + CHECK_BYTES;
    long wantedBytes = COPIES * growthBytes + (inScript ? pipeline.recorder().sizeBytes() : 0);
    long ownBytes = wantedBytes + budget.usedBytes(Use.EFFECTS);
    // As between batches, the data yield only a part of their limit to other clients.
    long goalBytes =
        Math.min(
            budget.workingBytes() + wantedBytes - budget.availableBytes(),
            Math.max(ownBytes, DataShrinker.sharedWorkingBytes(budget)));
    long ceilingBytes = budget.currentDataCeilingBytes(growthBytes) - growthBytes;
    if (missingBytes(goalBytes, ceilingBytes) > 0) {
      declare(spec, args);
      shrink(goalBytes + ROUND_BYTES, ceilingBytes - ROUND_BYTES, used::isUsed);
    }
    checkedBytes = progressBytes();
  }

  /**
   * Frees what a command lacked that was refused before its own first change. As a last resort it
   * evicts keys that the batch has declared or read.
   *
   * @return whether the command should run again
   */
  boolean afterRefusal(MemoryBudget.Exceeded refusal, CommandSpec spec, Args args) {
    long excessBytes = refusal.excessDataBytes();
    long missingBytes = excessBytes > 0 ? 0 : refusal.missingBytes();
    if (missingBytes / COPIES + excessBytes > budget.valueLimitBytes() + budget.overdraftBytes()) {
      return false;
    }
    long goalBytes = budget.workingBytes() + missingBytes;
    long ceilingBytes = budget.usedBytes(Use.DATA) - excessBytes;
    declare(spec, args);
    // What has grown in steps will probably grow further.
    shrink(goalBytes + budget.overdraftBytes(), ceilingBytes - ROUND_BYTES, used::isUsed);
    if (missingBytes(goalBytes, ceilingBytes) > 0) {
      shrink(goalBytes + ROUND_BYTES, ceilingBytes, used::isWritten);
    }
    return missingBytes(goalBytes, ceilingBytes) <= 0;
  }

  /** Ends any request, after its effects are complete, and logs its evictions unless it aborted. */
  void end(boolean aborted) {
    if (!active) {
      return;
    }
    if (!aborted && !evictions.isEmpty()) {
      evictions.addFirst(batch.takeEarlierEffects());
      pipeline.endRecordAfter(evictions);
    }
    if (reserving != null) {
      reserving.releaseEvictions();
      reserving = null;
    }
    active = false;
    tracker.collectKeys(null);
    used.clear();
    declared.clear();
    evictions.clear();
    evictionBytes = 0;
  }

  private long progressBytes() {
    return memory.grownBytes() + pipeline.recorder().sizeBytes();
  }

  private void declare(CommandSpec spec, Args args) {
    addKeys(spec, args);
    declared.forEach(request -> addKeys(request.spec(), request.args()));
    declared.clear();
  }

  private void addKeys(CommandSpec spec, Args args) {
    for (KeySpec keys : spec.keys()) {
      keys.visit(
          args, at -> used.add(ByteHash.of(args.array(), args.offset(at), args.length(at)), false));
    }
  }

  private long missingBytes(long goalWorkingBytes, long ceilingBytes) {
    return Math.max(
        goalWorkingBytes - budget.workingBytes(), budget.usedBytes(Use.DATA) - ceilingBytes);
  }

  private interface HashFilter {
    boolean contains(int database, int hash);
  }

  private void shrink(long goalWorkingBytes, long ceilingBytes, HashFilter kept) {
    ColdTier tier = keyspaces.tier();
    SparedKeys spared = (database, entry) -> kept.contains(database, entry.hash());
    long missingBytes = missingBytes(goalWorkingBytes, ceilingBytes);
    while (missingBytes > 0) {
      long dataBytes = budget.usedBytes(Use.DATA);
      long targetBytes = keyspaces.usedBytes() - Math.min(missingBytes, ROUND_BYTES);
      // A replica has to spill as much, and older releases do not.
      if (tier != null && keyspaces.features().current().supportsSpillsForBatches()) {
        tier.spillBelow(targetBytes);
      }
      if (evicts) {
        evictRound(targetBytes, spared);
      }
      keyspaces.endCommand();
      if (budget.usedBytes(Use.DATA) >= dataBytes) {
        return;
      }
      missingBytes = missingBytes(goalWorkingBytes, ceilingBytes);
    }
  }

  private void evictRound(long targetBytes, SparedKeys spared) {
    if (evictions.isEmpty() || evictions.getLast().sizeBytes() > CommitPipeline.SOFT_RECORD_BYTES) {
      evictions.add(new RecordBuffer(memory));
    }
    RecordBuffer record = evictions.getLast();
    evictionBytes -= record.sizeBytes();
    keyspaces.beginCommand(keyspaces.nowMs(), ExpiryMode.PRIMARY, false);
    tracker.collectKeys(null);
    pipeline.recorder().exchange(record);
    int evicted = 0;
    int misses = 0;
    while (evicted < Math.min(ROUND_KEYS, evictionsLeft)
        && misses < MAX_MISSES
        && keyspaces.exceeds(targetBytes)) {
      if (keyspaces.evictOneExcept(spared)) {
        evicted++;
      } else {
        misses++;
      }
    }
    pipeline.recorder().exchange(record);
    tracker.collectKeys(used);
    evictionsLeft -= evicted;
    evictionBytes += record.sizeBytes();
  }
}
