package io.engramdb.node.orchestration.autoscale;

import io.engramdb.node.admin.v1.RegionLink;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.autoscale.Decision.Cause;
import io.engramdb.node.orchestration.autoscale.Decision.Hold;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds what forbids a change of the shards. */
final class Health {

  private Health() {}

  /** Returns null if the cluster is healthy, at rest, and has the desired shards. */
  static @Nullable Hold obstacle(ObservedCluster cluster, int desiredShards) {
    int slots = 0;
    for (ObservedShard shard : cluster.shards()) {
      if (!shard.moving().isEmpty() || !shard.joining().isEmpty()) {
        return new Hold(Cause.CHANGING, "slots are moving or a member is joining");
      }
      String problem = problem(shard, cluster);
      if (problem != null) {
        return unhealthy(problem);
      }
      slots += shard.slots().size();
    }
    if (cluster.shards().size() != desiredShards) {
      return new Hold(Cause.CHANGING, "the cluster does not have its desired shards yet");
    }
    return slots == SlotSet.COUNT ? null : unhealthy("not every slot has exactly one shard");
  }

  static Hold unhealthy(String problem) {
    return new Hold(Cause.UNHEALTHY, "the cluster is not healthy: " + problem);
  }

  private static @Nullable String problem(ObservedShard shard, ObservedCluster cluster) {
    for (ObservedMember member : shard.members()) {
      if (!member.up()) {
        return member.name() + " is not up";
      }
      if (member.answer().getFlash().getDiskFull()) {
        return "the flash disk of " + member.name() + " is full";
      }
    }
    if (shard.primary().isEmpty()) {
      return cluster.names().get(shard.id()) + " has no primary";
    }
    return shard.slots().isEmpty() ? cluster.names().get(shard.id()) + " has no slots" : null;
  }

  /** A drained shard would have to stay until that region has read its log. */
  static Optional<String> absentRegion(ObservedShard shard) {
    return shard.primaryStatus().getRegion().getLinksList().stream()
        .filter(link -> !link.getState().equals("up"))
        .map(RegionLink::getPeer)
        .findFirst();
  }
}
