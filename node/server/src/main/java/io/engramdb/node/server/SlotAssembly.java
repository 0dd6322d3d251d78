package io.engramdb.node.server;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.extension.Peers;
import io.engramdb.node.migration.MigrationCommands;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.resharding.InitialSlots;
import io.engramdb.node.resharding.SlotMover;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.Workers;
import java.nio.file.Path;
import java.util.List;

/** Slot ownership, slot moves and the exchange of topology with other shards. */
record SlotAssembly(SlotMover mover, MigrationCommands commands) {

  static SlotAssembly create(
      ShardContext context,
      StorageAssembly storage,
      PeerAssembly peers,
      ClientAssembly clients,
      SourceSettings sources,
      ShardPicture status,
      ClientTls tls) {
    Shard shard = storage.shard();
    ClusterNews news = peers.news();
    SlotMover mover =
        new SlotMover(
            shard,
            context.scheduler(),
            Workers.SYSTEM,
            new SlotNode(
                news,
                status,
                new ImportDialer(
                    sources,
                    tls,
                    clients.trust(),
                    message ->
                        context
                            .scheduler()
                            .execute(
                                () ->
                                    news.addresses()
                                        .forEach(to -> storage.log().cluster().send(to, message)))),
                clients.hub(),
                context.features(),
                Path.of(context.configuration().text("dir"))));
    peers
        .clusterMessages()
        .onShardThread(
            List.of(ClusterNews.TYPE),
            (_, message) -> {
              news.received(status.shardId(), message);
              mover.look();
            });
    if (context.clusterEnabled() && !context.isSnapshotter()) {
      SlotSet configured = SlotSet.parseOrNone(context.configuration().text("cluster-slots"));
      storage
          .durable()
          .onPromotion(() -> InitialSlots.logIfAbsent(shard, configured, news::others));
      PeriodicTasks tasks = context.tasks();
      tasks.add(mover::look);
      tasks.add(() -> news.look(status.report(), status.isPrimary() && mover.isSettled()));
    }
    Peers targets = peers.asPeers(context, storage, status);
    return new SlotAssembly(
        mover, new MigrationCommands(shard, context.scheduler(), status, targets, mover));
  }
}
