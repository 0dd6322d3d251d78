package io.engramdb.node.extension;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ProcessStatus;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.metrics.ShardMetrics;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardScheduler;
import java.util.List;
import java.util.function.Consumer;

/** A feature that also takes part in running shards. It is listed like any {@link Feature}. */
public interface ServerFeature extends Feature {

  /**
   * What a feature may use of one data node or snapshotter.
   *
   * @param durable the log, its retention and exports
   * @param config unsubscribes its listeners when the shard restarts
   * @param metrics takes the feature's sources of metrics and status
   * @param stopTasks see {@link #onStop}
   */
  record Host(
      FeatureShard shard,
      ShardLog durable,
      ShardScheduler scheduler,
      ConfigScope config,
      UserRegistry users,
      ShardStatus status,
      ShardMetrics metrics,
      ProcessStatus process,
      Peers peers,
      Storage storage,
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
