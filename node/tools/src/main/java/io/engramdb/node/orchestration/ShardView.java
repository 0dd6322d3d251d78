package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.orchestration.Provisioner.Condition;
import io.engramdb.node.orchestration.Provisioner.Member;
import java.util.List;
import java.util.Set;

/**
 * The planner's input for one shard: what is provisioned, and what its members report.
 *
 * @param lagging the members that have not caught up since they came up
 */
record ShardView(Provisioner.Shard provisioned, ObservedShard observed, Set<String> lagging) {

  String name() {
    return provisioned.name();
  }

  Phase phase() {
    return provisioned.phase();
  }

  List<Member> members() {
    return provisioned.members();
  }

  List<Member> voters() {
    return members().stream()
        .filter(member -> member.position().role() != MemberRole.SNAPSHOTTER)
        .toList();
  }

  boolean hasPrimary() {
    return observed.primary().isPresent();
  }

  /** Returns the primary's name, or an empty string. */
  String primary() {
    return observed.primary().map(ObservedMember::name).orElse("");
  }

  boolean isUp(Member member) {
    return !member.is(Condition.STOPPED)
        && observed.member(member.name()).filter(ObservedMember::up).isPresent();
  }

  /** Returns whether the primary lists the member. */
  boolean isInside(Member member) {
    return observed.primaryStatus().getMembersList().stream()
        .anyMatch(info -> info.getName().equals(member.name()));
  }

  /** Unlike the negation of {@link #isInside}, returns false while the membership is unknown. */
  boolean isOutside(Member member) {
    return observed.primaryStatus().getMembersCount() > 0 && !isInside(member);
  }

  boolean isHome() {
    return observed.primaryStatus().getCatalog().getHomeShard().equals(provisioned.id());
  }

  DataVolume volume() {
    return DataVolume.of(observed.primaryStatus());
  }

  static ShardView named(List<ShardView> shards, String name) {
    return shards.stream().filter(shard -> shard.name().equals(name)).findFirst().orElseThrow();
  }

  boolean hasOldSettings() {
    return members().stream().anyMatch(member -> member.is(Condition.OLD_SETTINGS));
  }
}
