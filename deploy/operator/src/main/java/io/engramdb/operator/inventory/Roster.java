package io.engramdb.operator.inventory;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.node.orchestration.setup.RandomIds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shards and members that exist, oldest first.
 *
 * @param removed former shards, whose folders remain in the backup store
 */
public record Roster(
    List<ShardEntry> shards, List<MemberEntry> members, List<ShardEntry> removed, int nextMember) {
  /** Plans a new cluster. A restored shard starts with one member, from which the others copy. */
  public static Roster initial(Desired desired, int firstMember) {
    Roster roster = new Roster(List.of(), List.of(), List.of(), firstMember);
    List<Position> founders =
        desired.spec().restore() == null ? desired.positions() : desired.positions().subList(0, 1);
    int count = desired.spec().shards();
    for (int i = 0; i < count; i++) {
      roster = roster.addShard(SlotSet.share(i, count), desired.size(), founders);
    }
    return roster;
  }

  public ShardEntry shard(String name) {
    return shards.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  public ShardEntry shardOf(MemberEntry member) {
    return shards.stream()
        .filter(each -> each.number() == member.shard())
        .findFirst()
        .orElseThrow();
  }

  public MemberEntry member(String name) {
    return members.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  public List<MemberEntry> membersOf(ShardEntry shard) {
    return members.stream().filter(each -> each.shard() == shard.number()).toList();
  }

  public List<MemberEntry> unprepared() {
    return members.stream().filter(each -> !each.prepared()).toList();
  }

  public boolean hasStarted() {
    return members.stream().anyMatch(MemberEntry::prepared);
  }

  public Roster addShard(SlotSet slots, NodeSize size, List<Position> founders) {
    ShardEntry shard =
        new ShardEntry(
            shards.size() + removed.size() + 1,
            RandomIds.id(),
            slots.toString(),
            size,
            Phase.NEW,
            0);
    Roster roster = new Roster(append(shards, shard), members, removed, nextMember);
    for (Position position : founders) {
      roster = roster.addMember(shard, position);
    }
    return roster;
  }

  /** Appends a member, which has to join unless its shard is new as well. */
  public Roster addMember(ShardEntry shard, Position position) {
    Phase phase = shard.phase().ofAddedMember();
    MemberEntry member =
        new MemberEntry(
            shard.number(), nextMember, RandomIds.id(), position, phase, null, false, "");
    return new Roster(shards, append(members, member), removed, nextMember + 1);
  }

  /** Puts a joining member with a new identity in the place of another. */
  public Roster substitute(MemberEntry old, Desired desired, @Nullable String replaces) {
    MemberEntry member =
        new MemberEntry(
            old.shard(),
            nextMember,
            RandomIds.id(),
            place(old, desired),
            Phase.NEW,
            replaces,
            false,
            "");
    return new Roster(
        shards,
        members.stream().map(each -> each.equals(old) ? member : each).toList(),
        removed,
        nextMember + 1);
  }

  public Roster mapMembers(UnaryOperator<MemberEntry> change) {
    return new Roster(shards, members.stream().map(change).toList(), removed, nextMember);
  }

  public Roster mapShards(UnaryOperator<ShardEntry> change) {
    return new Roster(shards.stream().map(change).toList(), members, removed, nextMember);
  }

  public Roster without(MemberEntry member) {
    return new Roster(
        shards,
        members.stream().filter(each -> !each.equals(member)).toList(),
        removed,
        nextMember);
  }

  /** A shard that never served leaves no gap in the numbers, which a restore would refuse. */
  public Roster without(ShardEntry shard) {
    return new Roster(
        shards.stream().filter(each -> !each.equals(shard)).toList(),
        members.stream().filter(each -> each.shard() != shard.number()).toList(),
        shard.phase() == Phase.NEW ? removed : append(removed, shard),
        nextMember);
  }

  /**
   * Withdraws the members that have never run. They may be waiting for a zone, a storage class or a
   * restore source that the new spec no longer names.
   */
  public Roster replan(Desired desired) {
    if (!hasStarted()) {
      return initial(desired, nextMember);
    }
    Roster roster = this;
    for (MemberEntry member : unprepared()) {
      if (member.replaces() != null) {
        roster = roster.substitute(member, desired, member.replaces());
      } else {
        roster =
            member.phase() == Phase.NEW ? roster.without(member) : roster.without(shardOf(member));
      }
    }
    return roster;
  }

  /** A successor stays in its zone, unless the spec has given that zone up. */
  private Position place(MemberEntry successor, Desired desired) {
    List<Position> vacant = new ArrayList<>(desired.positions());
    membersOf(shardOf(successor)).stream()
        .filter(each -> !each.equals(successor))
        .map(MemberEntry::position)
        .forEach(vacant::remove);
    return vacant.isEmpty() || vacant.contains(successor.position())
        ? successor.position()
        : new Position(successor.position().role(), vacant.getFirst().zone());
  }

  private static <T> List<T> append(List<T> list, T last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }
}
