package io.engramdb.node.server;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.encryption.DataKeys;
import io.engramdb.node.feature.Features;
import io.engramdb.node.metrics.ShardMetrics;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.spreading.ProcessHealth;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * What all assemblies of one {@link ShardRuntime} share.
 *
 * @param scope where to subscribe to configuration changes, so that a restart unsubscribes
 * @param tasks where to register periodic work
 * @param stopTasks run when the shard stops, after its log is closed
 * @param health shared by all members of a process
 * @param exit ends this member
 * @param dataKeys outlive a restart of the shard
 */
record ShardContext(
    ConfigScope scope,
    LogSettings settings,
    MemoryBudget budget,
    ShardThreads threads,
    PeriodicTasks tasks,
    List<Runnable> stopTasks,
    ShardMetrics metrics,
    Features features,
    ProcessHealth health,
    MemberExit exit,
    DataKeys dataKeys) {
  static ShardContext create(
      Configuration configuration,
      LogSettings settings,
      MemoryBudget budget,
      Features features,
      ProcessHealth health,
      MemberExit exit,
      DataKeys dataKeys) {
    ShardThreads threads = ShardThreads.create();
    return new ShardContext(
        new ConfigScope(configuration),
        settings,
        budget,
        threads,
        new PeriodicTasks(threads.scheduler()),
        new CopyOnWriteArrayList<>(),
        new ShardMetrics(),
        features,
        health,
        exit,
        dataKeys);
  }

  Configuration configuration() {
    return scope.configuration();
  }

  ShardScheduler scheduler() {
    return threads.scheduler();
  }

  boolean clusterEnabled() {
    return configuration().flag("cluster-enabled");
  }

  boolean isSnapshotter() {
    return settings.self().role() == MemberSetting.Role.SNAPSHOTTER;
  }
}
