package io.engramdb.node.server;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ProcessStatus;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.extension.ShardLog;
import io.engramdb.node.extension.Storage;
import io.engramdb.node.feature.Feature;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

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
            storage.shard().forFeatures(),
            new ShardLog(storage.durable()),
            context.scheduler(),
            context.scope(),
            clients.users(),
            status,
            context.metrics(),
            process,
            peers.asPeers(context, storage, status),
            new Storage(
                context.settings().log().directory().resolveSibling("."),
                storage.diskWatch(),
                context.dataKeys()::ring,
                context.dataKeys()::openStore,
                context.settings().log().shardId()),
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
}
