package io.engramdb.node.extension;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.shard.Shard;
import java.util.List;

/** A feature that also takes part in running shards. It is listed like any {@link Feature}. */
public interface ServerFeature extends Feature {

  /**
   * What a feature may use of one data node or snapshotter.
   *
   * @param memberMessages reaches the members of this shard, by name
   * @param clusterMessages reaches the nodes of other shards, by log address
   */
  record Host(Shard shard, MessageRouter memberMessages, MessageRouter clusterMessages) {}

  /**
   * Registers message handlers and listeners. Called for each shard and again when it restarts,
   * before it loads its data.
   *
   * @return the commands that need the host. Tools do not know them, so they must not be logged
   */
  List<CommandFamily> install(Host host);
}
