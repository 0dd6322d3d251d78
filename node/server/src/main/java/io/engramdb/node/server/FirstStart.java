package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.StorageNames;
import io.engramdb.node.encryption.DataKeys;
import io.engramdb.node.net.HttpEndpoint;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.LogBootstrap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs {@code log-bootstrap} before a member starts, and answers health probes meanwhile. */
@NullMarked
final class FirstStart {
  private FirstStart() {}

  static void awaitLog(Configuration configuration, BooleanSupplier cancelled)
      throws ConfigException, IOException {
    if (!configuration.flag("log-bootstrap")) {
      return;
    }
    TxLogConfig log = LogSettings.of(configuration).log();
    String keyFile = configuration.text(DataKeys.DIRECTIVE);
    if (!keyFile.isEmpty() && log.selfMember().role() != Member.Role.LOG_VOTER) {
      // An invalid file must refuse the start before a log is created.
      KeyRing.read(Path.of(keyFile), DataKeys.DIRECTIVE);
    }
    boolean empty = TxLogConfig.isUnused(log.directory());
    // Founders with different snapshots would diverge.
    if (empty
        && !TxLogConfig.isUnused(log.directory().resolveSibling(StorageNames.SNAPSHOT_DIRECTORY))) {
      throw new IOException(
          log.directory().getParent()
              + " has snapshots but no log; move the whole directory away to rejoin as a new"
              + " member");
    }
    LogBootstrap bootstrap = new LogBootstrap(log);
    try (HttpEndpoint _ = empty ? openProbes(configuration, bootstrap) : null) {
      bootstrap.run(cancelled);
    }
  }

  private static @Nullable HttpEndpoint openProbes(
      Configuration configuration, LogBootstrap bootstrap) throws IOException {
    int port = (int) configuration.number("metrics-port");
    return port == 0
        ? null
        : new HttpEndpoint(
            configuration.text("metrics-bind"),
            port,
            Map.of(
                "/health/live",
                () -> HttpEndpoint.Page.text(200, "empty disk"),
                "/health/ready",
                () -> HttpEndpoint.Page.text(503, bootstrap.status())));
  }
}
