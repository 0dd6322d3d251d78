package io.engramdb.node.cli;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code engram snapshot archive}. */
@Command(
    name = "archive",
    description = "Archive the log of a cluster on this machine now, into its --snapshot-store.",
    mixinStandardHelpOptions = true)
@NullMarked
final class SnapshotArchiveCommand implements Callable<Integer> {
  @Mixin DirectoryOption directory = new DirectoryOption();
  @Mixin OutputOptions output = new OutputOptions();

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description = "how long the upload may take (default: 600)")
  int waitSeconds = 600;

  @Override
  public Integer call() {
    Instant start = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    directory.cluster(output).archive(Duration.ofSeconds(waitSeconds));
    output.result(
        Map.of("archivedUntil", start.toString()),
        "everything acknowledged by " + start + " is archived");
    return ExitCode.OK;
  }
}
