package io.engramdb.node.sim;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.durability.ReadBarriers;
import io.engramdb.node.net.RespWriters;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.session.ReplicaReads;
import io.engramdb.node.shard.NodeServices;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.Transactions;
import io.engramdb.node.transaction.common.Shards;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Connects the real {@link Transactions} of one process to the other shards of its cluster. */
@NullMarked
final class SimTransactionNode implements Shards, EndpointScope {
  /** The user whose reads on replicas are linearizable. */
  static final String USER = "linearizable";

  private static final long TIMEOUT_MS = 6_000;
  private static final long BARRIER_TIMEOUT_MS = 1_000;

  private final SimSlotNode slots;
  private final SimNode node;
  private final SimScheduler scheduler;
  private final SimCalls calls;
  private final Transactions transactions;

  SimTransactionNode(SimSlotNode slots, SimCalls calls, long seed) {
    this.slots = slots;
    this.calls = calls;
    node = slots.node();
    scheduler = node.scheduler();
    Shard shard = node.shard();
    MessageHub hub =
        new MessageHub(
            shard,
            id -> node.sessions().find(id),
            (_, _, payload) -> calls.messages.send(SimSlotNode.numberOf(slots.shardId()), payload),
            shard.metrics());
    slots.publishThrough(hub);
    TransactionHost host =
        new TransactionHost(
            shard,
            scheduler,
            this,
            hub,
            id -> node.sessions().find(id),
            new RespWriters(),
            new ScriptHost(System::nanoTime, 1 << 20),
            node.workers(),
            () -> TIMEOUT_MS);
    transactions =
        new Transactions(
            host, slots.slotCheck(), node.durable()::exportsSlots, new SplittableRandom(seed));
    node.services = new NodeServices(null, this, transactions, null, () -> 0, () -> false);
    // The process has no sessions yet.
    scheduler.execute(this::serveReplicaReads);
  }

  private void serveReplicaReads() {
    ReadBarriers barriers =
        new ReadBarriers(node.durable(), scheduler, node.router(), () -> BARRIER_TIMEOUT_MS);
    ReplicaReads reads = new ReplicaReads(barriers::request, () -> false);
    reads.requireFor(Set.of(USER));
    node.sessions().serveReplicaReads(reads);
  }

  AdmissionCheck check() {
    return transactions.check();
  }

  /** Does nothing once the process has died. */
  void execute(Runnable task) {
    scheduler.execute(task);
  }

  CompletableFuture<Reply> handle(Request request) {
    return transactions.handle(request);
  }

  /** Whether a node has no draft, lock, wakeup, prepare or decision, and no memory for one. */
  static boolean isIdle(SimNode node) {
    Shard shard = node.shard();
    return shard.state().showsData()
        && shard.limits().locks == null
        && !shard.keyspaces().hasPins()
        && shard.stalledCount() == 0
        && TransactionRecords.of(shard.keyspaces()).heapBytes() == 0
        && shard.memory().budget().usedBytes(MemoryBudget.Use.REQUESTS) == 0
        && shard.memory().budget().usedBytes(MemoryBudget.Use.TEMPORARY) == 0;
  }

  @Override
  public String ownId() {
    calls.onUse.run();
    return slots.shardId();
  }

  @Override
  public Map<String, SlotSet> owners() {
    calls.onUse.run();
    Map<String, SlotSet> owners = new TreeMap<>(Map.of(ownId(), SimCluster.owned(node)));
    slots.others().forEach(other -> owners.put(other.id(), other.slots()));
    return owners;
  }

  @Override
  public boolean serves(int slot) {
    calls.onUse.run();
    return slots.serves(slot);
  }

  @Override
  public boolean isRemoved(String shard) {
    return false;
  }

  @Override
  public boolean mayCall() {
    calls.onUse.run();
    return true;
  }

  @Override
  public long appliedIndex() {
    return node.durable().appliedIndex();
  }

  @Override
  public CompletableFuture<Reply> call(String shard, Request request, long timeoutMs) {
    calls.onUse.run();
    return calls.call(this, SimSlotNode.numberOf(shard), request, timeoutMs);
  }

  @Override
  public boolean hasAllSlots() {
    return false;
  }

  @Override
  public boolean isPartial(CommandSpec spec, Args args, int database) {
    return spec.listsDatabase();
  }
}
