package io.engramdb.node.transaction;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.extension.Peers;
import io.engramdb.node.extension.PrimaryCall;
import io.engramdb.node.peer.CallType;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.common.Shards;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Reaches the other shards through a node's peer calls. */
public final class PeerShards implements Shards {
  private static final CallType<Request, Reply> CALL =
      new CallType<>("transaction", Request.parser(), Reply.parser());

  private final Shard shard;
  private final Peers peers;
  private final ShardStatus status;
  private final IntPredicate served;
  private final boolean mayCall;
  private @Nullable PrimaryCall<Request, Reply> primaries;

  public PeerShards(
      Shard shard, Peers peers, ShardStatus status, IntPredicate served, boolean mayCall) {
    this.shard = shard;
    this.peers = peers;
    this.status = status;
    this.served = served;
    this.mayCall = mayCall;
  }

  /** Passes the requests of other shards on. Call it once, before the log starts. */
  public void serve(Transactions transactions) {
    primaries = peers.serve(CALL, transactions::handle);
  }

  @Override
  public String ownId() {
    return peers.shardId();
  }

  @Override
  public Map<String, SlotSet> owners() {
    return peers.slotOwners();
  }

  @Override
  public boolean serves(int slot) {
    return served.test(slot);
  }

  @Override
  public boolean isRemoved(String other) {
    CatalogPort catalog = shard.services().catalog();
    return catalog != null && catalog.state().removedShards().contains(other);
  }

  @Override
  public boolean mayCall() {
    return mayCall;
  }

  @Override
  public long appliedIndex() {
    return status.appliedIndex();
  }

  @Override
  public CompletableFuture<Reply> call(String other, Request request, long timeoutMs) {
    return Objects.requireNonNull(primaries).call(other, request, timeoutMs);
  }
}
