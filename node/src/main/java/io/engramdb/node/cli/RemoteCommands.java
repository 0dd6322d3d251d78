package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.orchestration.ClusterBackup;
import io.engramdb.node.orchestration.ClusterConnection;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.Rebalance;
import io.engramdb.node.orchestration.Replacement;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs commands against {@code --cluster} and prints their results as for a local cluster. */
final class RemoteCommands {

  private final ClusterOption remote;
  private final OutputOptions output;

  RemoteCommands(ClusterOption remote, OutputOptions output) {
    this.remote = remote;
    this.output = output;
  }

  int status() {
    try (ClusterConnection cluster = remote.connect()) {
      ObservedCluster observed = cluster.observe();
      ClusterReport report = report(observed);
      List<Long> backupsMs =
          observed.unknownSlots().isEmpty()
              ? observed.shards().stream().map(ObservedShard::verifiedBackupMs).toList()
              : List.of();
      StatusResult result = StatusResult.of(report, backupsMs, Instant.now());
      output.result(result, withoutLocalHint(result.text()));
      return report.exitCode();
    } catch (AdminException e) {
      // Not exit code 1, which would tell a monitor that a primary serves.
      output.spec.commandLine().getErr().println("engram: " + e.getMessage());
      return ExitCode.DOWN;
    }
  }

  int rebalance() {
    try (ClusterConnection cluster = remote.connect()) {
      Rebalance.run(
          cluster,
          move ->
              output.progress(
                  "slots %s from %s to %s"
                      .formatted(
                          move.slots(),
                          ClusterFile.shardName(move.from()),
                          ClusterFile.shardName(move.to()))));
      ClusterReport report = report(cluster.observe());
      output.result(report, withoutLocalHint(StatusText.render(report)));
      return ExitCode.OK;
    }
  }

  int replace(String lost, @Nullable String wanted, boolean force, long waitSeconds) {
    try (ClusterConnection cluster = remote.connect()) {
      String successor = Replacement.run(cluster, lost, wanted, force, remote.timeout(waitSeconds));
      ClusterReport report = report(cluster.observe());
      output.result(
          new ReplaceCommand.Result(lost, successor, report.state()),
          successor
              + " has replaced "
              + lost
              + "\n"
              + withoutLocalHint(StatusText.verdict(report)));
      return ExitCode.OK;
    }
  }

  int createSnapshot(StoreUrl url, long waitSeconds) throws CliException {
    ClusterBackup.Listener printer =
        new ClusterBackup.Listener() {
          @Override
          public void progress(String message) {
            output.progress(message);
          }

          @Override
          public void stored(StoredSnapshot snapshot, String store) {
            output.result(SnapshotText.document(snapshot), snapshot.path() + " is in " + store);
          }
        };
    try (ClusterConnection cluster = remote.connect()) {
      new ClusterBackup(cluster, remote.timeout(waitSeconds), printer).run(url);
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CliException(String.valueOf(e.getMessage()), e);
    }
  }

  private static String withoutLocalHint(String text) {
    return text.replace(StatusText.LOCAL_HINT, "");
  }

  private static ClusterReport report(ObservedCluster cluster) {
    List<ClusterReport.Shard> shards = new ArrayList<>();
    for (ObservedShard shard : cluster.shards()) {
      shards.add(
          ClusterReport.shard(
              shard.id(),
              shard.slots().toString(),
              shard.members().stream().map(RemoteCommands::row).toList()));
    }
    if (!cluster.unknownSlots().isEmpty()) {
      shards.add(ClusterReport.shard("", cluster.unknownSlots().toString(), List.of()));
    }
    return ClusterReport.of(shards);
  }

  private static MemberReport row(ObservedMember member) {
    MemberInfo info = member.info();
    MemberStatus status = member.status();
    String role =
        switch (info.getRole()) {
          case LOG_VOTER -> MemberReport.LOG_VOTER;
          case SNAPSHOTTER -> MemberReport.SNAPSHOTTER;
          default -> member.primary() ? MemberReport.PRIMARY : MemberReport.REPLICA;
        };
    String notUp = status == null ? MemberReport.DOWN : MemberReport.STARTING;
    return new MemberReport(
        member.name(),
        info.getZone(),
        role,
        member.up() ? MemberReport.UP : notUp,
        info.getHost(),
        info.getClientPort(),
        info.getLogPort(),
        status == null ? null : status.getPid(),
        status == null ? -1 : status.getTerm(),
        status == null ? -1 : status.getCommitIndex(),
        member.appliedIndex(),
        member.detail().isEmpty() ? null : member.detail());
  }
}
