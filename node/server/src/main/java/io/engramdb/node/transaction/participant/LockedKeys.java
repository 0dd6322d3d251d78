package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.LockedCall;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.command.TransactionState.Queued;
import io.engramdb.node.command.TransactionState.WatchedKey;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.shard.KeyLocks;
import io.engramdb.node.transaction.common.Timeouts;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.records.ListedKeys;
import io.engramdb.node.transaction.records.TransactionRecords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Decides which ordinary requests wait for transactions. A write waits for a locked key, and a read
 * only for one that is prepared or has yet to expire. A request that cannot name its keys waits
 * until its slot has no prepared key.
 *
 * <p>So that a request does not starve, it keeps new drafts away from its keys. It does so only
 * while it waits for older transactions, or for one that needs no further lock, or both could
 * deadlock.
 */
public final class LockedKeys implements KeyLocks {

  private static final int ALL_SLOTS = -1;

  /** What one request needs, and what is in its way. */
  private static final class Conflict {
    private final List<DatabaseKey> keys = new ArrayList<>(1);
    private final Set<Integer> slots = new HashSet<>(0);
    private final List<Draft> blockers = new ArrayList<>(0);
    private boolean found;
    private boolean endsWithoutLocks;

    void add(boolean isFinal) {
      found = true;
      endsWithoutLocks |= isFinal;
    }
  }

  /** A client's wait, which began when it had sent so many commands. */
  private record Waiting(long commandCount, long sinceMs) {}

  /** Recognizes a request that takes its own locks. */
  @FunctionalInterface
  public interface SpanTest {
    boolean spansShards(CommandSpec spec, Args args, ClientState client);
  }

  private final TransactionHost host;
  private final TransactionRecords records;
  private final LockTable table;
  private final SpanTest spanTest;
  private final Map<Long, Waiting> waits = new HashMap<>();

  private final Set<Integer> fencedSlots = new HashSet<>();
  private final Set<DatabaseKey> fencedKeys = new HashSet<>();

  /** For each key of a client that waits for shared locks, the youngest draft in its way. */
  private final Map<DatabaseKey, Draft> awaited = new HashMap<>();

  LockedKeys(TransactionHost host, LockTable table, SpanTest spanTest) {
    this.host = host;
    this.table = table;
    this.spanTest = spanTest;
    records = host.records();
  }

  @Override
  public boolean holdsBack(CommandSpec spec, Args args, ClientState client) {
    client.request.lockedOut = false;
    if (!hasLocks() || !seesLocks(client)) {
      return false;
    }
    Conflict conflict = new Conflict();
    if (!client.transaction.open) {
      examine(spec, args, client.database, conflict);
    } else if (spec.isExec()) {
      examineTransaction(client, conflict);
    }
    examineScripts(spec, client, conflict);
    if (!conflict.found || spanTest.spansShards(spec, args, client)) {
      return false;
    }
    long nowMs = host.clockMs();
    Waiting wait = waits.get(client.id);
    if (wait == null || wait.commandCount() != client.commandCount) {
      waits.put(client.id, new Waiting(client.commandCount, nowMs));
      client.request.lockWaitStartNanos = System.nanoTime();
    } else if (nowMs - wait.sinceMs() > Timeouts.LOCK_WAIT_MS) {
      client.request.lockedOut = true;
      return false;
    }
    fencedSlots.addAll(conflict.slots);
    if (conflict.blockers.stream().anyMatch(Draft::sharesLocks)) {
      Draft youngest = Collections.max(conflict.blockers, Draft.OLDEST_FIRST);
      conflict.keys.forEach(
          key -> awaited.merge(key, youngest, BinaryOperator.maxBy(Draft.OLDEST_FIRST)));
    }
    if (conflict.endsWithoutLocks && conflict.keys.size() > 1) {
      fencedKeys.addAll(conflict.keys);
    }
    return true;
  }

  /** A script waits for all prepares if it cannot be undone, or has been undone repeatedly. */
  private void examineScripts(CommandSpec spec, ClientState client, Conflict conflict) {
    TransactionState transaction = client.transaction;
    if (!(transaction.open ? spec.isExec() && transaction.runsScripts() : spec.runsScript())) {
      return;
    }
    LockedCall call = client.request.lockedCall;
    if (call != null) {
      examine(call.spec(), call.args(), call.database(), conflict);
    }
    boolean starves = call != null && call.waits() > 1 && !client.request.scriptMayLeave;
    if (records.hasPrepares()
        && (starves || !transaction.isRepeatable() || host.shard().recordsOperations())) {
      conflict.slots.add(ALL_SLOTS);
      conflict.add(true);
    }
  }

  private boolean hasLocks() {
    return records.hasPrepares() || table.hasHolders();
  }

  /** An ordinary read on a replica may be stale anyway. */
  private boolean seesLocks(ClientState client) {
    return host.shard().state().leads() || client.request.inLinearizableRead;
  }

  private void examineTransaction(ClientState client, Conflict conflict) {
    for (WatchedKey key : client.transaction.watched()) {
      examine(new DatabaseKey(key.database(), key.key()), false, conflict);
    }
    int database = client.database;
    for (Queued queued : client.transaction.queue()) {
      database = ClusterDatabases.selectedAfter(queued.spec(), queued.args(), database);
      examine(queued.spec(), queued.args(), database, conflict);
    }
  }

  @Override
  public boolean conflicts(CommandSpec spec, Args args, int database) {
    Conflict conflict = new Conflict();
    if (hasLocks() && host.shard().state().leads()) {
      examine(spec, args, database, conflict);
    }
    return conflict.found;
  }

  private void examine(CommandSpec spec, Args args, int database, Conflict conflict) {
    if (!spec.acceptsWords(args.count())) {
      return;
    }
    List<Use> uses = RequestKeys.withCreated(spec, args, database);
    if (spec.runsScript() || usesUnnamedKeys(spec, args)) {
      int slot = slotOfUnnamedKeys(spec, uses, database);
      if (hasPreparedKeysIn(slot) && !(spec.runsScript() && slot == ALL_SLOTS)) {
        conflict.slots.add(slot);
        conflict.add(true);
      }
    }
    boolean writes = spec.mayReplicate(args);
    uses.forEach(use -> examine(use.key(), writes, conflict));
  }

  private void examine(DatabaseKey key, boolean writes, Conflict conflict) {
    conflict.keys.add(key);
    if (records.isPrepared(key) || (writes && records.isListed(key))) {
      conflict.add(true);
    } else if (table.hasHolders() && (writes || isDue(key))) {
      for (Draft holder : writes ? table.blockersOf(key) : table.lockersOf(key)) {
        conflict.add(holder.isSealed());
        conflict.blockers.add(holder);
      }
    }
  }

  /** A read of such a key removes what has expired, and so is a write (R5). */
  private boolean isDue(DatabaseKey key) {
    host.shard().beginTurn();
    return DraftRunner.isDue(host.shard(), key, host.shard().nowMs());
  }

  private static boolean usesUnnamedKeys(CommandSpec spec, Args args) {
    return spec.has(CommandFlag.CHANGES_ALL_KEYS) || spec.crossing().usesUnnamedKeys(args);
  }

  private static int slotOfUnnamedKeys(CommandSpec spec, List<Use> uses, int database) {
    if (database != 0 && spec.usesDatabase()) {
      return DatabaseSlots.of(database);
    }
    return uses.isEmpty() ? ALL_SLOTS : uses.getFirst().slot();
  }

  private boolean hasPreparedKeysIn(int slot) {
    return slot == ALL_SLOTS ? records.hasPrepares() : records.hasPreparedKeysIn(slot);
  }

  @Override
  public boolean stopsScript(CommandSpec spec, Args args, ClientState client, boolean mayWait) {
    if (!hasLocks() || !seesLocks(client)) {
      return false;
    }
    if (mayWait) {
      Conflict conflict = new Conflict();
      examine(spec, args, client.database, conflict);
      return conflict.found;
    }
    List<Use> uses = RequestKeys.withCreated(spec, args, client.database);
    return uses.stream()
            .anyMatch(
                use ->
                    records.isPrepared(use.key())
                        || (spec.isWrite() && records.isListed(use.key())))
        || (usesUnnamedKeys(spec, args)
            && hasPreparedKeysIn(slotOfUnnamedKeys(spec, uses, client.database)));
  }

  boolean hasFences() {
    return !fencedSlots.isEmpty() || !fencedKeys.isEmpty() || !awaited.isEmpty();
  }

  /** Whether a draft that has no key yet must not list these. */
  boolean isFenced(Draft draft, ListedKeys listed) {
    return !fencedSlots.isEmpty()
        || Stream.concat(fencedKeys.stream(), awaited.keySet().stream())
            .anyMatch(key -> listed.contains(key) && isFenced(draft, key));
  }

  /** The draft would wait for the client, and so for its blockers. Wound-wait allows older ones. */
  private boolean queuesBehindClient(Draft draft, DatabaseKey key) {
    Draft blocker = awaited.get(key);
    return blocker != null && Draft.OLDEST_FIRST.compare(blocker, draft) < 0;
  }

  /** Whether a draft that has no key yet must not take this one. */
  boolean isFenced(Draft draft, DatabaseKey key) {
    return queuesBehindClient(draft, key)
        || fencedKeys.contains(key)
        || fencedSlots.contains(ALL_SLOTS)
        || (!fencedSlots.isEmpty() && fencedSlots.contains(RequestKeys.slotOf(key)));
  }

  /** Lets the waiting requests try again, in a later task. Those that still wait fence again. */
  void resumeWaiting() {
    fencedSlots.clear();
    fencedKeys.clear();
    awaited.clear();
    if (host.shard().heldKeys().waitingCount() > 0) {
      host.shard().resumeHeldSoon();
    }
    host.shard().blocked().retryLocked();
  }

  public long waitingCount() {
    return waits.keySet().stream()
        .map(host.clients()::apply)
        .filter(session -> session != null && session.state().request.lockWaitStartNanos != 0)
        .count();
  }

  void forgetOldWaits() {
    long nowMs = host.clockMs();
    waits.values().removeIf(wait -> nowMs - wait.sinceMs() > 2 * Timeouts.LOCK_WAIT_MS);
  }

  public void forgetWaits() {
    waits.clear();
  }
}
