package io.engramdb.node.cli;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code engram down}: stops every member of the local cluster. All are asked at the same moment:
 * nobody is left to hand over to. What does not end in time is killed; nothing that was
 * acknowledged depends on a proper end.
 */
@Command(
    name = "down",
    description = "Stop the local cluster; its data stays.",
    mixinStandardHelpOptions = true)
final class DownCommand implements Callable<Integer> {
  private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

  @Mixin DirectoryOption directory;
  @Mixin OutputOptions output;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description = "kill what has not stopped by then (default: 15)")
  int waitSeconds = 15;

  @Option(
      names = "--snapshot",
      description = {
        "make a snapshot first, and bring it into the cluster's --snapshot-store if it has one.",
        "Nobody can write from its beginning on. If it fails, nothing is stopped"
      })
  boolean snapshot;

  @Option(
      names = "--snapshot-wait-seconds",
      paramLabel = "N",
      description = "how long a node may take to make it (default: 3600)")
  long snapshotWaitSeconds = 3600;

  /** What {@code -o json} prints. */
  record Result(List<String> stopped, List<String> killed) {}

  @Override
  public Integer call() throws CliException, InterruptedException {
    ClusterDirectory files = directory.open();
    ClusterFile cluster = files.read();
    try (ClusterDirectory.Lock lock = files.lock()) {
      if (!snapshot) {
        return stop(files, cluster);
      }
      // Until the last one has stopped: a write in between would be in no snapshot.
      try (WritePause pause = WritePause.begin(files, cluster)) {
        for (int shard = 0; shard < cluster.shardCount(); shard++) {
          ClusterFile only = cluster.only(shard);
          String store = cluster.directives(shard).get(UpOptions.SNAPSHOT_STORE);
          save(files, only, store, WritePause.newestIndex(files, only));
        }
        return stop(files, cluster);
      }
    }
  }

  private void save(ClusterDirectory files, ClusterFile cluster, @Nullable String url, long index)
      throws CliException, InterruptedException {
    ClusterSnapshot wanted = new ClusterSnapshot(files, cluster, output, snapshotWaitSeconds);
    ClusterMember member = wanted.choose(index);
    try {
      if (url == null) {
        wanted.make(member);
        output.progress("the snapshot is in " + files.of(member).resolve("snapshots"));
        return;
      }
      try (SnapshotStore store = SnapshotStore.open(StoreUrl.parse(url))) {
        // Before the node does its work: a store that does not answer is said at once.
        store.objects().ping();
        wanted.make(member);
        output.progress(wanted.publish(member, store).path() + " is in " + store.description());
      }
    } catch (IOException e) {
      throw new CliException("no snapshot, so nothing was stopped: " + e.getMessage(), e);
    }
  }

  private int stop(ClusterDirectory files, ClusterFile cluster)
      throws CliException, InterruptedException {
    Map<String, ProcessHandle> running = new LinkedHashMap<>();
    for (ClusterMember member : cluster.members()) {
      new MemberProcess(files, member)
          .find()
          .ifPresent(process -> running.put(member.name(), process));
    }
    if (!running.isEmpty() && ClusterArchiver.isEnabled(cluster)) {
      // While there is still a quorum. Each node archives any later writes as it stops.
      ClusterArchiver.archive(files, cluster, waitSeconds)
          .forEach(failure -> output.progress("warning: " + failure));
    }
    running.values().forEach(ProcessHandle::destroy);
    Result result = await(running);
    output.result(
        result,
        running.isEmpty()
            ? "nothing was running"
            : "stopped " + running.size() + " processes; engram up starts them again");
    return ExitCode.OK;
  }

  private Result await(Map<String, ProcessHandle> running) throws CliException {
    List<String> stopped = new ArrayList<>();
    List<String> killed = new ArrayList<>();
    long deadlineNs = System.nanoTime() + Duration.ofSeconds(waitSeconds).toNanos();
    for (Map.Entry<String, ProcessHandle> entry : running.entrySet()) {
      ProcessHandle process = entry.getValue();
      Duration left = Duration.ofNanos(Math.max(0, deadlineNs - System.nanoTime()));
      if (MemberProcess.awaitExit(process, left)) {
        output.progress(entry.getKey() + "  stopped");
        stopped.add(entry.getKey());
        continue;
      }
      process.destroyForcibly();
      if (!MemberProcess.awaitExit(process, KILL_LIMIT)) {
        throw new CliException(
            entry.getKey() + ": process " + process.pid() + " can't be ended, not even by a kill");
      }
      output.progress(entry.getKey() + "  did not stop in " + waitSeconds + " s, killed");
      killed.add(entry.getKey());
    }
    return new Result(stopped, killed);
  }
}
