package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.orchestration.Provisioner.Condition;
import io.engramdb.node.orchestration.Provisioner.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans the steps that need no healthy cluster: starts, replacements and unfinished changes. */
final class RepairPlan {

  private RepairPlan() {}

  static List<Step> of(Goal goal, List<ShardView> shards) {
    List<Step> steps = new ArrayList<>();
    List<String> stopped =
        shards.stream()
            .flatMap(
                shard ->
                    shard.members().stream().filter(member -> shouldStart(goal, shard, member)))
            .map(Member::name)
            .toList();
    if (!stopped.isEmpty()) {
      steps.add(new Step.StartMembers(stopped));
    }
    for (ShardView shard : shards) {
      // Only a primary proves a quorum.
      if (shard.hasPrimary() && shard.phase() == Phase.ACTIVE) {
        membershipStep(goal, shard).ifPresent(steps::add);
      } else if (shard.hasPrimary()
          && shard.phase() == Phase.NEW
          && shard.voters().stream().allMatch(shard::isUp)) {
        steps.add(new Step.ActivateShard(shard.name()));
      }
    }
    shards.stream()
        .filter(shard -> !shard.phase().stays())
        .forEach(shard -> steps.add(removal(shard, shards)));
    return steps;
  }

  /** A move by another tool may have given slots to a retired shard. */
  private static Step removal(ShardView shard, List<ShardView> shards) {
    if (shard.phase() == Phase.DELETING || shard.observed().isDrained()) {
      return new Step.RemoveShard(shard.name());
    }
    if (shard.observed().slots().isEmpty() && shard.observed().hasOpenTransactions()) {
      return awaitTransactions(shard.name());
    }
    return shards.stream()
        .filter(home -> home.isHome() && shard.hasPrimary() && shard.observed().moving().isEmpty())
        .findFirst()
        .<Step>map(home -> new Step.MoveSlots(shard.name(), home.name(), shard.observed().slots()))
        .orElse(new Step.Wait(shard.name() + " has not confirmed that it is empty"));
  }

  static Step awaitTransactions(String shard) {
    return new Step.Wait(shard + " is finishing transactions across shards");
  }

  private static boolean shouldStart(Goal goal, ShardView shard, Member member) {
    boolean hasLog = !member.is(Condition.NO_LOG);
    return member.is(Condition.STOPPED)
        && shard.phase() != Phase.DELETING
        && switch (member.phase()) {
          // Joining creates a log, which a member that may have voted must never do.
          case NEW -> hasLog || shard.isOutside(member);
          // Without a replacement, the member's refusal to start tells the user what is wrong.
          case ACTIVE -> hasLog || shard.phase() == Phase.NEW || !goal.replaceLostDisks();
          // Its vote may be needed to commit its own removal.
          case LEAVING -> hasLog && !shard.isOutside(member);
          case DELETING -> false;
        };
  }

  /** Returns at most one step, so that a shard changes one member at a time. */
  private static Optional<Step> membershipStep(Goal goal, ShardView shard) {
    for (Member member : shard.voters()) {
      if (member.phase() == Phase.NEW && !isLost(shard, member)) {
        return join(shard, member);
      }
    }
    for (Member member : shard.voters()) {
      if (goal.replaceLostDisks() && isLost(shard, member)) {
        return replace(shard, member);
      }
    }
    return shard.voters().stream()
        .filter(member -> member.phase() == Phase.LEAVING)
        .findFirst()
        .map(member -> new Step.RemoveMember(shard.name(), member.name()));
  }

  private static boolean isLost(ShardView shard, Member member) {
    return member.is(Condition.NO_LOG) && member.phase() != Phase.LEAVING && shard.isInside(member);
  }

  private static Optional<Step> join(ShardView shard, Member member) {
    if (member.is(Condition.STOPPED) || member.is(Condition.NO_LOG)) {
      return Optional.empty();
    }
    String lost = member.replaces();
    return Optional.of(
        lost == null
            ? new Step.AddMember(shard.name(), member.name())
            : new Step.ReplaceMember(shard.name(), lost, member.name()));
  }

  /** A member can outlive its disk. It keeps running for as long as the shard depends on it. */
  private static Optional<Step> replace(ShardView shard, Member lost) {
    List<Member> others =
        shard.voters().stream()
            .filter(member -> !member.equals(lost) && shard.isUp(member))
            .toList();
    if (others.size() <= shard.voters().size() / 2) {
      return Optional.empty();
    }
    if (!shard.primary().equals(lost.name())) {
      return Optional.of(new Step.CreateSuccessor(shard.name(), lost.name()));
    }
    return others.stream()
        .filter(
            member -> member.position().role() == MemberRole.DATA && !member.is(Condition.NO_LOG))
        .findFirst()
        .map(member -> new Step.TransferLeadership(shard.name(), member.name()));
  }

  /** Lists what keeps a shard from being healthy. No write depends on a snapshotter. */
  static List<String> problems(ShardView shard) {
    List<String> problems = new ArrayList<>();
    if (!shard.hasPrimary()) {
      problems.add(shard.name() + " has no primary");
    }
    for (Member member : shard.voters()) {
      if (member.phase() != Phase.ACTIVE) {
        problems.add(member.name() + (member.phase() == Phase.NEW ? " is joining" : " is leaving"));
      } else if (member.is(Condition.NO_LOG) && shard.phase() == Phase.ACTIVE) {
        problems.add(member.name() + " has lost its log");
      } else if (!shard.isUp(member)) {
        problems.add(
            member.name()
                + " is not up ("
                + shard
                    .observed()
                    .member(member.name())
                    .map(ObservedMember::detail)
                    .orElse("no answer")
                + ")");
      }
    }
    return problems;
  }
}
