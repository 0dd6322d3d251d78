package io.engramdb.node.cli;

import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Sends {@code ENGRAM ARCHIVE} to the primary of every shard of a local cluster, in parallel. */
@NullMarked
final class ClusterArchiver {
  private ClusterArchiver() {}

  /** Whether the cluster was created with settings that archive its log. */
  static boolean isEnabled(ClusterFile cluster) {
    Map<String, String> directives = cluster.settings().directives();
    return directives.containsKey(UpOptions.SNAPSHOT_STORE)
        && !"no".equalsIgnoreCase(directives.get("archive"))
        && !"0".equals(directives.get("snapshot-retention-days"));
  }

  /** Returns a message for each shard that failed. */
  static List<String> archive(ClusterDirectory files, ClusterFile cluster, int waitSeconds)
      throws InterruptedException {
    Set<String> primaries =
        new ClusterProbe(files, cluster)
            .ask().members().stream()
                .filter(each -> each.role().equals(MemberReport.PRIMARY))
                .map(MemberReport::name)
                .collect(Collectors.toSet());
    int timeoutMs = Math.clamp(waitSeconds * 1000L, 1, Integer.MAX_VALUE);
    Map<String, String> failures = new ConcurrentHashMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int shard = 0; shard < cluster.shardCount(); shard++) {
        String name = ClusterFile.shardName(shard);
        failures.put(name, "no primary answers");
        for (ClusterMember member : cluster.only(shard).members()) {
          if (primaries.contains(member.name())) {
            threads.execute(
                () -> {
                  try (RespClient client =
                      RespClient.connect(files.address(member, cluster.settings()), timeoutMs)) {
                    client.call("ENGRAM", "ARCHIVE");
                    failures.remove(name);
                  } catch (IOException e) {
                    failures.replace(name, String.valueOf(e.getMessage()));
                  }
                });
          }
        }
      }
    }
    return failures.entrySet().stream()
        .map(each -> "can't archive the log of " + each.getKey() + ": " + each.getValue())
        .sorted()
        .toList();
  }
}
