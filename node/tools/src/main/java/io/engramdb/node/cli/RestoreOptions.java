package io.engramdb.node.cli;

import io.engramdb.node.restore.RestoreFiles;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.RdbFolder;
import io.engramdb.snapshot.time.Occurrence;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What a new cluster begins with, if it is to be restored: the options, and the file they mean. */
final class RestoreOptions {
  private static final String NEWEST = "newest";
  private static final String DIGITS = "[0-9]{1,18}";

  @Spec(Spec.Target.MIXEE)
  CommandSpec spec;

  @Option(
      names = "--restore",
      paramLabel = "URL",
      // Other commas are part of a name.
      split = ",(?=s3://|file:)|(?<=\\.rdb),",
      splitSynopsisLabel = ",",
      description = {
        "What a new cluster begins with: the newest snapshot in a store, s3://bucket/prefix or"
            + " file:/directory, or RDB files there, plain or gzipped: for example one"
            + " of each shard.",
        "Options behind a question mark as in: engram snapshot --help",
        "engram restore URL ... is the same as engram up --restore URL ..."
      })
  List<String> urls = List.of();

  @Option(
      names = "--restore-snapshot",
      paramLabel = "PATH",
      description =
          "another snapshot of that store than the newest, as engram snapshot list shows;"
              + " with several shards, any one of the set")
  @Nullable String snapshot;

  @Option(
      names = "--to-time",
      paramLabel = "T",
      description = {
        "with --restore: what was acknowledged by then, from a snapshot and the archived log.",
        "2026-11-22T03:00:00Z, with an offset instead of Z, seconds or milliseconds since 1970, or"
            + " newest: all that is archived"
      })
  @Nullable String toTime;

  @Mixin OccurrenceOption occurrence = new OccurrenceOption();

  @Option(
      names = "--to-position",
      paramLabel = "P",
      description = "with --restore: everything up to that log index")
  @Nullable String toPosition;

  @Option(
      names = "--before-command",
      paramLabel = "NAME",
      description = {
        "with --restore: everything before that command ran the last time, for example FLUSHALL;",
        "with --to-time as well: the last time until then"
      })
  @Nullable String beforeCommand;

  @Option(
      names = "--history",
      paramLabel = "ID",
      description = "which history of which shard, if the store has several that fit")
  @Nullable String history;

  @Option(
      names = "--key-pattern",
      paramLabel = "GLOB",
      description = "with --restore: only keys whose names match, and no function libraries")
  @Nullable String keyPattern;

  @Option(
      names = "--allow-partial-transactions",
      description =
          "with --restore: use the shards' snapshots even if they disagree about transactions and"
              + " no archive aligns them, and name the transactions that may be incomplete")
  boolean allowsPartialTransactions;

  @Option(
      names = "--dry-run",
      description = "with --restore: print what would be done, and make no cluster")
  boolean dryRun;

  /** Where from; empty if nothing is restored. Contradictions are wrong use. */
  List<StoreUrl> sources() {
    require(
        occurrence.value == Occurrence.ONLY || toTime != null || beforeCommand != null,
        "--occurrence needs --to-time or --before-command");
    boolean more =
        dryRun
            || allowsPartialTransactions
            || Stream.of(snapshot, toTime, toPosition, beforeCommand, history, keyPattern)
                .anyMatch(Objects::nonNull);
    if (urls.isEmpty()) {
      require(!more, "these options need --restore");
      return List.of();
    }
    List<StoreUrl> parsed = urls.stream().map(each -> SnapshotOptions.url(spec, each)).toList();
    boolean isFile = parsed.size() > 1 || RdbFolder.isRdbName(parsed.getFirst().lastName());
    require(
        parsed.size() == 1 || parsed.stream().noneMatch(RestoreFiles::isDirectory),
        "several addresses must be those of RDB files");
    boolean moment = isMoment();
    require(
        !(moment && allowsPartialTransactions),
        "--allow-partial-transactions is for snapshots: a restore to a moment has whole"
            + " transactions");
    require(!(moment && snapshot != null), "--restore-snapshot and a moment exclude each other");
    require(
        toPosition == null || (toTime == null && beforeCommand == null),
        "--to-position excludes --to-time and --before-command");
    require(
        history == null || moment, "--history needs --to-time, --to-position or --before-command");
    require(
        !isFile || !(moment || keyPattern != null || snapshot != null),
        "an RDB file has neither moments nor snapshots, and is restored whole");
    if (moment) {
      target();
    }
    return parsed;
  }

  private boolean isMoment() {
    return toTime != null || toPosition != null || beforeCommand != null;
  }

  private void require(boolean condition, String rule) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), rule);
    }
  }

  private RestoreTarget target() {
    if (toPosition != null) {
      require(toPosition.matches(DIGITS), "--to-position is a log index, not " + toPosition);
      return new RestoreTarget.Index(Long.parseLong(toPosition));
    }
    String time = toTime;
    if (time == null || time.equals(NEWEST)) {
      return new RestoreTarget.Newest();
    }
    try {
      return new RestoreTarget.Time(RestoreTime.parseMs(time));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(), "--to-time " + time + ": " + e.getMessage(), e);
    }
  }

  RestoreRequest request() {
    return new RestoreRequest(
        sources(),
        snapshot,
        isMoment() ? target() : null,
        beforeCommand,
        history,
        keyPattern,
        occurrence.value,
        allowsPartialTransactions);
  }
}
