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
import io.engramdb.node.transaction.common.Host;
import io.engramdb.node.transaction.common.Locking;
import io.engramdb.node.transaction.common.Messages;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Bell;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Reply.Status;
import io.engramdb.node.transaction.v1.Step;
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
 * Tells the coordinators of blocked commands when to try again. A bell takes no element. A key
 * rings one consuming bell at a time, and the next if it is still ready after a change or a tick.
 */
public final class Bells implements KeyChangeListener {
  private record Waiter(AttemptId id, Bell bell, long untilMs, CompletableFuture<Reply> reply) {}

  private static final Comparator<Waiter> OLDEST_FIRST =
      Comparator.<Waiter, Age>comparing(waiter -> waiter.bell().getAge(), Messages::compare)
          .thenComparingLong(waiter -> waiter.id().getNumber());

  private final Host host;
  private final Shard shard;
  private final DraftRunner runner;
  private final Map<AttemptId, Waiter> waiters = new LinkedHashMap<>();
  private final Map<DatabaseKey, TreeMap<Waiter, Bell.Line>> lines = new HashMap<>();
  private final Set<DatabaseKey> changed = new LinkedHashSet<>();

  /** The keys to check at the next tick, although they may not change. */
  private final Set<DatabaseKey> pending = new LinkedHashSet<>();

  private long heapBytes;

  public Bells(Host host, DraftRunner runner) {
    this.host = host;
    this.runner = runner;
    shard = host.shard();
    shard.memory().budget().track(MemoryBudget.Use.REQUESTS, () -> heapBytes);
  }

  public int size() {
    return waiters.size();
  }

  public CompletableFuture<Reply> add(AttemptId id, Bell bell) {
    if (waiters.containsKey(id) || !serves(bell)) {
      return CompletableFuture.completedFuture(Messages.reply(Status.LOST));
    }
    Waiter waiter =
        new Waiter(id, bell, host.clockMs() + bell.getWaitMs(), new CompletableFuture<>());
    if (waiters.isEmpty()) {
      shard.changes().subscribe(this);
    }
    waiters.put(id, waiter);
    heapBytes += costOf(bell);
    for (Bell.Line line : bell.getLinesList()) {
      lines.computeIfAbsent(keyOf(line), _ -> new TreeMap<>(OLDEST_FIRST)).put(waiter, line);
    }
    if (bell.getLinesList().stream().anyMatch(this::isReady)) {
      ring(waiter, Status.OK);
    }
    return waiter.reply();
  }

  private static long costOf(Bell bell) {
    return bell.getSerializedSize() + 256L * bell.getLinesCount();
  }

  private static DatabaseKey keyOf(Bell.Line line) {
    return Messages.keyOf(line.getKey());
  }

  private boolean serves(Bell bell) {
    return bell.getLinesList().stream()
        .allMatch(line -> host.shards().serves(RequestKeys.slotOf(keyOf(line))));
  }

  public void cancel(AttemptId id) {
    Waiter waiter = waiters.get(id);
    if (waiter != null) {
      ring(waiter, Status.LOST);
    }
  }

  private void ring(Waiter waiter, Status status) {
    waiters.remove(waiter.id());
    heapBytes -= costOf(waiter.bell());
    for (Bell.Line line : waiter.bell().getLinesList()) {
      lines.computeIfPresent(
          keyOf(line),
          (_, others) -> {
            others.remove(waiter);
            return others.isEmpty() ? null : others;
          });
    }
    if (waiters.isEmpty()) {
      shard.changes().unsubscribe(this);
    }
    waiter.reply().complete(Messages.reply(status));
  }

  private boolean isReady(Bell.Line line) {
    DatabaseKey key = keyOf(line);
    ValueType type = shard.keyspaces().database(key.database()).typeOf(key.name().array());
    boolean suits = line.getAlsoWhenGone() || (type != null && type.name().equals(line.getType()));
    return suits && (!line.hasProbe() || !blocks(line.getProbe(), key));
  }

  /** Whatever goes wrong here, the command itself will report. */
  private boolean blocks(Step probe, DatabaseKey key) {
    try {
      shard.beginTurn();
      runner.expire(key);
      Draft trial =
          new Draft(AttemptId.getDefaultInstance(), 0, Age.getDefaultInstance(), Locking.NONE);
      DraftCall call = new DraftCall(List.of(probe), true, shard.commandTable(), 0);
      return runner.run(trial, call).getFirst().hasWait();
    } catch (CommandError | ColdReadException failure) {
      return false;
    }
  }

  private void check(DatabaseKey key) {
    TreeMap<Waiter, Bell.Line> line = lines.get(key);
    if (line == null || !host.isLeading()) {
      return;
    }
    boolean taken = false;
    Set<ByteString> blocking = new HashSet<>();
    for (Waiter waiter : List.copyOf(line.keySet())) {
      boolean consumes = waiter.bell().getConsumes();
      Bell.Line own = line.get(waiter);
      if ((taken && consumes) || own == null || blocking.contains(own.getSignature())) {
        continue;
      }
      if (isReady(own)) {
        ring(waiter, Status.OK);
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
      if (!serves(waiter.bell())) {
        ring(waiter, Status.LOST);
      } else if (nowMs >= waiter.untilMs()) {
        ring(waiter, Status.WAITING);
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
    if (lines.containsKey(key)) {
      signal(key);
    }
  }

  @Override
  public void changingUnwatched(int database, Entry entry) {
    changing(database, entry);
  }

  @Override
  public void changingAll(int database) {
    lines.keySet().forEach(this::signal);
  }
}
