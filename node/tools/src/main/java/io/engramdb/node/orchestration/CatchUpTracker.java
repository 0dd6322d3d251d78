package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.base.SlotSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Joins inventory and observation. Under load a replica is always a little behind, so it counts as
 * caught up once it has what was committed when it came up.
 */
final class CatchUpTracker {

  private record Incarnation(String shard, String member, long pid) {}

  private Map<Incarnation, Long> targets = Map.of();

  List<ShardView> views(List<Provisioner.Shard> inventory, ObservedCluster cluster) {
    Map<String, ObservedShard> byId =
        cluster.shards().stream().collect(Collectors.toMap(ObservedShard::id, shard -> shard));
    Map<Incarnation, Long> current = new HashMap<>();
    List<ShardView> views = new ArrayList<>();
    for (Provisioner.Shard shard : inventory) {
      ObservedShard observed =
          byId.getOrDefault(
              shard.id(),
              new ObservedShard(shard.id(), SlotSet.NONE, SlotSet.NONE, List.of(), List.of(), 0));
      Set<String> lagging = new HashSet<>();
      for (ObservedMember member : observed.members()) {
        if (member.up() && !member.primary()) {
          Incarnation key = new Incarnation(shard.id(), member.name(), member.answer().getPid());
          long target = targets.getOrDefault(key, observed.commitIndex());
          current.put(key, target);
          boolean applies = member.info().getRole() != MemberRole.LOG_VOTER;
          if ((applies ? member.appliedIndex() : member.answer().getCommitIndex()) < target) {
            lagging.add(member.name());
          }
        }
      }
      views.add(new ShardView(shard, observed, lagging));
    }
    targets = current;
    return views;
  }
}
