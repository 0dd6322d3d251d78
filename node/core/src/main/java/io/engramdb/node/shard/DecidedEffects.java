package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.command.TransactionPort;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.shard.EffectReader.Effect;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Logs the effects of a decided transaction on a primary, and applies them as a replica will: no
 * limit refuses one, and nothing expires meanwhile. Shard thread only.
 */
@NullMarked
public final class DecidedEffects extends HandlerContext {
  private final Shard shard;
  private final CommitPipeline pipeline;
  private final AtomicBatch batch;
  private final RequestCosts costs;
  private final DiscardingReplyWriter reply = new DiscardingReplyWriter();

  public DecidedEffects(Shard shard) {
    super(shard.keyspaces(), shard.memory(), shard.random(), shard.changes());
    this.shard = shard;
    pipeline = shard.pipeline();
    batch = new AtomicBatch(pipeline, keyspaces, shard.rollback());
    costs = new RequestCosts(memory);
  }

  /**
   * Puts a change of state and the effects into one record. The caller then ends the run.
   *
   * @param noLoopClients for each effect, the client that gets no invalidation for it, or 0
   * @param touches for each effect, whether it counts as an access to its keys
   * @return false if a value could not be read from flash, so that nothing is logged
   */
  public boolean apply(
      @Nullable StateChange change,
      List<Effect> effects,
      IntToLongFunction noLoopClients,
      IntPredicate touches,
      Provenance provenance) {
    return apply(change, effects, noLoopClients, touches, provenance, () -> {});
  }

  /** As above, with a task that adds receipts to the record. */
  public boolean apply(
      @Nullable StateChange change,
      List<Effect> effects,
      IntToLongFunction noLoopClients,
      IntPredicate touches,
      Provenance provenance,
      Runnable logReceipts) {
    shard.beginTurn();
    RecordBuffer record = pipeline.recorder();
    batch.begin();
    batch.includesWrite();
    if (change != null) {
      keyspaces.states().changing(change.state());
      change.apply().run();
      StateCommands.record(change, record);
      pipeline.label(1, Provenance.METADATA);
    }
    int effectsBefore = record.effectCount();
    long reserved = memory.reservedBytes();
    try {
      for (int i = 0; i < effects.size(); i++) {
        actFor(noLoopClients.applyAsLong(i));
        client.noTouch = !touches.test(i);
        apply(effects.get(i), record);
      }
    } catch (ColdReadException unreadable) {
      memory.releaseTo(reserved);
      keyspaces.endCommand();
      batch.abort(CommandError.FLASH_READ_FAILED);
    }
    if (batch.end() != null) {
      return false;
    }
    pipeline.label(record.effectCount() - effectsBefore, provenance);
    record.endRun(effectsBefore, true);
    logReceipts.run();
    pipeline.endRun();
    return true;
  }

  private void actFor(long clientId) {
    if (client.id != clientId) {
      client = new ClientState(clientId, "", "", 0);
      client.authenticated = true;
      client.request.spansShards = true;
    }
  }

  private void apply(Effect effect, RecordBuffer record) {
    Args args = Args.of(effect.words());
    CommandSpec spec = Objects.requireNonNull(shard.commandTable().resolve(args));
    client.database = effect.database();
    keyspaces.beginCommand(nowMs(), ExpiryMode.REPLAY, !client.noTouch);
    invoke(spec, args, reply);
    CommandError error = reply.takeError();
    if (error != null) {
      throw new IllegalStateException("the decided effect " + spec + " failed", error);
    }
    record.request(effect.database(), args);
  }

  @Override
  void prepare(CommandSpec spec, Args args) {
    costs.require(spec, args);
  }

  @Override
  CommandError recover(
      CommandSpec spec, Args args, RuntimeException thrown, boolean begun, boolean changed) {
    throw thrown;
  }

  @Override
  public long nowMs() {
    return shard.nowMs();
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
