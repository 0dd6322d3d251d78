package io.engramdb.node.commands;

import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ArchiveStatus;
import io.engramdb.node.command.AttachedReplica;
import io.engramdb.node.command.BlockingStatus;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.ClientTotals;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.LoadStatus;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ProcessStatus;
import io.engramdb.node.command.ServerIdentity;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.command.SnapshotStoreStatus;
import io.engramdb.node.command.SnapshotTraffic;
import io.engramdb.node.command.SourceStatus;
import io.engramdb.node.engine.KeyCounts;
import io.engramdb.node.engine.KeyspaceStats;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicationSource;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.StoredScripts;
import io.engramdb.node.metrics.CommandStats;
import io.engramdb.node.metrics.LatencyHistogram;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.metrics.Safepoints;
import io.engramdb.node.metrics.SharedLatencyHistogram;
import io.engramdb.node.script.ScriptHost;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The text of INFO. Field names are those that monitoring tools read; a field that this server has
 * no true value for is left out, unless tools require it and zero is the truth. Made for one
 * request.
 */
final class ServerReport {

  private static final Set<String> DEFAULT_SECTIONS =
      Set.of(
          "server",
          "clients",
          "memory",
          "persistence",
          "stats",
          "replication",
          "cpu",
          "hotkeys",
          "modules",
          "errorstats",
          "cluster",
          "keyspace",
          "keysizes",
          "flash",
          "raft");

  private static final String NO_REPLICATION_ID = "0".repeat(40);

  private final ShardServices services;
  private final ShardStatus status;
  private final ProcessStatus process;
  private final NodeMetrics metrics;
  private final Keyspaces keyspaces;
  private final @Nullable CatalogPort catalog;
  private final long nowMs;
  private final boolean standalone;
  private final boolean hasRedis8Fields;

  /** Inside a transaction or script, the endpoint cannot add the keys of the other shards. */
  private final boolean seesOneShard;

  private final StringBuilder text = new StringBuilder(8192);

  ServerReport(ShardServices services, ExecutionContext context) {
    this.services = services;
    this.status = services.status();
    this.process = services.process();
    this.metrics = services.metrics().node();
    this.keyspaces = context.keyspaces();
    this.catalog = context.catalog();
    this.nowMs = context.nowMs();
    this.standalone = services.cluster() == null || context.client().viaEndpoint;
    this.hasRedis8Fields = context.hasRedis8Fields();
    this.seesOneShard =
        context.client().viaEndpoint && !context.mayDefer() && context.seesOneShard();
  }

  /**
   * The report.
   *
   * @param wanted names of sections in lower case, {@code default}, {@code all}, {@code
   *     everything}; none means default
   */
  String text(Set<String> wanted) {
    section(wanted, "server", "Server", this::server);
    section(wanted, "clients", "Clients", this::clients);
    section(wanted, "memory", "Memory", this::memory);
    section(wanted, "persistence", "Persistence", this::persistence);
    section(wanted, "stats", "Stats", this::stats);
    section(wanted, "replication", "Replication", this::replication);
    section(wanted, "cpu", "CPU", this::cpu);
    section(wanted, "modules", "Modules", this::modules);
    section(wanted, "commandstats", "Commandstats", this::commandStats);
    section(wanted, "errorstats", "Errorstats", this::errorStats);
    section(wanted, "latencystats", "Latencystats", this::latencyStats);
    section(wanted, "cluster", "Cluster", this::cluster);
    if (!seesOneShard) {
      section(wanted, "keyspace", "Keyspace", this::keyspace);
      section(wanted, "keysizes", "Keysizes", () -> KeySizesReport.write(keyspaces, this::line));
    }
    for (MetricSource source : services.metrics().sources()) {
      SourceInfo info = new SourceInfo(source, this::line);
      boolean asModule = hasRedis8Fields && source.isOfModule() && wanted.contains("modules");
      section(wanted, asModule ? "modules" : source.section(), info.title(), info::write);
    }
    section(wanted, "raft", "Raft", this::raft);
    if (catalog != null) {
      section(wanted, "catalog", "Catalog", () -> catalog.info().forEach(this::line));
    } else {
      section(wanted, "catalog", "Catalog", this::featureVersion);
    }
    return text.toString();
  }

  private void featureVersion() {
    line("feature_version", keyspaces.features().current().number());
    line("feature_version_supported", FeatureVersion.LATEST.number());
  }

  private void modules() {
    for (ModuleInfo module : services.table().get().modules(keyspaces.features().current())) {
      line("module", ModuleListing.infoValue(module, hasRedis8Fields));
    }
  }

  private void section(Set<String> wanted, String name, String title, Runnable content) {
    boolean standard = DEFAULT_SECTIONS.contains(name);
    boolean shown =
        wanted.contains(name)
            || wanted.contains("everything")
            || wanted.contains("all")
            || ((wanted.isEmpty() || wanted.contains("default")) && standard);
    if (shown) {
      if (!text.isEmpty()) {
        text.append("\r\n");
      }
      text.append("# ").append(title).append("\r\n");
      content.run();
    }
  }

  private void line(String name, Object value) {
    text.append(name).append(':').append(value).append("\r\n");
  }

  private void line(String name, long value) {
    text.append(name).append(':').append(value).append("\r\n");
  }

  private void decimal(String name, double value, int digits) {
    line(name, FixedPoint.text(value, digits));
  }

  /** A size in bytes and once more in a readable form. */
  private void size(String name, long sizeBytes) {
    line(name, sizeBytes);
    line(name + "_human", human(sizeBytes));
  }

  static String human(long sizeBytes) {
    if (sizeBytes < 1024) {
      return sizeBytes + "B";
    }
    double value = sizeBytes;
    int unit = -1;
    while (value >= 1024 && unit < 4) {
      value /= 1024;
      unit++;
    }
    return FixedPoint.text(value, 2) + "KMGTP".charAt(unit);
  }

  private void server() {
    long uptimeSeconds = Math.max(0, nowMs - process.startedMs()) / 1000;
    ServerIdentity identity =
        ServerIdentity.of(services.configuration().text(ServerIdentity.DIRECTIVE));
    String mode = standalone ? "standalone" : "cluster";
    line("redis_version", identity.redisVersion());
    // Zeros, as a release of Redis has them: tools read the lines.
    line("redis_git_sha1", "00000000");
    line("redis_git_dirty", 0);
    line("engram_version", process.version());
    line("redis_build_id", BuildInfo.id());
    line("server_name", identity.isValkey() ? identity.server() : "engram");
    // Valkey has only server_mode, which the clients of Redis do not read.
    line("redis_mode", mode);
    if (identity.isValkey()) {
      line("server_mode", mode);
      line("valkey_version", identity.version());
      line("valkey_release_stage", "ga");
    }
    line("os", System.getProperty("os.name") + " " + System.getProperty("os.version"));
    line("arch_bits", 64);
    line("java_version", Runtime.version());
    line("process_id", process.processId());
    line("process_supervised", "no");
    line("run_id", process.runId());
    line("tcp_port", process.port() == 0 ? process.tlsPort() : process.port());
    line("server_time_usec", nowMs * 1000);
    line("uptime_in_seconds", uptimeSeconds);
    line("uptime_in_days", uptimeSeconds / 86_400);
    line("hz", services.configuration().number("hz"));
    line("configured_hz", services.configuration().number("hz"));
    line("executable", process.executable());
    line("config_file", process.configFile());
    line("io_threads_active", services.configuration().number("io-threads") > 1 ? 1 : 0);
    line("availability_zone", status.self().zone());
    line("node_name", status.self().name());
    line("node_id", status.self().nodeId());
  }

  private void clients() {
    line("connected_clients", metrics.connectedClients);
    line("cluster_connections", 0);
    line("maxclients", services.configuration().number("maxclients"));
    line("client_recent_max_input_buffer", metrics.clientInput.value());
    line("client_recent_max_output_buffer", metrics.clientOutput.value());
    line("blocked_clients", status.waitingClients());
    line("tracking_clients", services.metrics().node().trackingClients);
    line("pubsub_clients", services.metrics().node().pubsubClients);
    line("watching_clients", status.clientTotals().watching());
    BlockingStatus blocking = status.blocking();
    line("clients_in_timeout_table", blocking.clientsWithTimeout());
    line("total_blocking_keys", blocking.keys());
    line("total_blocking_keys_on_nokey", blocking.keysOnNoKey());
  }

  private void memory() {
    long used = keyspaces.usedBytes();
    long dataset = keyspaces.dataSizeBytes();
    long peak = Math.max(metrics.peakUsedBytes, used);
    long resident = process.residentBytes();
    size("used_memory", used);
    size("used_memory_rss", resident);
    size("used_memory_peak", peak);
    line("used_memory_peak_perc", percent(used, peak));
    line("used_memory_overhead", used - dataset);
    line("used_memory_startup", 0);
    line("used_memory_dataset", dataset);
    line("used_memory_dataset_perc", percent(dataset, used));
    size("used_memory_heap", process.heapUsedBytes());
    size("max_memory_heap", process.heapMaxBytes());
    size("used_memory_direct", process.directBytes());
    size("total_system_memory", process.systemMemoryBytes());
    scripts();
    size("maxmemory", services.configuration().number("maxmemory"));
    line("maxmemory_policy", services.configuration().text("maxmemory-policy"));
    decimal("mem_fragmentation_ratio", used == 0 ? 0 : (double) resident / used, 2);
    line("mem_fragmentation_bytes", Math.max(0, resident - used));
    line("allocator_frag_bytes", keyspaces.spareBytes());
    line("mem_allocator", "jvm");
    // The data are weighed alone, so there is nothing to take off.
    line("mem_not_counted_for_evict", 0);
    ClientTotals clients = status.clientTotals();
    line("mem_clients_slaves", clients.replicaBytes());
    line("mem_clients_normal", clients.normalBytes());
    line("mem_aof_buffer", status.bytesInFlight());
    line("active_defrag_running", 0);
    // The collector frees memory, without a queue.
    line("lazyfree_pending_objects", 0);
    line("lazyfreed_objects", keyspaces.stats().lazilyFreed);
    MemoryBudget budget = process.budget();
    line("mem_budget_capacity", budget.capacityBytes());
    line("mem_budget_available", budget.availableBytes());
    line("mem_budget_data_limit", budget.currentDataLimitBytes());
    line("mem_collector_write_delays", budget.pacer().delays());
    for (MemoryBudget.Use use : MemoryBudget.Use.values()) {
      line("mem_budget_" + use.label(), budget.usedBytes(use));
    }
  }

  /** One interpreter runs scripts and functions: its memory stands in the first line of both. */
  private void scripts() {
    ScriptHost host = services.scripts();
    StoredScripts stored = keyspaces.scripts();
    long interpreter = host.reportedBytes();
    long scriptBytes = stored.scriptBytes() + host.scripts().evaluatedBytes();
    size("used_memory_lua", interpreter);
    line("used_memory_vm_eval", interpreter);
    line("used_memory_scripts_eval", scriptBytes);
    line("number_of_cached_scripts", host.scripts().count(stored));
    line("number_of_functions", host.functions().functionCount(stored));
    line("number_of_libraries", stored.libraries().size());
    line("used_memory_vm_functions", 0);
    size("used_memory_vm_total", interpreter);
    line("used_memory_functions", stored.libraryBytes());
    size("used_memory_scripts", scriptBytes + stored.libraryBytes());
  }

  private static String percent(long part, long whole) {
    return FixedPoint.text(whole == 0 ? 0 : part * 100.0 / whole, 2) + '%';
  }

  private void snapshotStore() {
    SnapshotStoreStatus store = status.snapshotStore();
    line("snapshot_store_enabled", store.configured() ? 1 : 0);
    line("snapshot_store_uploading", store.uploading() ? 1 : 0);
    line("snapshot_store_last_time", store.newestMs() / 1000);
    line("snapshot_store_age_sec", store.newestMs() == 0 ? -1 : (nowMs - store.newestMs()) / 1000);
    line("snapshot_store_last_verified_time", store.verifiedMs() / 1000);
    line("snapshot_store_uploads", store.stored());
    line("snapshot_store_missed_windows", store.missedWindows());
    line("snapshot_store_last_error", store.lastError());
  }

  private void archive() {
    ArchiveStatus archive = status.archive();
    line("archive_enabled", archive.configured() ? 1 : 0);
    line("archive_status", archive.word());
    line("archive_index", archive.index());
    line("archive_covered_time", archive.coveredMs() / 1000);
    line("archive_lag_sec", archive.lagMs() / 1000);
    line("archive_lag_bytes", archive.lagBytes());
    line("archive_segments", archive.segments());
    line("archive_gaps", archive.gaps());
    line("archive_last_error", archive.lastError());
  }

  private void loadProgress() {
    LoadStatus load = status.loadStatus();
    if (load != null) {
      line("loading_start_time", load.startMs() / 1000);
      line("loading_phase", load.phase());
      line("loading_total_bytes", load.totalBytes());
      line("loading_loaded_bytes", load.loadedBytes());
      decimal("loading_loaded_perc", load.percent(), 2);
      line("loading_eta_seconds", load.etaSeconds());
    }
  }

  private void persistence() {
    line("loading", status.loading() ? 1 : 0);
    line("async_loading", 0);
    loadProgress();
    SnapshotStatus snapshots = status.snapshots();
    boolean saving = snapshots.running();
    line("current_save_keys_processed", snapshots.shownKeys());
    line("current_save_keys_total", snapshots.totalKeys());
    line("rdb_changes_since_last_save", keyspaces.writes().total() - snapshots.savedChanges());
    line("rdb_bgsave_in_progress", saving ? 1 : 0);
    line("rdb_last_save_time", snapshots.lastSavedMs() / 1000);
    line("rdb_last_bgsave_status", snapshots.lastFailed() ? "err" : "ok");
    line(
        "rdb_last_bgsave_time_sec",
        snapshots.lastTookMs() < 0 ? -1 : snapshots.lastTookMs() / 1000);
    line(
        "rdb_current_bgsave_time_sec",
        saving ? Math.max(0, (nowMs - snapshots.startedMs()) / 1000) : -1);
    line("rdb_saves", snapshots.saves());
    line("snapshot_index", snapshots.savedIndex());
    line("snapshot_size_bytes", snapshots.savedSizeBytes());
    snapshotStore();
    archive();
    SnapshotTraffic traffic = status.snapshotTraffic();
    line("snapshot_floor_index", traffic.floorIndex());
    line("snapshot_fetch_in_progress", traffic.fetching() ? 1 : 0);
    line("snapshots_fetched", traffic.fetched());
    line("snapshot_fetched_bytes", traffic.fetchedBytes());
    line("snapshot_sent_bytes", traffic.sentBytes());
    // The replicated log is what tools know as the append-only file, flushed at every write.
    line("aof_enabled", 1);
    line("aof_rewrite_in_progress", 0);
    line("aof_rewrite_scheduled", 0);
    line("aof_last_rewrite_time_sec", -1);
    line("aof_current_rewrite_time_sec", -1);
    line("aof_last_bgrewrite_status", "ok");
    line("aof_last_write_status", "ok");
    line("aof_current_size", status.logSizeBytes());
    line("aof_base_size", 0);
    line("aof_pending_rewrite", 0);
    line("aof_buffer_length", status.bytesInFlight());
  }

  private void stats() {
    KeyspaceStats keys = keyspaces.stats();
    line("total_connections_received", metrics.connectionsReceived);
    line("total_commands_processed", services.metrics().commands().processed());
    line("instantaneous_ops_per_sec", Math.round(metrics.operationsPerSecond()));
    line("total_net_input_bytes", metrics.netInputBytes);
    line("total_net_output_bytes", metrics.netOutputBytes);
    decimal("instantaneous_input_kbps", metrics.inputBytesPerSecond() / 1024, 2);
    decimal("instantaneous_output_kbps", metrics.outputBytesPerSecond() / 1024, 2);
    line("rejected_connections", metrics.connectionsRejected);
    line("sync_full", 0);
    line("sync_partial_ok", 0);
    line("sync_partial_err", 0);
    line("expired_keys", keys.expiredKeys);
    line("expired_subkeys", keys.expiredFields);
    line("expire_cycle_cpu_milliseconds", metrics.expireTotalNs / 1_000_000);
    line("evicted_keys", keys.evictedKeys);
    line("evicted_clients", metrics.evictedClients);
    line("keyspace_hits", keys.hits);
    line("keyspace_misses", keys.misses);
    line("pubsub_channels", services.metrics().node().pubsubChannels);
    line("pubsub_patterns", services.metrics().node().pubsubPatterns);
    line("pubsubshard_channels", services.metrics().node().pubsubShardChannels);
    line("latest_fork_usec", 0);
    line("total_forks", 0);
    line("migrate_cached_sockets", services.metrics().node().keptMigrationSockets);
    line("slave_expires_tracked_keys", 0);
    line("active_defrag_hits", 0);
    line("active_defrag_misses", 0);
    line("tracking_total_keys", services.metrics().node().trackedKeys);
    line("tracking_total_items", services.metrics().node().trackedItems);
    line("tracking_total_prefixes", services.metrics().node().trackedPrefixes);
    line("acl_access_denied_auth", metrics.deniedLogins);
    line("acl_access_denied_cmd", metrics.deniedCommands);
    line("acl_access_denied_key", metrics.deniedKeys);
    line("acl_access_denied_channel", metrics.deniedChannels);
    line("acl_access_denied_tls_cert", metrics.deniedCertificates);
    line("acl_access_denied_db", metrics.deniedDatabases);
    line("unexpected_error_replies", 0);
    line("total_error_replies", services.metrics().errors().total());
    line("total_reads_processed", metrics.socketReads);
    line("total_writes_processed", metrics.socketWrites);
    line("client_query_buffer_limit_disconnections", metrics.queryLimitDisconnections);
    line("client_output_buffer_limit_disconnections", metrics.outputLimitDisconnections);
    line("eventloop_cycles", metrics.turns);
    line("eventloop_duration_sum", metrics.turnsTotalNs / 1000);
    line("eventloop_duration_cmd_sum", services.metrics().commands().totalNs() / 1000);
    line("slow_turns", metrics.slowTurns);
    line("longest_turn_usec", metrics.longestTurnNs / 1000);
    line("jvm_pauses", metrics.pauses.count());
    line("jvm_pause_total_ms", metrics.pauses.totalMs());
    line("jvm_pause_longest_ms", metrics.pauses.longestMs());
    Safepoints.Figures safepoints = Safepoints.read();
    line("jvm_safepoints", safepoints.count());
    line("jvm_safepoint_total_ms", safepoints.totalMs());
    line("jvm_safepoint_reach_ms", safepoints.reachMs());
  }

  private void replication() {
    ReplicationSource source = keyspaces.source();
    boolean follows = status.isPrimary() && source.exists();
    line("role", status.isPrimary() && !follows ? "master" : "slave");
    if (follows) {
      sourceLink(source);
    } else if (!status.isPrimary()) {
      primaryLink();
    }
    List<PeerPosition> replicas = ServerCommands.dataReplicas(status);
    List<AttachedReplica> attached = status.attachedReplicas();
    line("connected_slaves", replicas.size() + attached.size());
    int number = 0;
    for (PeerPosition each : replicas) {
      Endpoint member = status.announcedAsReplica(each.member());
      replica(
          number++, member.host(), member.port(), true, each.matchIndex(), each.lastContactMs());
    }
    for (AttachedReplica each : attached) {
      // Tools that follow the changes never say how far they are.
      long contactMs = each.lastContactMs() == 0 ? nowMs : each.lastContactMs();
      boolean online = each.sentIndex() > 0;
      replica(number++, each.host(), each.port(), online, each.sentIndex(), contactMs);
    }
    String shardId = services.configuration().text("shard-id");
    line("master_failover_state", status.failover().wireName());
    String ownId = shardId.isEmpty() ? process.runId() : shardId;
    line("master_replid", follows && source.isReached() ? source.replicationId() : ownId);
    line("master_replid2", NO_REPLICATION_ID);
    line("master_repl_offset", follows ? offsetOf(source) : ServerCommands.offset(status));
    line("second_repl_offset", -1);
    line("repl_backlog_active", 0);
    line("repl_backlog_size", 0);
    line("repl_backlog_first_byte_offset", 0);
    line("repl_backlog_histlen", 0);
  }

  private void replica(
      int number, String host, int port, boolean online, long offset, long lastContactMs) {
    line(
        "slave" + number,
        ("ip=" + host + ",port=" + port + ",state=" + (online ? "online" : "send_bulk"))
            + (",offset=" + offset + ",lag=" + secondsSince(lastContactMs)));
  }

  private void primaryLink() {
    ShardMember primary = status.primary();
    line("master_host", primary == null ? "" : status.announced(primary).host());
    line("master_port", primary == null ? 0 : status.announced(primary).port());
    line("master_link_status", primary == null ? "down" : "up");
    line(
        "master_last_io_seconds_ago",
        primary == null || status.primaryContactMs() == 0
            ? -1
            : secondsSince(status.primaryContactMs()));
    line("master_sync_in_progress", status.loading() ? 1 : 0);
    line("slave_read_repl_offset", status.lastIndex());
    line("slave_repl_offset", status.appliedIndex());
    line("slave_priority", services.configuration().number("replica-priority"));
    line("slave_read_only", 1);
    line("replica_announced", 1);
  }

  /** As that server's INFO tells it: a node of this make tells positions of its log. */
  private long offsetOf(ReplicationSource source) {
    SourceStatus link = status.source();
    return link != null && link.logIndex() >= 0 ? link.logIndex() : Math.max(0, source.offset());
  }

  /** The server that this primary follows. */
  private void sourceLink(ReplicationSource source) {
    SourceStatus link = status.source();
    boolean up = link != null && link.link() == SourceStatus.Link.CONNECTED;
    line("master_host", source.host());
    line("master_port", source.port());
    line("master_link_status", up ? "up" : "down");
    line(
        "master_last_io_seconds_ago",
        !up || link.lastHeardMs() == 0 ? -1 : secondsSince(link.lastHeardMs()));
    line("master_sync_in_progress", source.isLoading() ? 1 : 0);
    // As the source tells its own, so that tools see how far this is behind it.
    long offset = offsetOf(source);
    line("slave_read_repl_offset", Math.max(offset, link == null ? 0 : receivedFrom(link)));
    line("slave_repl_offset", offset);
    if (link != null && source.isLoading()) {
      line("master_sync_total_bytes", link.snapshotBytes());
      line("master_sync_read_bytes", link.loadedBytes());
    }
    if (link != null && !up) {
      line("master_link_down_since_seconds", secondsSince(link.downSinceMs()));
      line("master_link_last_error", link.lastError());
    }
    line("slave_priority", services.configuration().number("replica-priority"));
    line("slave_read_only", services.configuration().flag("replica-read-only") ? 1 : 0);
    line("replica_announced", 1);
  }

  private static long receivedFrom(SourceStatus link) {
    boolean inBytes = link.logIndex() < 0 && link.receivedLogIndex() < 0;
    return inBytes ? link.receivedOffset() : link.receivedLogIndex();
  }

  private long secondsSince(long timeMs) {
    return Math.max(0, nowMs - timeMs) / 1000;
  }

  private void cpu() {
    decimal("used_cpu_sys", process.cpuSystemUsec() / 1e6, 6);
    decimal("used_cpu_user", process.cpuUserUsec() / 1e6, 6);
    decimal("used_cpu_sys_children", 0, 6);
    decimal("used_cpu_user_children", 0, 6);
  }

  private void commandStats() {
    CommandStats commands = services.metrics().commands();
    for (CommandSpec spec : services.table().get().all()) {
      long calls = commands.calls(spec);
      if (calls == 0 && commands.rejectedCalls(spec) == 0 && commands.failedCalls(spec) == 0) {
        continue;
      }
      long usec = commands.elapsedNs(spec) / 1000;
      double usecPerCall = calls == 0 ? 0 : commands.elapsedNs(spec) / 1000.0 / calls;
      line(
          "cmdstat_" + spec.fullName(),
          ("calls=" + calls + ",usec=" + usec)
              + (",usec_per_call=" + FixedPoint.text(usecPerCall, 2))
              + (",rejected_calls=" + commands.rejectedCalls(spec))
              + (",failed_calls=" + commands.failedCalls(spec)));
    }
  }

  private void errorStats() {
    services
        .metrics()
        .errors()
        .forEach((code, count) -> line("errorstat_" + code.replace(':', '_'), "count=" + count));
  }

  private void latencyStats() {
    List<String> percentiles = services.configuration().words("latency-tracking-info-percentiles");
    for (CommandSpec spec : services.table().get().all()) {
      LatencyHistogram latency = services.metrics().commands().latency(spec);
      if (latency == null || latency.count() == 0) {
        continue;
      }
      StringBuilder values = new StringBuilder();
      for (String percentile : percentiles) {
        double usec = latency.percentileNs(Double.parseDouble(percentile)) / 1000.0;
        values.append(values.isEmpty() ? "" : ",");
        values.append('p').append(percentile).append('=').append(FixedPoint.text(usec, 3));
      }
      line("latency_percentiles_usec_" + spec.fullName(), values);
    }
  }

  private void cluster() {
    line("cluster_enabled", standalone ? 0 : 1);
  }

  private void keyspace() {
    for (int i = 0; i < keyspaces.count(); i++) {
      KeyCounts counts = keyspaces.database(i).visibleCounts();
      long hashes = counts.expiringHashes();
      if (counts.keys() > 0) {
        line(
            "db" + i,
            ("keys=" + counts.keys() + ",expires=" + counts.expiring())
                + (",avg_ttl=" + counts.averageTtlMs())
                + (hashes == 0 ? "" : ",subexpiry=" + hashes));
      }
    }
  }

  private void raft() {
    ShardMember primary = status.primary();
    line("raft_role", status.self().role().word());
    line("raft_state", status.stateName());
    line("raft_term", status.term());
    line("raft_epoch", status.epoch());
    line("raft_leader", primary == null ? "" : primary.name());
    line("raft_leader_address", primary == null ? "" : primary.host() + ':' + primary.port());
    line("raft_commit_index", status.commitIndex());
    line("raft_applied_index", status.appliedIndex());
    line("raft_last_index", status.lastIndex());
    line("raft_first_index", status.firstIndex());
    line("raft_record_sequence", status.recordSequence());
    line("raft_records_in_flight", status.recordsInFlight());
    line("raft_bytes_in_flight", status.bytesInFlight());
    line("raft_parked_replies", status.parkedReplies());
    line("raft_lease_remaining_ms", status.leaseRemainingMs());
    if (services.cluster() != null) {
      line("raft_slots", services.cluster().get().ownShard().slots());
      ShardSlots slots = keyspaces.slots();
      line("raft_slots_leaving", slots.leaving() == null ? "" : slots.leaving().slots());
      line("raft_slots_arriving", slots.arriving() == null ? "" : slots.arriving().slots());
    }
    line("raft_log_bytes", status.logSizeBytes());
    line("raft_log_disk_low", status.logDiskLow() ? 1 : 0);
    line("raft_records_appended", metrics.recordsAppended);
    line("raft_bytes_appended", metrics.bytesAppended);
    line("raft_promotions", metrics.promotions);
    line("raft_demotions", metrics.demotions);
    line("raft_commits", metrics.commitLatency.count());
    line("raft_commit_usec_sum", metrics.commitLatency.totalNs() / 1000);
    usec("raft_commit_usec_p50", metrics.commitLatency, 50);
    usec("raft_commit_usec_p99", metrics.commitLatency, 99);
    usec("raft_commit_usec_p999", metrics.commitLatency, 99.9);
    line("raft_commit_usec_max", metrics.commitLatency.longestNs() / 1000);
    line("raft_commit_usec_histogram", buckets(metrics.commitLatency));
    SharedLatencyHistogram flushes = metrics.flushLatency;
    line("raft_fsyncs", flushes.count());
    line("raft_fsync_usec_p50", flushes.percentileNs(50) / 1000);
    line("raft_fsync_usec_p99", flushes.percentileNs(99) / 1000);
    line("raft_fsync_usec_p999", flushes.percentileNs(99.9) / 1000);
    line("raft_fsync_usec_max", flushes.longestNs() / 1000);
    line("raft_members", status.members().size());
    List<PeerPosition> peers = status.peers();
    for (int i = 0; i < peers.size(); i++) {
      line("raft_peer" + i, peer(peers.get(i)));
    }
  }

  private String peer(PeerPosition peer) {
    ShardMember member = peer.member();
    return ("name=" + member.name() + ",zone=" + member.zone() + ",role=" + member.role().word())
        + (",state=" + (peer.online() ? "online" : "offline"))
        + (",match_index=" + peer.matchIndex())
        + (",lag=" + Math.max(0, status.lastIndex() - peer.matchIndex()));
  }

  private static String buckets(LatencyHistogram latency) {
    return latency.cumulativeCountsByMicros().entrySet().stream()
        .map(bucket -> bucket.getKey() + "=" + bucket.getValue())
        .collect(Collectors.joining(","));
  }

  private void usec(String name, LatencyHistogram latency, double percent) {
    line(name, latency.percentileNs(percent) / 1000);
  }
}
