package io.engramdb.node.transaction.common;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.shard.CommitWaiter;
import io.engramdb.node.shard.DecidedEffects;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.records.JoinedSlots;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Event;
import io.engramdb.node.transaction.v1.Key;
import io.engramdb.node.transaction.v1.Writes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the records of transactions on a primary, and reports their commits. */
public final class TransactionLog {
  /** Instead of an index: this node cannot tell whether the record has committed. */
  public static final long UNKNOWN = -1;

  private final TransactionHost host;
  private final Shard shard;
  private final TransactionRecords records;
  private final DecidedEffects effects;
  private final Set<Awaited> awaited = new LinkedHashSet<>();

  public TransactionLog(TransactionHost host) {
    this.host = host;
    shard = host.shard();
    records = host.records();
    effects = new DecidedEffects(shard);
  }

  /** Only while LEADING. */
  public void write(Change.Builder change) {
    changeShard(
        () -> effects.apply(changeOf(change), List.of(), _ -> 0, _ -> true, Provenance.METADATA));
  }

  /**
   * Logs a change, if any, and applies a transaction's writes in the same record. Only while
   * LEADING.
   *
   * @return false if the shard must rebuild its memory instead, and nothing is logged
   */
  public boolean commit(Change.@Nullable Builder change, AttemptId id, Writes writes) {
    return commit(change, id, writes, () -> {});
  }

  /** As above, with a task that adds receipts to the record. */
  public boolean commit(
      Change.@Nullable Builder change, AttemptId id, Writes writes, Runnable logReceipts) {
    return changeShard(() -> apply(change, id, writes, logReceipts));
  }

  /** After an exception in such work, memory and log may differ, so the member must end. */
  private boolean changeShard(BooleanSupplier work) {
    Invariant.check(host.isLeading(), "only the primary logs a transaction");
    try {
      return work.getAsBoolean();
    } catch (RuntimeException fault) {
      throw new AssertionError("a record of a transaction was left incomplete", fault);
    }
  }

  private boolean apply(
      Change.@Nullable Builder change, AttemptId id, Writes writes, Runnable logReceipts) {
    if (change == null) {
      JoinedSlots.log(shard);
    }
    StateChange stateChange = change == null ? null : changeOf(change);
    var commands = writes.getEffectsList().stream().map(Protos::effectOf).toList();
    Provenance provenance = Provenance.transaction(Protos.nameOf(id));
    Supplier<Boolean> apply =
        () ->
            host.uncounted(
                () ->
                    effects.apply(
                        stateChange,
                        commands,
                        i -> writes.getEffects(i).getNoLoopClient(),
                        i -> !writes.getEffects(i).getNoTouch(),
                        provenance,
                        logReceipts));
    if (!(writes.getHasEvents() ? host.hub().withoutEvents(apply) : apply.get())) {
      return false;
    }
    publish(writes.getEventsList());
    shard.serveBlocked();
    return true;
  }

  /** Publishes a transaction's keyspace events, and ends the run. */
  public void publish(List<Event> events) {
    shard.runInTurn(() -> events.forEach(this::publishEvent));
  }

  private void publishEvent(Event event) {
    host.hub()
        .publishEvent(
            Bytes.wrap(event.getChannel().toByteArray()), event.getPayload().toByteArray());
  }

  /** Only a primary checks these rules, so that no stored log can keep a member from starting. */
  private void checkRules(Change.Builder change) {
    for (Key key : change.getPrepare().getKeysList()) {
      Invariant.check(!records.isPrepared(Protos.keyOf(key)), "a key is in two prepares");
    }
    if (change.hasResolved()) {
      Invariant.check(records.prepares().containsKey(change.getResolved()), "a prepare ends twice");
    }
    AttemptId decided = change.getDecision().getId();
    if (change.hasDecision() && !records.decisions().containsKey(decided)) {
      Invariant.check(
          decided.getEpoch() == shard.epoch(),
          "an attempt of epoch %d is decided in epoch %d",
          decided.getEpoch(),
          shard.epoch());
      Invariant.check(
          change.getDependenciesCount() == change.getDecision().getParticipantsCount(),
          "a decision lacks a vote");
    }
  }

  private StateChange changeOf(Change.Builder change) {
    checkRules(change);
    return StateChange.of(records, change.build().toByteArray());
  }

  /** Completes with an index when what was just logged has committed, or with {@link #UNKNOWN}. */
  public CompletableFuture<Long> committed() {
    Awaited record = new Awaited();
    awaited.add(record);
    shard.pipeline().await(shard.position().sequence(), record);
    return record.index;
  }

  /** As {@link #committed} for everything in memory, and proves that this node still leads. */
  public CompletableFuture<Long> confirmed() {
    return shard.reads().confirm().thenApply(yes -> yes ? committedIndex() : UNKNOWN);
  }

  private long committedIndex() {
    return shard.pipeline().committedSequence() > 0
        ? shard.committedBatchIndex()
        : host.shards().appliedIndex();
  }

  public void leadershipLost() {
    List.copyOf(awaited).forEach(Awaited::leadershipLost);
  }

  private final class Awaited implements CommitWaiter {
    private final CompletableFuture<Long> index = new CompletableFuture<>();

    @Override
    public void recordCommitted() {
      end(committedIndex());
    }

    @Override
    public void leadershipLost() {
      end(UNKNOWN);
    }

    private void end(long result) {
      awaited.remove(this);
      host.scheduler().execute(() -> index.complete(result));
    }
  }
}
