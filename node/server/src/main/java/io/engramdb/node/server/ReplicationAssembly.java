package io.engramdb.node.server;

import io.engramdb.node.feed.ReplicaFeeds;
import io.engramdb.node.replication.Follower;
import io.engramdb.node.replication.RestoreSockets;
import java.time.InstantSource;

/** Data exchange with servers outside the shard: PSYNC, REPLICAOF and MIGRATE. */
record ReplicationAssembly(
    ReplicaFeeds feeds, SourceSettings sources, Follower follower, RestoreSockets restoreSockets) {

  static ReplicationAssembly create(
      ShardContext context, StorageAssembly storage, ClientAssembly clients) {
    ReplicaFeeds feeds =
        new ReplicaFeeds(
            context.configuration(),
            storage.snapshots(),
            storage.durable(),
            clients.sessions(),
            storage.records(),
            context.features(),
            context.scheduler());
    SourceSettings sources = new SourceSettings(context.configuration(), feeds);
    Follower follower =
        new Follower(storage.shard(), context.scheduler(), sources, InstantSource.system());
    RestoreSockets restoreSockets = new RestoreSockets(context.metrics().node());
    context.tasks().add(restoreSockets::closeIdle);
    context.tasks().add(follower::look);
    return new ReplicationAssembly(feeds, sources, follower, restoreSockets);
  }

  void close() {
    feeds.close();
    follower.close();
    restoreSockets.close();
  }
}
