package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.history.ClusterArchive;
import io.engramdb.node.restore.ShardArchives;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What {@code history} and {@code get} share: a key, and the archive to look in. */
@NullMarked
final class PastKeyOptions {
  private static final Duration ARCHIVE_LIMIT = Duration.ofMinutes(10);

  @Spec(Spec.Target.MIXEE)
  @Nullable CommandSpec spec;

  @Mixin DirectoryOption directory = new DirectoryOption();
  @Mixin DataKeyOption dataKey = new DataKeyOption();
  @Mixin OutputOptions output = new OutputOptions();
  @Mixin OccurrenceOption occurrence = new OccurrenceOption();

  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "the key; after -- if it starts with -")
  String key = "";

  @Option(names = "--escaped", description = "KEY contains escapes such as \\xff, as in the output")
  boolean escaped;

  @Option(names = "--base64", description = "KEY is in Base64")
  boolean base64;

  @Option(names = "--db", paramLabel = "N", description = "database of the key (default: 0)")
  int database;

  @Option(
      names = "--store",
      paramLabel = "URL",
      description = "the cluster's store, instead of --dir; see: engram snapshot list --help")
  @Nullable String store;

  @Option(
      names = "--history",
      paramLabel = "ID",
      split = ",",
      description = "the history to read, one per shard, if several clusters have used the store")
  List<String> histories = List.of();

  @Option(names = "--json", description = "the same as -o json")
  boolean json;

  /** Reads the archive and returns an exit code. */
  interface Work {
    int run(ClusterArchive archive, LineOutput out) throws IOException;
  }

  boolean json() {
    return json || output.json();
  }

  byte[] key() {
    require(!(escaped && base64), "--escaped conflicts with --base64");
    require(database >= 0, "--db must not be negative");
    try {
      byte[] given = BinaryText.argument(key);
      return base64
          ? Base64.getDecoder().decode(given)
          : escaped ? BinaryText.unescape(given) : given;
    } catch (IllegalArgumentException e) {
      throw new ParameterException(commandLine(), "KEY: " + e.getMessage(), e);
    }
  }

  /** Returns null for no time, or for the end of the archive. */
  @Nullable Long time(String option, @Nullable String text) {
    try {
      return text == null || text.equals("newest") ? null : RestoreTime.parseMs(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(commandLine(), option + " " + text + ": " + e.getMessage(), e);
    }
  }

  void require(boolean condition, String rule) {
    if (!condition) {
      throw new ParameterException(commandLine(), rule);
    }
  }

  void note(String line) {
    commandLine().getErr().println("engram: " + line);
    commandLine().getErr().flush();
  }

  /** A running local cluster first archives its newest writes, unless they are after the time. */
  int run(@Nullable Long untilMs, Work work) throws CliException {
    StoreUrl url =
        store == null
            ? localStore()
            : SnapshotOptions.url(commandSpec(), store).withDataKey(dataKey.file);
    require(
        store == null || !commandLine().getParseResult().hasMatchedOption("--dir"),
        "--dir conflicts with --store");
    if (store == null && (untilMs == null || !covers(url, untilMs))) {
      archiveNow();
    }
    try (ShardArchives archives = ShardArchives.open(url, this::note)) {
      LineOutput out = LineOutput.standard();
      try {
        return work.run(new ClusterArchive(archives, histories, occurrence.value), out);
      } finally {
        out.flush();
      }
    } catch (LineOutput.ClosedException closed) {
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CliException(String.valueOf(e.getMessage()), e);
    }
  }

  private boolean covers(StoreUrl url, long timeMs) {
    try (ShardArchives archives = ShardArchives.open(url, _ -> {})) {
      return new ClusterArchive(archives, histories).period(null, null).toMs() >= timeMs;
    } catch (IOException reportedLater) {
      return false;
    }
  }

  private StoreUrl localStore() throws CliException {
    String url = directory.open().read().settings().storeUrl();
    if (url == null) {
      throw new CliException(
          "the archive is off: the cluster in %s has no --snapshot-store"
              .formatted(directory.path));
    }
    return StoreUrl.parse(url);
  }

  private void archiveNow() {
    try {
      directory.cluster(this::note).archive(ARCHIVE_LIMIT);
    } catch (AdminException e) {
      note("warning: the newest writes may not be archived: " + e.getMessage());
    }
  }

  private CommandSpec commandSpec() {
    return Objects.requireNonNull(spec);
  }

  private CommandLine commandLine() {
    return commandSpec().commandLine();
  }
}
