package io.engramdb.node.server;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.extension.ServerFeature;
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
      ShardContext context, StorageAssembly storage, PeerAssembly peers) {
    ServerFeature.Host host =
        new ServerFeature.Host(storage.shard(), peers.memberMessages(), peers.clusterMessages());
    List<CommandFamily> commands = new ArrayList<>();
    for (Feature feature : context.features().all()) {
      if (feature instanceof ServerFeature server) {
        commands.addAll(server.install(host));
      }
    }
    return commands;
  }
}
