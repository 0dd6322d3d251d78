package io.engramdb.node.cli;

import io.engramdb.node.restore.HistoryChoice;
import io.engramdb.node.restore.SnapshotFiles;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code engram snapshot export}. */
@Command(
    name = "export",
    description = {
      "Write a snapshot as a plain RDB file, which Redis 7.2 and Valkey load.",
      "It holds keys and function libraries, no users and no loaded scripts."
    },
    mixinStandardHelpOptions = true)
final class SnapshotExportCommand implements Callable<Integer> {
  @Mixin SnapshotOptions options;
  @Mixin OutputOptions output;

  @Parameters(index = "1", paramLabel = "PATH", description = "as list shows it, or: newest")
  String path = "";

  @Parameters(
      index = "2",
      paramLabel = "TARGET",
      description = "file:/path/name.rdb or s3://bucket/prefix/name.rdb; must not be there yet")
  String target = "";

  @Option(
      names = "--rdb-version",
      paramLabel = "V",
      description =
          "version of the file, as old servers need it: 9 for Redis 5.0, 10 for 7.0, 11 for 7.2, 12"
              + " for 7.4, 13 for 8.6, 14 for 8.8, 80 for Valkey 9 (default: 11)")
  int rdbVersion = RdbVersion.REDIS_7_2;

  @Override
  public Integer call() throws CliException {
    if (!RdbVersion.isWritable(rdbVersion)) {
      throw new ParameterException(
          options.spec.commandLine(),
          "--rdb-version is from 9 to 14, or 80 for Valkey 9, not " + rdbVersion);
    }
    StoreUrl to = SnapshotOptions.url(options.spec, target);
    if (!to.lastName().endsWith(".rdb")) {
      throw new ParameterException(
          options.spec.commandLine(), "the target's name ends in .rdb, not " + target);
    }
    return options.run(
        store -> {
          StoredSnapshot snapshot = HistoryChoice.find(store, path);
          long sizeBytes = SnapshotFiles.export(store, snapshot, rdbVersion, to);
          output.result(
              Map.of("target", to.toString(), "keys", snapshot.manifest().keys()),
              "%s: %d keys, %d bytes".formatted(to, snapshot.manifest().keys(), sizeBytes));
          return ExitCode.OK;
        });
  }
}
