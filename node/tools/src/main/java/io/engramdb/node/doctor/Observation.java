package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The input of all checks. It applies a rule only to members that have reported their diagnostics,
 * and reports the others as unknown, so missing information cannot pass.
 *
 * @param duration how long the queries took; the members answered at any time within it
 * @param createdMs when the cluster was created, or 0 if that is unknown
 */
public record Observation(ObservedCluster cluster, Duration duration, long createdMs) {
  static final Finding NO_ANSWER =
      Finding.unknown("could not be queried", Remedy.REACH_MEMBER.text);
  private static final Finding NO_DIAGNOSTICS =
      Finding.unknown("reports no diagnostics", Remedy.UPGRADE_MEMBER.text);

  public Observation(ObservedCluster cluster, Duration duration) {
    this(cluster, duration, 0);
  }

  Stream<ObservedMember> members() {
    return cluster.shards().stream().flatMap(shard -> shard.members().stream());
  }

  /** Returns the answers that include diagnostics. */
  Stream<MemberStatus> answers() {
    return members().map(ObservedMember::answer).filter(MemberStatus::hasDiagnostics);
  }

  Stream<Finding> eachMember(Function<MemberStatus, Finding> rule) {
    return apply(_ -> true, rule);
  }

  /** Applies the rule to data nodes and snapshotters. */
  Stream<Finding> eachServer(Function<MemberStatus, Finding> rule) {
    return apply(member -> member.info().getRole() != MemberRole.LOG_VOTER, rule);
  }

  /** Applies the rule to the shards whose primary has answered. */
  Stream<Finding> eachShard(Function<ObservedShard, Finding> rule) {
    return cluster.shards().stream()
        .map(
            shard ->
                shard
                    .primary()
                    .map(primary -> ifReported(primary, _ -> rule.apply(shard)))
                    .orElse(NO_ANSWER)
                    .about(subject(shard)));
  }

  /** Completes a finding that was derived from all {@link #answers}. */
  Stream<Finding> wholeCluster(Finding finding) {
    return Stream.concat(Stream.of(finding), eachMember(_ -> Finding.PASS));
  }

  static String subject(ObservedShard shard) {
    return "shard " + shard.id();
  }

  /** Names are unique only within a shard. */
  String subject(ObservedShard shard, ObservedMember member) {
    boolean unique =
        cluster.shards().stream().filter(each -> each.member(member.name()).isPresent()).count()
            == 1;
    return unique ? member.name() : member.name() + " of " + subject(shard);
  }

  private Stream<Finding> apply(
      Predicate<ObservedMember> selected, Function<MemberStatus, Finding> rule) {
    return cluster.shards().stream()
        .flatMap(
            shard ->
                shard.members().stream()
                    .filter(selected)
                    .map(member -> ifReported(member, rule).about(subject(shard, member))));
  }

  private static Finding ifReported(ObservedMember member, Function<MemberStatus, Finding> rule) {
    MemberStatus status = member.status();
    if (status == null) {
      return NO_ANSWER;
    }
    return status.hasDiagnostics() ? rule.apply(status) : NO_DIAGNOSTICS;
  }
}
