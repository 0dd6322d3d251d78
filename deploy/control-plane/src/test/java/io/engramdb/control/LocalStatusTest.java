package io.engramdb.control;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.orchestration.ClusterConnection;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.local.Seed;
import io.engramdb.testing.FreePorts;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class LocalStatusTest {
  /** These need the disk or the primary, so the shard thread cannot add them. */
  private static final Set<String> ONLY_ADMIN_API = Set.of("diagnostics", "promotable");

  @Test
  void theReconcilerGetsEveryFieldThatTheAdminApiHas(@TempDir Path directory) {
    int port = FreePorts.consecutive(20);
    LocalCluster cluster = new LocalCluster(directory.resolve("cluster"), _ -> {});
    cluster.create(
        ClusterSettings.builder()
            .replicas(0)
            .port(port)
            .logPort(port + 5)
            .endpointPort(port + 10)
            .sentinelPort(port + 15)
            .build(),
        Seed.NONE);
    try {
      cluster.start(WaitLimit.fixed(PlaneClient.LIMIT));
      try (ClusterConnection admin = cluster.connect()) {
        MemberStatus local = primary(cluster.access().observe());
        MemberStatus remote = primary(admin.observe());
        Set<String> expected = fields(remote);
        expected.removeAll(ONLY_ADMIN_API);
        assertEquals(expected, fields(local));
        assertEquals(remote.getHeapBytes(), local.getHeapBytes());
        assertEquals(remote.getBuildId(), local.getBuildId());
      }
    } finally {
      cluster.stop(PlaneClient.LIMIT);
    }
  }

  private static MemberStatus primary(ObservedCluster cluster) {
    return cluster.shards().getFirst().primaryStatus();
  }

  private static Set<String> fields(MemberStatus status) {
    return status.getAllFields().keySet().stream()
        .map(field -> field.getName())
        .collect(toCollection(TreeSet::new));
  }
}
