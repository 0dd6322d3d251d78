package io.engramdb.node.transaction.participant;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.shard.KeyChangeListener;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Reply.Status;
import io.engramdb.node.transaction.v1.Step;
import io.engramdb.node.transaction.v1.Wakeup;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Tells the coordinators of blocked commands when to try again. A wakeup takes no element. A key
 * fires one consuming wakeup at a time, and the next if it is still ready after a change or a tick.
 */
public final class Wakeups implements KeyChangeListener {
  private record Waiter(
      AttemptId id, Wakeup wakeup, long untilMs, CompletableFuture<Reply> reply) {}

  private static final Comparator<Waiter> OLDEST_FIRST =
      Comparator.<Waiter, Age>comparing(waiter -> waiter.wakeup().getAge(), Protos::compare)
          .thenComparingLong(waiter -> waiter.id().getNumber());

  private final TransactionHost host;
  private final Shard shard;
  private final DraftRunner runner;
  private final Map<AttemptId, Waiter> waiters = new LinkedHashMap<>();
  private final Map<DatabaseKey, TreeMap<Waiter, Wakeup.Condition>> conditions = new HashMap<>();
  private final Set<DatabaseKey> changed = new LinkedHashSet<>();

  /** The keys to check at the next tick, although they may not change. */
  private final Set<DatabaseKey> pending = new LinkedHashSet<>();

  private long heapBytes;

  public Wakeups(TransactionHost host, DraftRunner runner) {
    this.host = host;
    this.runner = runner;
    shard = host.shard();
    shard.memory().budget().track(MemoryBudget.Use.REQUESTS, () -> heapBytes);
  }

  public int size() {
    return waiters.size();
  }

  public CompletableFuture<Reply> add(AttemptId id, Wakeup wakeup) {
    if (waiters.containsKey(id) || !serves(wakeup)) {
      return CompletableFuture.completedFuture(Protos.reply(Status.ABORTED));
    }
    Waiter waiter =
        new Waiter(id, wakeup, host.clockMs() + wakeup.getWaitMs(), new CompletableFuture<>());
    if (waiters.isEmpty()) {
      shard.changes().subscribe(this);
    }
    waiters.put(id, waiter);
    heapBytes += costOf(wakeup);
    for (Wakeup.Condition condition : wakeup.getConditionsList()) {
      conditions
          .computeIfAbsent(keyOf(condition), _ -> new TreeMap<>(OLDEST_FIRST))
          .put(waiter, condition);
    }
    if (wakeup.getConditionsList().stream().anyMatch(this::isReady)) {
      fire(waiter, Status.OK);
    }
    return waiter.reply();
  }

  private static long costOf(Wakeup wakeup) {
    return wakeup.getSerializedSize() + 256L * wakeup.getConditionsCount();
  }

  private static DatabaseKey keyOf(Wakeup.Condition condition) {
    return Protos.keyOf(condition.getKey());
  }

  private boolean serves(Wakeup wakeup) {
    return wakeup.getConditionsList().stream()
        .allMatch(condition -> host.shards().serves(RequestKeys.slotOf(keyOf(condition))));
  }

  public void cancel(AttemptId id) {
    Waiter waiter = waiters.get(id);
    if (waiter != null) {
      fire(waiter, Status.ABORTED);
    }
  }

  private void fire(Waiter waiter, Status status) {
    waiters.remove(waiter.id());
    heapBytes -= costOf(waiter.wakeup());
    for (Wakeup.Condition condition : waiter.wakeup().getConditionsList()) {
      conditions.computeIfPresent(
          keyOf(condition),
          (_, others) -> {
            others.remove(waiter);
            return others.isEmpty() ? null : others;
          });
    }
    if (waiters.isEmpty()) {
      shard.changes().unsubscribe(this);
    }
    waiter.reply().complete(Protos.reply(status));
  }

  private boolean isReady(Wakeup.Condition condition) {
    DatabaseKey key = keyOf(condition);
    ValueType type = shard.keyspaces().database(key.database()).typeOf(key.name().array());
    boolean suits =
        condition.getAlsoWhenGone() || (type != null && type.name().equals(condition.getType()));
    return suits && (!condition.hasProbe() || !blocks(condition.getProbe(), key));
  }

  /** Whatever goes wrong here, the command itself will report. */
  private boolean blocks(Step probe, DatabaseKey key) {
    try {
      shard.beginTurn();
      runner.expire(key);
      Draft trial =
          new Draft(AttemptId.getDefaultInstance(), 0, Age.getDefaultInstance(), LockMode.NONE);
      DraftCall call = new DraftCall(List.of(probe), true, shard.commandTable(), 0);
      return runner.run(trial, call).getFirst().hasWait();
    } catch (CommandError | ColdReadException failure) {
      return false;
    }
  }

  private void check(DatabaseKey key) {
    TreeMap<Waiter, Wakeup.Condition> queue = conditions.get(key);
    if (queue == null || !host.isLeading()) {
      return;
    }
    boolean taken = false;
    Set<ByteString> blocking = new HashSet<>();
    for (Waiter waiter : List.copyOf(queue.keySet())) {
      boolean consumes = waiter.wakeup().getConsumes();
      Wakeup.Condition own = queue.get(waiter);
      if ((taken && consumes) || own == null || blocking.contains(own.getSignature())) {
        continue;
      }
      if (isReady(own)) {
        fire(waiter, Status.OK);
        taken |= consumes;
      } else if (own.hasProbe()) {
        blocking.add(own.getSignature());
      }
    }
    if (taken) {
      pending.add(key);
    }
  }

  private void checkAll(Set<DatabaseKey> keys) {
    List<DatabaseKey> due = List.copyOf(keys);
    keys.clear();
    due.forEach(this::check);
  }

  public void tick() {
    long nowMs = host.clockMs();
    for (Waiter waiter : List.copyOf(waiters.values())) {
      if (!serves(waiter.wakeup())) {
        fire(waiter, Status.ABORTED);
      } else if (nowMs >= waiter.untilMs()) {
        fire(waiter, Status.WAITING);
      }
    }
    checkAll(pending);
  }

  private void signal(DatabaseKey key) {
    if (changed.isEmpty()) {
      // In a later task, so that the clients who are blocked on this shard are served first.
      host.scheduler().execute(() -> checkAll(changed));
    }
    changed.add(key);
  }

  @Override
  public void changing(int database, Entry entry) {
    DatabaseKey key = DatabaseKey.of(database, entry);
    if (conditions.containsKey(key)) {
      signal(key);
    }
  }

  @Override
  public void changingUnwatched(int database, Entry entry) {
    changing(database, entry);
  }

  @Override
  public void changingAll(int database) {
    conditions.keySet().forEach(this::signal);
  }
}
