package io.engramdb.node.server;

import io.engramdb.node.cluster.SlotCheck;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.RespWriters;
import io.engramdb.node.shard.Workers;
import io.engramdb.node.transaction.PeerShards;
import io.engramdb.node.transaction.Transactions;
import io.engramdb.node.transaction.common.TransactionHost;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** Lets a shard of a cluster take part in transactions across shards. */
@NullMarked
final class TransactionAssembly {
  private TransactionAssembly() {}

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
    PeerShards shards =
        new PeerShards(
            storage.shard(),
            peers.asPeers(context, storage, status),
            status,
            status::serves,
            mayCall);
    TransactionHost host =
        new TransactionHost(
            storage.shard(),
            context.scheduler(),
            shards,
            clients.hub(),
            clients.sessions()::find,
            new RespWriters(),
            clients.scripts(),
            Workers.SYSTEM,
            () -> configuration.number("endpoint-timeout-ms"));
    Transactions transactions =
        new Transactions(
            host,
            new SlotCheck(status::view, status::serves),
            storage.durable()::exportsSlots,
            new SplittableRandom());
    shards.serve(transactions);
    context.stopTasks().add(transactions::stop);
    context.metrics().sources().add(transactions.metrics());
    return transactions;
  }
}
