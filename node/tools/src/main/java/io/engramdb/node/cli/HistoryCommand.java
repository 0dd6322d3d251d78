package io.engramdb.node.cli;

import io.engramdb.node.history.ClusterArchive;
import io.engramdb.node.history.KeyHistory;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code engram history}. */
@Command(
    name = "history",
    description = "List the changes of a key from the log archive, oldest first.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the list is complete for the period that the last message names",
      "1:the archive is off, damaged, or does not cover the period"
    })
@NullMarked
final class HistoryCommand implements Callable<Integer> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  @Mixin PastKeyOptions options = new PastKeyOptions();

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "start, such as 2026-11-22T03:00:00Z (default: as early as the archive allows)")
  @Nullable String from;

  @Option(names = "--to", paramLabel = "TIME", description = "end (default: newest)")
  @Nullable String to;

  private long changes;

  @Override
  public Integer call() throws CliException {
    byte[] key = options.key();
    Long fromMs = options.time("--from", from);
    Long toMs = options.time("--to", to);
    options.require(from == null || fromMs != null, "--from takes a time");
    options.require(fromMs == null || toMs == null || fromMs <= toMs, "--from is after --to");
    return options.run(
        toMs,
        (archive, out) -> {
          list(archive, archive.period(fromMs, toMs), key, out);
          return ExitCode.OK;
        });
  }

  private void list(
      ClusterArchive archive, ClusterArchive.Period period, byte[] key, LineOutput out)
      throws IOException {
    try {
      KeyHistory.read(archive, period, options.database, key, change -> print(change, out));
    } catch (LineOutput.ClosedException e) {
      throw e;
    } catch (IOException e) {
      throw changes == 0 ? e : new IOException("the list is incomplete: " + e.getMessage(), e);
    }
    out.flush();
    archive.clockSteps(period).forEach(step -> options.note("warning: the clock was set " + step));
    String earlier =
        period.followsGap()
            ? "; the archive has a gap before that, and --to lists what precedes it"
            : from == null && period.fromMs() != 0 ? "; earlier ones are not in the archive" : "";
    options.note(
        String.format(
            Locale.ROOT,
            "%d %s from %s to %s%s",
            changes,
            changes == 1 ? "change" : "changes",
            ClusterArchive.start(period.fromMs()),
            Instant.ofEpochMilli(period.toMs()),
            earlier));
  }

  private void print(KeyHistory.Change change, LineOutput out) throws IOException {
    changes++;
    if (options.json()) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("time", change.timeMs());
      fields.put("db", change.database());
      fields.put("cause", change.cause());
      fields.put("command", change.command());
      if (change.transaction() != null) {
        fields.put("transaction", change.transaction());
      }
      out.json(fields);
      return;
    }
    out.text(
        "%s  %-8s  %s%s%s"
            .formatted(
                TIME.format(Instant.ofEpochMilli(change.timeMs())),
                change.cause(),
                change.database() == options.database ? "" : "(db " + change.database() + ") ",
                commandLine(change.command()),
                change.transaction() == null
                    ? ""
                    : "  (transaction " + change.transaction() + ")"));
  }

  /** The log has a command's name as the client typed it, unless the node rewrote the command. */
  private static String commandLine(List<byte[]> words) {
    return Stream.concat(
            Stream.of(BinaryText.word(words.getFirst()).toUpperCase(Locale.ROOT)),
            words.stream().skip(1).map(BinaryText::word))
        .collect(Collectors.joining(" "));
  }
}
