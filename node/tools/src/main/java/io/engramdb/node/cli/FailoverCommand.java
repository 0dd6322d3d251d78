package io.engramdb.node.cli;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.Failover;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code engram failover}. */
@Command(
    name = "failover",
    description = {
      "Make a replica the primary of its shard, without losing a write.",
      "With --to, repeating the command changes nothing."
    },
    mixinStandardHelpOptions = true)
final class FailoverCommand implements Callable<Integer> {
  private static final int WARM_UP_SECONDS = 180;
  private static final int TRANSFER_SECONDS = 60;

  @Mixin DirectoryOption directory = new DirectoryOption();
  @Mixin ClusterOption remote = new ClusterOption();
  @Mixin OutputOptions output = new OutputOptions();

  @Option(
      names = "--to",
      paramLabel = "MEMBER",
      description = "the new primary (default: the most up-to-date replica)")
  @Nullable String target;

  @Option(
      names = "--shard",
      paramLabel = "SHARD",
      description = "with several shards: its name (shard-2), its id or one of its members")
  @Nullable String shard;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description =
          "how long to wait for the warm-up (default: 180), and then for the new primary (default:"
              + " 60)")
  @Nullable Integer waitSeconds;

  @Option(names = "--now", description = "do not let the replica of a busy shard warm up first")
  boolean now;

  @Override
  public Integer call() {
    Duration timeout = remote.timeout(requireNonNullElse(waitSeconds, TRANSFER_SECONDS));
    Duration warmUpLimit = Duration.ofSeconds(requireNonNullElse(waitSeconds, WARM_UP_SECONDS));
    try (ClusterAccess cluster = remote.open(directory, output)) {
      Failover.Result result =
          now
              ? Failover.run(cluster, shard, target, timeout)
              : Failover.runWarm(cluster, shard, target, warmUpLimit, timeout, output::progress);
      output.result(
          result,
          result.primary()
              + (result.changed()
                  ? " has taken over from " + result.previous()
                  : " is already the primary"));
      return ExitCode.OK;
    }
  }
}
