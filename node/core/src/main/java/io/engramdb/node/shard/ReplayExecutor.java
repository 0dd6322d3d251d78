package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.command.TransactionPort;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.StateChange;
import io.engramdb.snapshot.time.ClockRecorder;
import io.engramdb.snapshot.time.LogTime;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed DATA records with the same handlers that executed them: no admission, no reply,
 * no expiry (a key is there until a logged removal removes it). Deterministic. One thread at a
 * time.
 *
 * <p>Checks what was written against what is read: format, continuity of parts, running checksum,
 * effect count. A violation means that log and memory can no longer be trusted, and stops the
 * process.
 */
public final class ReplayExecutor extends HandlerContext {

  private final RequestCosts costs;
  private final List<KeyedState> keyedStates;
  private final DiscardingReplyWriter reply = new DiscardingReplyWriter();

  private CommandTable table;
  private int runningChecksum;
  private long lastLogTime;
  private final ClockRecorder clock = new ClockRecorder();
  private long appliedRecords;
  private long applyNanos;
  private @Nullable SplitBatch openRun;
  private long openRunEpoch;
  private @Nullable EffectFilter filter;

  /** Chooses what a partial replay applies. */
  public interface EffectFilter {
    /** Returns the effect, a part of it, or null to skip it. */
    @Nullable Args select(Args effect);
  }

  public ReplayExecutor(CommandTable table, Keyspaces keyspaces) {
    this(table, keyspaces, CommandMemory.detached(), new KeyChanges());
  }

  ReplayExecutor(
      CommandTable table, Keyspaces keyspaces, CommandMemory memory, KeyChanges changes) {
    super(keyspaces, memory, new SplittableRandom(0), changes);
    costs = new RequestCosts(memory);
    keyedStates = KeyedState.allOf(keyspaces);
    memory
        .budget()
        .track(MemoryBudget.Use.EFFECTS, () -> openRun == null ? 0 : openRun.heapBytes());
    this.table = table;
  }

  void install(CommandSet commands) {
    table = commands.table();
  }

  /** Applies only some effects from now on. Records are still verified whole. */
  public void filter(EffectFilter newFilter) {
    filter = newFilter;
  }

  /** Running checksum of the newest DATA record applied. */
  public int runningChecksum() {
    return runningChecksum;
  }

  /** Shard time of the newest DATA record applied, Unix milliseconds; 0 before the first. */
  public long lastStampMs() {
    return LogTime.ms(lastLogTime);
  }

  /** The same with its era. */
  public long logTime() {
    return lastLogTime;
  }

  /** Follows the times of the applied records. */
  public ClockRecorder clock() {
    return clock;
  }

  /** DATA records applied or taken over. */
  public long appliedRecords() {
    return appliedRecords;
  }

  /** A split run has begun and not ended. */
  public boolean hasOpenRun() {
    return openRun != null;
  }

  /**
   * Takes over a record that this node executed itself, now that it is committed.
   *
   * @param checksum running checksum that the record carries
   */
  void adopt(long epoch, int checksum, long logTime) {
    clock.record(epoch, logTime);
    runningChecksum = checksum;
    lastLogTime = Math.max(lastLogTime, logTime);
    appliedRecords++;
  }

  /** Goes on where another one has arrived that rebuilt this memory. */
  void continueFrom(ReplayExecutor other) {
    runningChecksum = other.runningChecksum;
    lastLogTime = other.lastLogTime;
    clock.restore(other.clock);
    appliedRecords = other.appliedRecords;
    openRun = other.openRun;
    openRunEpoch = other.openRunEpoch;
  }

  /** Goes on behind a snapshot. */
  public void restore(int checksum, long logTime, long records) {
    runningChecksum = checksum;
    lastLogTime = logTime;
    appliedRecords = records;
  }

  /** The log has committed an entry of this term, so an open run of another one never ends. */
  public void dropOpenRun(long term) {
    if (openRunEpoch != term) {
      openRun = null;
    }
  }

  /**
   * Applies one committed record.
   *
   * @param epoch the record's epoch
   */
  public void apply(long epoch, byte[] record) {
    long startNanos = System.nanoTime();
    applyRecord(epoch, record);
    applyNanos += System.nanoTime() - startNanos;
  }

  /** The time that {@link #apply} has taken so far. */
  long applyNanos() {
    return applyNanos;
  }

  private void applyRecord(long epoch, byte[] record) {
    Invariant.check(EffectCodec.isReadable(record), "a record of unknown format");
    dropOpenRun(epoch);
    int checksum = EffectCodec.runningChecksum(record);
    int parts = EffectCodec.parts(record);
    verify(epoch, record, checksum);
    runningChecksum = checksum;
    lastLogTime = Math.max(lastLogTime, EffectCodec.logTime(record));
    clock.record(epoch, lastLogTime);
    appliedRecords++;
    if (parts == EffectCodec.WHOLE) {
      Invariant.check(openRun == null, "a whole record inside a split run, epoch %d", epoch);
      applyBody(
          new EffectScanner(record, EffectCodec.HEADER_BYTES), EffectCodec.effectCount(record));
      return;
    }
    if ((parts & EffectCodec.FIRST_PART) != 0) {
      Invariant.check(openRun == null, "a split run inside another, epoch %d", epoch);
      openRun = new SplitBatch();
      openRunEpoch = epoch;
    }
    SplitBatch run = openRun;
    if (run == null) {
      throw new IllegalStateException("a part of a run whose beginning is missing");
    }
    if (keyspaces.tier() instanceof ColdTier tier) {
      tier.spillForBatch(run.heapBytes());
    }
    memory.force(record.length);
    run.add(record, table, keyspaces.chunkPool());
    if ((parts & EffectCodec.LAST_PART) != 0) {
      long mark = memory.reservedBytes();
      memory.reserve(HeapCost.ofArray(run.flatBytes()));
      openRun = null;
      memory.reserve(run.chunkBytes());
      applyBody(run.join(), EffectCodec.effectCount(record));
      memory.releaseTo(mark);
    }
  }

  /**
   * A record continues the one before it. After an open run of a deposed primary was cut short the
   * same holds, because its parts were applied to the checksum as well.
   */
  private void verify(long epoch, byte[] record, int checksum) {
    int expected = EffectCodec.checksum(runningChecksum, record, record.length);
    Invariant.check(
        checksum == expected,
        "running checksum of epoch %d is %d, expected %d",
        epoch,
        checksum,
        expected);
  }

  private void applyBody(EffectScanner scanner, int effectCount) {
    // A replica with a flash tier keeps the recently written values in memory.
    keyspaces.beginCommand(lastStampMs(), ExpiryMode.REPLAY, keyspaces.tier() != null);
    while (scanner.nextCommand()) {
      Args effect = filter == null ? scanner.args() : filter.select(scanner.args());
      if (effect != null) {
        applyEffect(scanner.database(), effect);
      }
    }
    int effects = scanner.effectCount();
    Invariant.check(effects == effectCount, "%d effects, expected %d", effects, effectCount);
    keyspaces.endCommand();
    changes.committed(changes.recordEnded());
  }

  /** Applies effects that are in no record: those of a prepared transaction, in a restore. */
  public void apply(List<EffectReader.Effect> effects) {
    keyspaces.beginCommand(lastStampMs(), ExpiryMode.REPLAY, keyspaces.tier() != null);
    effects.forEach(effect -> applyEffect(effect.database(), Args.of(effect.words())));
    keyspaces.endCommand();
    changes.committed(changes.recordEnded());
  }

  private void applyEffect(int database, Args args) {
    if (!keyspaces.provides(database)) {
      throw new IllegalStateException("the log speaks of database " + database);
    }
    client.database = database;

    CommandSpec spec = table.resolve(args);
    if (spec == null && KeyedState.ownerOf(args, keyedStates) instanceof KeyedState owner) {
      owner.apply(database, args, table);
      return;
    }
    if (spec == null && args.is(0, StateChange.EFFECT)) {
      keyspaces.states().replay(args.text(1), args.copy(2));
      keyspaces.writes().commandEnded(true);
      return;
    }
    if (spec == null && FeatureEffect.replay(args, keyspaces.features())) {
      return;
    }
    if (spec == null || spec.isContainer()) {
      throw new IllegalStateException("the log holds a command that is not known: " + args.text(0));
    }
    invoke(spec, args, reply);
    CommandError error = reply.takeError();
    if (error != null) {
      throw new IllegalStateException(
          "effect " + spec + " failed in replay: " + error.getMessage());
    }
  }

  @Override
  void prepare(CommandSpec spec, Args args) {
    costs.requireToReplay(spec, args);
  }

  /** A committed effect cannot be refused or skipped. */
  @Override
  CommandError recover(
      CommandSpec spec, Args args, RuntimeException thrown, boolean begun, boolean changed) {
    throw thrown;
  }

  // --- what handlers see

  @Override
  public long nowMs() {
    return lastStampMs();
  }

  @Override
  public EffectRecorder effects() {
    return EffectRecorder.NONE;
  }

  @Override
  public TransactionPort transactions() {
    throw new IllegalStateException("a transaction command as an effect");
  }

  @Override
  public boolean replaying() {
    return true;
  }
}
