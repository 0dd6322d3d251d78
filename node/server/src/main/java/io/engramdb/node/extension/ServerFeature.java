package io.engramdb.node.extension;

import io.engramdb.node.checkpoint.DiskSpace;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.metrics.ShardMetrics;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.ReadBarrier;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A feature that also takes part in running shards. It is listed like any {@link Feature}. */
public interface ServerFeature extends Feature {

  /**
   * What a feature may use of one data node or snapshotter.
   *
   * @param config unsubscribes its listeners when the shard restarts
   * @param clusterView null unless cluster mode is enabled
   * @param readBarriers lets a replica wait until it has every acknowledged change
   * @param memberMessages reaches the members of this shard, by name
   * @param clusterMessages reaches the nodes of other shards, by log address
   * @param directory the member's {@code dir}, in which a feature may have a subdirectory
   * @param stopTasks see {@link #onStop}
   */
  record Host(
      Shard shard,
      ShardScheduler scheduler,
      ConfigScope config,
      UserRegistry users,
      ShardStatus status,
      ShardMetrics metrics,
      @Nullable Supplier<ClusterView> clusterView,
      ClusterNews news,
      Supplier<ReadBarrier> readBarriers,
      MessageRouter memberMessages,
      MessageRouter clusterMessages,
      Path directory,
      DiskSpace disk,
      boolean isSnapshotter,
      Consumer<Runnable> stopTasks) {

    /**
     * Runs a task when the shard stops or restarts, after its ports and its log are closed. The
     * task does not run on the shard thread, and may block for a few seconds.
     */
    public void onStop(Runnable task) {
      stopTasks.accept(task);
    }
  }

  /**
   * Registers message handlers and listeners. Called for each shard and again when it restarts,
   * before it loads its data.
   *
   * @return the commands that need the host. Tools do not know them, so they must not be logged
   */
  List<CommandFamily> install(Host host);
}
