package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.node.orchestration.Provisioner.Condition;
import io.engramdb.node.orchestration.Provisioner.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Plans membership changes and restarts, and tracks their effect on members and primaries. */
final class MemberPlan {

  private final List<Step> steps = new ArrayList<>();

  // By shard name.
  private final Map<String, List<Member>> members = new LinkedHashMap<>();
  private final Map<String, String> primaries = new HashMap<>();

  /** The nodes that have yet to restart. */
  private final Set<String> outdated = new HashSet<>();

  private MemberPlan(List<ShardView> shards, BiPredicate<ShardView, Member> needsRestart) {
    for (ShardView shard : shards) {
      members.put(shard.name(), new ArrayList<>(shard.members()));
      primaries.put(shard.name(), shard.primary());
      shard.members().stream()
          .filter(member -> needsRestart.test(shard, member))
          .forEach(member -> outdated.add(member.node()));
    }
  }

  static List<Step> upgrade(List<ShardView> shards) {
    MemberPlan plan = new MemberPlan(shards, (_, member) -> member.is(Condition.OLD_BUILD));
    plan.restartOutdated();
    return plan.steps;
  }

  /** With {@code resized}, an earlier step of the plan changes the heap of these shards. */
  static List<Step> scale(Goal.Layout layout, List<ShardView> shards, boolean resized) {
    MemberPlan plan =
        new MemberPlan(
            shards,
            (_, member) ->
                member.is(Condition.OLD_SETTINGS)
                    || (resized && member.position().role() != MemberRole.LOG_VOTER));
    plan.members.forEach(
        (shard, own) -> plan.converge(shard, own, plan.withSpare(own, layout.positions())));
    plan.restartOutdated();
    plan.members.forEach((shard, own) -> plan.converge(shard, own, layout.positions()));
    return plan.steps;
  }

  /** Adds a temporary replica that serves while the only data node restarts. */
  private List<Position> withSpare(List<Member> own, List<Position> positions) {
    boolean restarts =
        own.stream()
            .filter(member -> member.position().equals(positions.getFirst()))
            .limit(1)
            .anyMatch(member -> outdated.contains(member.node()));
    if (!restarts || positions.size() == 1 || positions.get(1).role() == MemberRole.DATA) {
      return positions;
    }
    return Stream.concat(
            positions.stream(), Stream.of(new Position(MemberRole.DATA, positions.get(1).zone())))
        .toList();
  }

  /** Keeps the oldest members that fit, and adds before it removes. */
  private void converge(String shard, List<Member> own, List<Position> positions) {
    List<Position> vacant = new ArrayList<>(positions);
    List<Member> surplus = new ArrayList<>();
    own.removeIf(member -> member.phase() == Phase.LEAVING);
    for (Member member : own) {
      if (member.position().role() != MemberRole.SNAPSHOTTER && !vacant.remove(member.position())) {
        surplus.add(member);
      }
    }
    own.removeAll(surplus);
    for (Position position : vacant) {
      Step.CreateMember create = new Step.CreateMember(shard, position);
      steps.add(create);
      steps.add(new Step.AddMember(shard, create.member()));
      own.add(new Member(create.member(), position, "", Phase.ACTIVE, null, Set.of()));
    }
    surplus.forEach(member -> relieve(shard, own, member));
    surplus.reversed().forEach(member -> steps.add(new Step.RemoveMember(shard, member.name())));
  }

  /** Restarts the nodes with the fewest primaries first. */
  private void restartOutdated() {
    Map<String, Map<String, Member>> hosted = new LinkedHashMap<>();
    Map<String, Integer> led = new HashMap<>();
    members.forEach(
        (shard, own) -> {
          for (Member member : own) {
            hosted.computeIfAbsent(member.node(), _ -> new LinkedHashMap<>()).put(shard, member);
            led.merge(
                member.node(), member.name().equals(primaries.get(shard)) ? 1 : 0, Integer::sum);
          }
        });
    for (String node :
        hosted.keySet().stream()
            .filter(outdated::contains)
            .sorted(Comparator.comparing(name -> led.getOrDefault(name, 0)))
            .toList()) {
      hosted
          .getOrDefault(node, Map.of())
          .forEach(
              (shard, member) -> relieve(shard, members.getOrDefault(shard, List.of()), member));
      steps.add(new Step.RestartNode(node));
      outdated.remove(node);
    }
  }

  /** Moves leadership away from a member, if possible to one that will not restart. */
  private void relieve(String shard, List<Member> candidates, Member member) {
    if (member.name().equals(primaries.get(shard))) {
      candidates.stream()
          .filter(other -> !other.equals(member) && other.position().role() == MemberRole.DATA)
          .min(Comparator.comparing(other -> outdated.contains(other.node())))
          .ifPresent(
              target -> {
                steps.add(new Step.TransferLeadership(shard, target.name()));
                primaries.put(shard, target.name());
              });
    }
  }
}
