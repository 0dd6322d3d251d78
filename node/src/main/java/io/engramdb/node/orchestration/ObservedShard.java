package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.snapshot.store.SnapshotStore;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A shard at one moment.
 *
 * @param moving the slots that are arriving or leaving
 */
public record ObservedShard(
    String id,
    SlotSet slots,
    SlotSet moving,
    List<ObservedMember> members,
    List<MemberInfo> joining) {

  private static final Pattern NUMBERED = Pattern.compile(SnapshotStore.SHARDS + "(\\d{1,6})-");

  /** The order of {@code engram up}, which numbers its members by shard; otherwise by slots. */
  static final Comparator<ObservedShard> ORDER =
      Comparator.comparingInt(ObservedShard::number)
          .thenComparingInt(ObservedShard::firstSlot)
          .thenComparing(ObservedShard::id);

  private int number() {
    String name = members.isEmpty() ? "" : members.getFirst().info().getName();
    Matcher numbered = NUMBERED.matcher(name);
    if (numbered.lookingAt()) {
      return Integer.parseInt(numbered.group(1));
    }
    return name.isEmpty() ? Integer.MAX_VALUE : 1;
  }

  private int firstSlot() {
    return slots.isEmpty() ? SlotSet.COUNT : slots.ranges().getFirst().first();
  }

  Optional<ObservedMember> member(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst();
  }

  ObservedMember requirePrimary() {
    return members.stream()
        .filter(ObservedMember::primary)
        .findFirst()
        .orElseThrow(
            () -> new AdminException(Reason.UNAVAILABLE, "shard " + id + " has no primary"));
  }

  /** Returns when the newest verified backup was taken, or 0 if no member knows of one. */
  public long verifiedBackupMs() {
    return highest(MemberStatus::getVerifiedBackupUnixMs);
  }

  long commitIndex() {
    return highest(MemberStatus::getCommitIndex);
  }

  private long highest(Function<MemberStatus, Long> field) {
    long highest = 0;
    for (ObservedMember member : members) {
      MemberStatus status = member.status();
      if (status != null) {
        highest = Math.max(highest, field.apply(status));
      }
    }
    return highest;
  }
}
