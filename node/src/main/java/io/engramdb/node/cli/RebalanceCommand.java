package io.engramdb.node.cli;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.SlotPlan;
import io.engramdb.node.orchestration.SlotPlan.Move;
import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code engram rebalance}: gives each shard as many slots as the others, while clients go on. */
@Command(
    name = "rebalance",
    description = {
      "Spread the slots of a cluster evenly over its shards.",
      "Clients go on meanwhile. To repeat it does no harm."
    },
    mixinStandardHelpOptions = true)
final class RebalanceCommand implements Callable<Integer> {
  private static final int TIMEOUT_MS = 10_000;
  private static final int POLL_MS = 50;

  /** Several periods of the topology broadcast. */
  private static final long TOPOLOGY_WAIT_NS = TimeUnit.SECONDS.toNanos(5);

  @Mixin DirectoryOption directory;
  @Mixin ClusterOption remote;
  @Mixin OutputOptions output;

  @Override
  public Integer call() throws CliException, InterruptedException {
    if (remote.isRemote()) {
      return new RemoteCommands(remote, output).rebalance();
    }
    ClusterDirectory files = directory.open();
    ClusterFile cluster = files.read();
    try (ClusterDirectory.Lock lock = files.lock()) {
      ClusterProbe probe = new ClusterProbe(files, cluster);
      ClusterReport before = probe.ask();
      if (before.state().equals(ClusterReport.DOWN)) {
        throw new CliException(StatusText.verdict(before));
      }
      List<Move> moves =
          SlotPlan.plan(
              before.shards().stream().map(each -> SlotSet.parseOrNone(each.slots())).toList());
      for (Move each : moves) {
        move(files, cluster, before, each);
      }
      ClusterReport after = moves.isEmpty() ? before : awaitTopology(before, probe::ask);
      output.result(after, StatusText.render(after));
      return ExitCode.OK;
    }
  }

  /** Reports the current state of the cluster. */
  interface Probe {
    ClusterReport ask() throws InterruptedException;
  }

  /** Probes until the members that were up before the moves have received the new slot map. */
  static ClusterReport awaitTopology(ClusterReport before, Probe probe)
      throws InterruptedException {
    long startNs = System.nanoTime();
    ClusterReport report = probe.ask();
    while (!upMembers(report).containsAll(upMembers(before))
        && System.nanoTime() - startNs < TOPOLOGY_WAIT_NS) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
      report = probe.ask();
    }
    return report;
  }

  private static List<String> upMembers(ClusterReport report) {
    return report.members().stream().filter(MemberReport::isUp).map(MemberReport::name).toList();
  }

  private void move(ClusterDirectory files, ClusterFile cluster, ClusterReport report, Move move)
      throws CliException {
    ClusterMember primary =
        report
            .shards()
            .get(move.to())
            .primary()
            .flatMap(each -> cluster.member(each.name()))
            .orElseThrow(() -> new CliException("a shard has no primary: see engram status"));
    String what =
        "slots %s from %s to %s"
            .formatted(
                move.slots(), ClusterFile.shardName(move.from()), ClusterFile.shardName(move.to()));
    output.progress(what);
    try (RespClient client =
        RespClient.connect(files.address(primary, cluster.settings()), TIMEOUT_MS)) {
      String id = client.call(words(move.slots()));
      List<?> task = task(client, id);
      while (value(task, "state").equals("copying")) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        task = task(client, id);
      }
      if (!value(task, "state").equals("completed")) {
        throw new CliException(what + ": " + value(task, "last_error"));
      }
    } catch (IOException e) {
      throw new CliException(what + ": " + e.getMessage(), e);
    }
  }

  private static String[] words(SlotSet slots) {
    List<String> words = new ArrayList<>(List.of("CLUSTER", "MIGRATION", "IMPORT"));
    for (SlotSet.Range range : slots.ranges()) {
      words.add(Integer.toString(range.first()));
      words.add(Integer.toString(range.last()));
    }
    return words.toArray(String[]::new);
  }

  private static List<?> task(RespClient client, String id) throws IOException {
    Object reply = client.ask("CLUSTER", "MIGRATION", "STATUS", "ID", id);
    if (reply instanceof List<?> tasks
        && !tasks.isEmpty()
        && tasks.getFirst() instanceof List<?> task) {
      return task;
    }
    throw new IOException("the primary does not know of it any more");
  }

  private static String value(List<?> fields, String name) {
    for (int i = 0; i + 1 < fields.size(); i += 2) {
      if (text(fields.get(i)).equals(name)) {
        return text(fields.get(i + 1));
      }
    }
    return "";
  }

  private static String text(Object field) {
    return field instanceof byte[] bytes
        ? new String(bytes, StandardCharsets.UTF_8)
        : String.valueOf(field);
  }
}
