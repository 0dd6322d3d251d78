package io.engramdb.node.server;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotCheck;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.extension.Peers;
import io.engramdb.node.extension.PrimaryCall;
import io.engramdb.node.net.RespWriters;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.Host;
import io.engramdb.node.transaction.Shards;
import io.engramdb.node.transaction.Transactions;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Lets a shard of a cluster take part in transactions across shards. */
@NullMarked
final class TransactionAssembly implements Shards {
  private final Shard shard;
  private final ShardPicture status;
  private final Peers peers;
  private final boolean mayCall;
  private @Nullable PrimaryCall<Request, Reply> primaries;

  private TransactionAssembly(Shard shard, ShardPicture status, Peers peers, boolean mayCall) {
    this.shard = shard;
    this.status = status;
    this.peers = peers;
    this.mayCall = mayCall;
  }

  static Transactions install(
      ShardContext context,
      StorageAssembly storage,
      PeerAssembly peers,
      ClientAssembly clients,
      ShardPicture status)
      throws ConfigException {
    Configuration configuration = context.configuration();
    boolean mayCall =
        ClusterTrust.isLaneTrusted(configuration) || !ClusterTrust.secret(configuration).isEmpty();
    TransactionAssembly shards =
        new TransactionAssembly(
            storage.shard(), status, peers.asPeers(context, storage, status), mayCall);
    Host host =
        new Host(
            storage.shard(),
            context.scheduler(),
            shards,
            clients.hub(),
            clients.sessions()::find,
            new RespWriters(),
            () -> configuration.number("endpoint-timeout-ms"));
    Transactions transactions =
        new Transactions(
            host,
            new SlotCheck(status::view, status::serves),
            storage.durable()::exportsSlots,
            new SplittableRandom());
    shards.primaries = shards.peers.serve(Transactions.CALL, transactions::handle);
    return transactions;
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
    return status.serves(slot);
  }

  @Override
  public boolean isRemoved(String other) {
    CatalogPort catalog = shard.limits().catalog;
    return catalog != null
        && catalog.state().removedShards().contains(other);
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
