package io.engramdb.node.transaction;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.TransactionState.Queued;
import io.engramdb.node.command.TransactionState.WatchedKey;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.shard.KeyLocks;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which ordinary requests wait for transactions. A write waits for a locked key, and a read
 * only for a prepared one. A request that cannot name its keys waits until its slot has no prepared
 * key, and meanwhile keeps new drafts out.
 */
final class LockedKeys implements KeyLocks {
  static final long MAX_WAIT_MS = 5_000;

  private static final int ALL_SLOTS = -1;

  /** A client's wait, which began when it had sent so many commands. */
  private record Waiting(long commandCount, long sinceMs) {}

  /** Recognizes a request that takes its own locks. */
  @FunctionalInterface
  interface SpanTest {
    boolean spansShards(CommandSpec spec, Args args, ClientState client);
  }

  private final Host host;
  private final TransactionRecords records;
  private final LockTable table;
  private final SpanTest spanTest;
  private final Map<Long, Waiting> waits = new HashMap<>();

  /** The slots for which requests wait as a whole. */
  private final Set<Integer> fences = new HashSet<>();

  LockedKeys(Host host, LockTable table, SpanTest spanTest) {
    this.host = host;
    this.table = table;
    this.spanTest = spanTest;
    records = host.records();
  }

  @Override
  public boolean holdsBack(CommandSpec spec, Args args, ClientState client) {
    client.lockedOut = false;
    Set<Integer> slots = new HashSet<>(0);
    if (!seesLocks(client)
        || !(client.transaction.open
            ? spec.isExec() && transactionConflicts(client, slots)
            : conflicts(spec, args, client.database, slots))
        || spanTest.spansShards(spec, args, client)) {
      return false;
    }
    long nowMs = host.clockMs();
    Waiting wait = waits.get(client.id);
    if (wait == null || wait.commandCount() != client.commandCount) {
      waits.put(client.id, new Waiting(client.commandCount, nowMs));
    } else if (nowMs - wait.sinceMs() > MAX_WAIT_MS) {
      client.lockedOut = true;
      return false;
    }
    fences.addAll(slots);
    return true;
  }

  /** An ordinary read on a replica may be stale anyway. */
  private boolean seesLocks(ClientState client) {
    return host.shard().state().leads() || client.linearizable;
  }

  private boolean transactionConflicts(ClientState client, Set<Integer> slots) {
    boolean found = false;
    for (WatchedKey key : client.transaction.watched()) {
      found |= records.isPrepared(new DatabaseKey(key.database(), key.key()));
    }
    int database = client.database;
    for (Queued queued : client.transaction.queue()) {
      database = ClusterDatabases.selectedAfter(queued.spec(), queued.args(), database);
      found |= conflicts(queued.spec(), queued.args(), database, slots);
    }
    return found;
  }

  @Override
  public boolean conflicts(CommandSpec spec, Args args, int database) {
    return host.shard().state().leads() && conflicts(spec, args, database, new HashSet<>(0));
  }

  /** Also collects the slots for which the request waits as a whole. */
  private boolean conflicts(CommandSpec spec, Args args, int database, Set<Integer> slots) {
    if (!spec.acceptsWords(args.count())) {
      return false;
    }
    List<Use> uses = RequestKeys.of(spec, args, database);
    if (spec.runsScript() || usesUnnamedKeys(spec, args)) {
      int slot = slotOfUnnamedKeys(spec, uses, database);
      if (hasPreparedKeysIn(slot)) {
        slots.add(slot);
        return true;
      }
    }
    for (Use use : uses) {
      if (records.isPrepared(use.key())
          || (table.holderOf(use.key()) != null && spec.mayReplicate(args))) {
        return true;
      }
    }
    return false;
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
    return slot == ALL_SLOTS ? !records.prepares().isEmpty() : records.hasPreparedKeysIn(slot);
  }

  @Override
  public boolean stopsScript(CommandSpec spec, Args args, ClientState client) {
    if (records.prepares().isEmpty() || !seesLocks(client)) {
      return false;
    }
    List<Use> uses = RequestKeys.of(spec, args, client.database);
    return uses.stream().anyMatch(use -> records.isPrepared(use.key()))
        || (usesUnnamedKeys(spec, args)
            && hasPreparedKeysIn(slotOfUnnamedKeys(spec, uses, client.database)));
  }

  /** Whether a draft that has no key yet must not take this one. */
  boolean isFenced(DatabaseKey key) {
    return !fences.isEmpty()
        && (fences.contains(ALL_SLOTS) || fences.contains(RequestKeys.slotOf(key)));
  }

  /** Lets the waiting requests try again, in a later task. Those that still wait fence again. */
  void resumeWaiting() {
    fences.clear();
    if (host.shard().heldKeys().waitingCount() > 0) {
      host.shard().resumeHeldSoon();
    }
    host.shard().blocked().retryLocked();
  }

  void forgetOldWaits() {
    long nowMs = host.clockMs();
    waits.values().removeIf(wait -> nowMs - wait.sinceMs() > 2 * MAX_WAIT_MS);
  }

  void forgetWaits() {
    waits.clear();
  }
}
