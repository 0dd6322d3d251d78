package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.ZoneTolerance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Whether the cluster serves now, and would after the loss of a zone or a machine. */
final class ResilienceRules {
  private ResilienceRules() {}

  static Stream<Finding> availability(Observation observation) {
    List<Finding> findings = new ArrayList<>();
    SlotSet unknown = observation.cluster().unknownSlots();
    if (!unknown.isEmpty()) {
      findings.add(
          Finding.fail(
              "no known shard has slots " + unknown,
              "Start the missing shard, and check cluster-peers."));
    }
    SlotSet overlapping = observation.cluster().overlappingSlots();
    if (!overlapping.isEmpty()) {
      findings.add(
          Finding.fail(
              "several shards own slots " + overlapping,
              "Stop the shard that started empty, and create it again without them"
                  + " (docs/operations.md)."));
    }
    for (ObservedShard shard : observation.cluster().shards()) {
      if (shard.primary().isEmpty()) {
        findings.add(
            Finding.fail("has no primary", Remedy.START_VOTERS.text)
                .about(Observation.subject(shard)));
      }
      for (ObservedMember member : shard.members()) {
        if (!member.up()) {
          findings.add(
              Finding.fail("is not serving: " + member.detail(), Remedy.START_MEMBER.text)
                  .about(observation.subject(shard, member)));
        }
      }
    }
    return findings.stream();
  }

  static Finding zones(ObservedShard shard) {
    return survivesOneLoss(shard, member -> member.info().getZone())
        ? Finding.PASS
        : Finding.fail("would stop if one zone failed", Remedy.USE_THREE_ZONES.text);
  }

  static Finding machines(ObservedShard shard) {
    Function<ObservedMember, String> machine =
        member -> member.answer().getDiagnostics().getMachineId();
    if (voters(shard).map(machine).anyMatch(String::isEmpty)) {
      return Finding.unknown(
          "not every voter has identified its machine",
          "Verify that the voters run on different machines.");
    }
    return survivesOneLoss(shard, machine)
        ? Finding.PASS
        : Finding.warn("would stop if one machine failed", Remedy.USE_THREE_MACHINES.text);
  }

  /** Judges the placement alone: members that are down are a matter of availability. */
  private static boolean survivesOneLoss(
      ObservedShard shard, Function<ObservedMember, String> domain) {
    List<ZoneTolerance.Voter> voters =
        voters(shard)
            .map(
                member ->
                    new ZoneTolerance.Voter(
                        domain.apply(member), member.info().getRole() == MemberRole.DATA, true))
            .toList();
    return ZoneTolerance.of(voters) > 0;
  }

  private static Stream<ObservedMember> voters(ObservedShard shard) {
    return shard.members().stream()
        .filter(member -> member.info().getRole() != MemberRole.SNAPSHOTTER);
  }
}
