package io.engramdb.node.server;

import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ProcessStatus;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.feature.Feature;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Connects the server-side parts of the features to a shard. */
@NullMarked
final class FeatureAssembly {
  private FeatureAssembly() {}

  /** Returns the commands that they add. */
  static List<CommandFamily> install(
      ShardContext context,
      StorageAssembly storage,
      PeerAssembly peers,
      ClientAssembly clients,
      ShardPicture status,
      ProcessStatus process) {
    ServerFeature.Host host =
        new ServerFeature.Host(
            storage.shard(),
            storage.durable(),
            status.shardId(),
            context.settings().log().shardId(),
            context.scheduler(),
            context.scope(),
            clients.users(),
            status,
            member -> isOnline(status.view().find(member.nodeId())),
            context.metrics(),
            process,
            context.clusterEnabled() ? status::view : null,
            peers.news(),
            peers.barriers()::request,
            peers.memberMessages(),
            peers.clusterMessages(),
            context.settings().log().directory().resolveSibling("."),
            storage.diskWatch(),
            context.dataKeys()::openStore,
            context.dataKeys()::ring,
            context.isSnapshotter(),
            context.stopTasks()::add);
    List<CommandFamily> commands = new ArrayList<>();
    for (Feature feature : context.features().all()) {
      if (feature instanceof ServerFeature server) {
        for (CommandFamily family : server.install(host)) {
          commands.add(table -> table.include(family, server.module()));
        }
      }
    }
    return commands;
  }

  private static boolean isOnline(@Nullable ClusterNode node) {
    return node != null && node.online();
  }
}
