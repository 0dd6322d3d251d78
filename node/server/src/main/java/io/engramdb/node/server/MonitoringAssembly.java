package io.engramdb.node.server;

import com.sun.management.GcInfo;
import io.engramdb.node.base.HeapPacer;
import io.engramdb.node.commands.ShardServices;
import io.engramdb.node.metrics.CommandStats;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.monitoring.CollectorPauses;
import io.engramdb.node.monitoring.HealthMetrics;
import io.engramdb.node.monitoring.MemberGauges;
import io.engramdb.node.monitoring.MonitoringPages;
import io.engramdb.node.monitoring.StallFailover;
import io.engramdb.node.monitoring.StallWatchdog;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import java.lang.management.MemoryUsage;

/** A shard's metrics, health pages and stall detection. */
record MonitoringAssembly(MonitoringPages pages, StallWatchdog watchdog, CollectorPauses pauses) {

  static MonitoringAssembly create(
      ShardContext context,
      StorageAssembly storage,
      PeerAssembly peers,
      ShardPicture status,
      ShardServices services,
      RespServer server,
      ClientTls tls) {
    Shard shard = storage.shard();
    ShardScheduler scheduler = context.scheduler();
    NodeMetrics metrics = context.metrics().node();
    CommandStats commands = context.metrics().commands();
    StallWatchdog watchdog =
        new StallWatchdog(
            context.configuration(),
            context.settings().self().name(),
            new StallWatchdog.Watched(
                scheduler::execute,
                commands::processed,
                () -> shard.state().leads(),
                server.sockets()),
            new StallFailover(
                storage.log(),
                storage.members()::otherDataMembers,
                peers.silent(),
                ProcessEnd::fatal),
            peers.silent(),
            ProcessEnd::fatal);
    ScriptHost scripts = services.scripts();
    scripts.whileBusy(
        () -> {
          watchdog.scriptIsResponsive();
          shard.lookAround(scripts, context.threads()::pollSockets);
        });
    PeriodicTasks tasks = context.tasks();
    tasks.add(
        () ->
            metrics.sample(
                scheduler.wallMs(), commands.processed(), shard.keyspaces().usedBytes()));
    return new MonitoringAssembly(
        new MonitoringPages(
            services,
            shard::keyspaces,
            scheduler,
            new MemberGauges(storage.log(), tls::certificateExpiry),
            new HealthMetrics(
                context.configuration(),
                status,
                status::shardId,
                () -> status.view().ownShard().slots().size(),
                context.budget(),
                storage.diskWatch()),
            watchdog,
            storage.log()::isCurrent,
            shard.indexRebuilds()::isRunning),
        watchdog,
        new CollectorPauses(pause -> paused(pause, metrics, context.budget().pacer())));
  }

  private static void paused(GcInfo pause, NodeMetrics metrics, HeapPacer pacer) {
    metrics.paused(pause.getDuration(), System.currentTimeMillis());
    // Another collector, chosen with ENGRAM_JAVA_OPTS, has no such pool.
    MemoryUsage old = pause.getMemoryUsageAfterGc().get("G1 Old Gen");
    if (old != null) {
      pacer.collected(old.getUsed(), Runtime.getRuntime().maxMemory());
    }
  }

  void start() {
    watchdog.start();
    pauses.start();
  }

  void close() {
    watchdog.close();
    pauses.close();
  }
}
