package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.ShardNames;
import io.engramdb.node.base.SlotSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A shard at one moment.
 *
 * @param moving the slots that are arriving or leaving
 * @param recordedBackupMs the time of a backup that is known without asking a member, or 0
 */
public record ObservedShard(
    String id,
    SlotSet slots,
    SlotSet moving,
    List<ObservedMember> members,
    List<MemberInfo> joining,
    long recordedBackupMs) {

  /** The order of {@code engram up}, which numbers its members by shard; otherwise by slots. */
  static final Comparator<ObservedShard> ORDER =
      Comparator.comparingInt(ObservedShard::number)
          .thenComparingInt(ObservedShard::firstSlot)
          .thenComparing(ObservedShard::id);

  /** The number of a shard none of whose members has answered. */
  static final int UNNAMED = Integer.MAX_VALUE;

  int number() {
    String name = members.isEmpty() ? "" : members.getFirst().info().getName();
    return ShardNames.numberIn(name).orElse(name.isEmpty() ? UNNAMED : 1);
  }

  private int firstSlot() {
    return slots.isEmpty() ? SlotSet.COUNT : slots.ranges().getFirst().first();
  }

  public Optional<ObservedMember> member(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /** Returns the primary of the highest term: a deposed one may not know it yet. */
  public Optional<ObservedMember> primary() {
    return members.stream()
        .filter(ObservedMember::primary)
        .max(Comparator.comparingLong(member -> member.answer().getTerm()));
  }

  /** Returns the primary's status, or an empty one. */
  public MemberStatus primaryStatus() {
    return primary().map(ObservedMember::answer).orElse(MemberStatus.getDefaultInstance());
  }

  public ObservedMember requirePrimary() {
    return primary()
        .orElseThrow(
            () -> new AdminException(Reason.UNAVAILABLE, "shard " + id + " has no primary"));
  }

  /** Returns when the newest verified backup was taken, or 0 if no member knows of one. */
  public long verifiedBackupMs() {
    return Math.max(recordedBackupMs, highest(MemberStatus::getVerifiedBackupUnixMs));
  }

  public long commitIndex() {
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

  /** Returns whether the catalog is active on the primary. */
  public boolean hasCatalog() {
    return primaryStatus().getCatalog().getActive();
  }

  /** Other shards take a removed coordinator's transactions for aborted, so it must have none. */
  boolean isDrained() {
    return primary().isPresent() && slots.isEmpty() && moving.isEmpty() && !hasOpenTransactions();
  }

  boolean hasOpenTransactions() {
    return primaryStatus().getOpenTransactions() > 0;
  }
}
