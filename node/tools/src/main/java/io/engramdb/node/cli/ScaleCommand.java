package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalAutoscaling;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.local.SettingsBuilder;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code engram scale}. */
@Command(
    name = "scale",
    description = {
      "Change the shards, replicas, heap or flash tier of the local cluster while it serves.",
      "Refused if the data would not fit. Run it again to resume after an interruption."
    },
    mixinStandardHelpOptions = true)
final class ScaleCommand implements Callable<Integer> {

  @Mixin DirectoryOption directory = new DirectoryOption();
  @Mixin ReconcileOptions options = new ReconcileOptions();
  @Mixin OutputOptions output = new OutputOptions();

  @Option(names = "--shards", paramLabel = "N", description = "number of shards")
  @Nullable Integer shards;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description =
          "data nodes of each shard beside its primary; log-only voters fill up to three zones")
  @Nullable Integer replicas;

  @Option(names = "--heap", paramLabel = "SIZE", description = "heap of a data node, such as 2g")
  @Nullable String heap;

  @Option(
      names = "--flash-size",
      paramLabel = "SIZE",
      converter = FlashSizeConverter.class,
      description = "flash for the cold values of a data node, such as 4g; 0: none")
  @Nullable Long flashBytes;

  @Override
  public Integer call() {
    WaitLimit limit = options.stepLimit(output);
    LocalCluster cluster = directory.cluster(output);
    ClusterSettings desired = apply(cluster.settings().toBuilder());
    if (desired.shards() != cluster.settings().shards()) {
      new LocalAutoscaling(directory.open())
          .policy()
          .ifPresent(policy -> policy.requireAllows(desired.shards()));
    }
    if (options.dryRun) {
      return options.print(cluster, cluster.plan(desired), output);
    }
    cluster.update(desired);
    return options.print(cluster, cluster.reconcile(limit), output);
  }

  private ClusterSettings apply(SettingsBuilder builder) {
    Optional.ofNullable(shards).ifPresent(builder::shards);
    Optional.ofNullable(heap).ifPresent(builder::heap);
    Optional.ofNullable(flashBytes).ifPresent(builder::flashBytes);
    if (replicas != null) {
      builder.replicas(replicas).singleNode(false);
    }
    try {
      return builder.build();
    } catch (AdminException e) {
      throw new ParameterException(output.spec.commandLine(), e.getMessage(), e);
    }
  }
}
