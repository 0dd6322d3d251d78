package io.engramdb.operator.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.admin.AdminException;
import io.engramdb.operator.SampleClusters;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.inventory.SpecCheck;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ShardScalingTest {
  @Test
  void theStoredSpecKeepsItsShardsWithinTheLimitsAndHasNoPolicy() {
    ClusterSpec spec = spec("shards: 2, replicas: 1, autoscaling: {maxShards: 4}");
    assertEquals(spec("shards: 2, replicas: 1"), spec.resolveShards(1));
    assertEquals(spec("shards: 3, replicas: 1"), spec.resolveShards(3));
    assertEquals(spec("shards: 4, replicas: 1"), spec.resolveShards(5));
    assertEquals(spec("shards: 2"), spec("shards: 2").resolveShards(3));
  }

  @Test
  void contradictoryLimitsAreRefused() {
    for (String fields :
        List.of(
            "shards: 3, autoscaling: {maxShards: 2}",
            "autoscaling: {}",
            "autoscaling: {maxShards: 2, scaleInSeconds: 30}")) {
      ClusterSpec spec = spec(fields);
      assertThrows(AdminException.class, () -> SpecCheck.values(spec), fields);
    }
  }

  @Test
  void theSelectorNamesOneDataNodeOfEachShard() {
    assertEquals(
        "engramdb.io/cluster=shop,engramdb.io/member in (b,e)",
        ScaleSelector.of(
            new Names("shop"),
            List.of(
                member("a", "shard-1", "replica"),
                member("b", "shard-1", "primary"),
                member("c", "shard-1", "replica"),
                member("d", "shard-2", "log-voter"),
                member("e", "shard-2", "replica"),
                member("f", "shard-2", "replica"))));
  }

  private static ClusterSpec spec(String fields) {
    return SampleClusters.parse(fields, ClusterSpec.class);
  }

  private static ClusterState.Member member(String name, String shard, String role) {
    return new ClusterState.Member(name, shard, "", "", "", "", role, true, "", 0);
  }
}
