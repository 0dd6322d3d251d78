package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Diagnostics;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SnapshotStoreStatus;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.time.Instant;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the diagnostics of a data node or snapshotter. */
public record DiagnosticsReader(
    Configuration configuration,
    ShardInvoker invoker,
    ShardStatus status,
    UserRegistry users,
    RatisTxLog log,
    Supplier<@Nullable Instant> clientCertificateExpiry,
    LongSupplier scrapedMs,
    LongSupplier shardTimeMs) {

  /** Returns whether a full node evicts keys instead of refusing writes. */
  public static boolean evicts(Configuration configuration) {
    return configuration.number("maxmemory") > 0
        && !configuration.text("maxmemory-policy").equals("noeviction");
  }

  Diagnostics read() {
    SnapshotStoreStatus store = invoker.call(status::snapshotStore);
    return ProcessDiagnostics.read(
            configuration, log.certificateExpiry(), clientCertificateExpiry.get())
        .setPlaintextClientPort(configuration.number("port") != 0)
        .setUsersWithoutPassword(
            users.all().stream().filter(user -> user.enabled() && user.anyPassword()).count())
        .setDebugEnabled(
            configuration.text("enable-debug-command").equals("yes")
                || configuration.text("enable-protected-configs").equals("yes"))
        .setEvictionEnabled(evicts(configuration))
        .setDailyBackupEnabled(store.configured())
        .setDailyBackupFailing(!store.lastError().isEmpty())
        .setDailyBackupWindow(configuration.text("snapshot-window"))
        .setArchiveIntervalMs(configuration.number("archive-interval-ms"))
        .setMetricsEnabled(configuration.number("metrics-port") != 0)
        .setScrapedUnixMs(scrapedMs.getAsLong())
        .setShardTimeOffsetMs(shardTimeMs.getAsLong() - System.currentTimeMillis())
        .build();
  }
}
