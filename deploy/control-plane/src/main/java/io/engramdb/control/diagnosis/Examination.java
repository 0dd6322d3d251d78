package io.engramdb.control.diagnosis;

import io.engramdb.control.platform.Topology;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.doctor.Observation;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What the members' admin API reported.
 *
 * @param failure why no member could be queried, or empty
 */
record Examination(Instant time, Observation observation, String failure) {
  /** Stands in while the first examination runs. */
  static final Examination PENDING = failed(Instant.EPOCH, "");

  static Examination failed(Instant time, String failure) {
    return new Examination(
        time,
        new Observation(new ObservedCluster(List.of(), SlotSet.NONE), Duration.ZERO),
        failure);
  }

  /** Members of different shards never share a name in a cluster of the control plane. */
  Optional<MemberStatus> status(Topology.Member member) {
    return observation.cluster().shards().stream()
        .flatMap(shard -> shard.member(member.name()).stream())
        .findFirst()
        .map(ObservedMember::status)
        .filter(_ -> member.online());
  }

  /**
   * Returns the doctor's input, with the names of the API. Roles and liveness come from the
   * topology, which is newer: a hung member delays an examination by many seconds.
   */
  Observation of(List<Topology.Shard> shards, UnaryOperator<String> names, Instant created) {
    return new Observation(
        new ObservedCluster(shards.stream().map(each -> shard(each, names)).toList(), SlotSet.NONE),
        observation.duration(),
        created.toEpochMilli());
  }

  private ObservedShard shard(Topology.Shard shard, UnaryOperator<String> names) {
    Optional<ObservedShard> examined =
        observation.cluster().shards().stream()
            .filter(each -> each.id().equals(shard.id()))
            .findFirst();
    return new ObservedShard(
        shard.name(),
        examined.map(ObservedShard::slots).orElse(SlotSet.NONE),
        examined.map(ObservedShard::moving).orElse(SlotSet.NONE),
        shard.members().stream().map(each -> member(each, names)).toList(),
        List.of(),
        examined.map(ObservedShard::verifiedBackupMs).orElse(0L));
  }

  private ObservedMember member(Topology.Member member, UnaryOperator<String> names) {
    MemberRole role =
        switch (member.role()) {
          case PRIMARY, REPLICA -> MemberRole.DATA;
          case LOG_VOTER -> MemberRole.LOG_VOTER;
          case SNAPSHOTTER -> MemberRole.SNAPSHOTTER;
        };
    return new ObservedMember(
        MemberInfo.newBuilder()
            .setName(names.apply(member.name()))
            .setZone(member.zone())
            .setRole(role)
            .build(),
        status(member).orElse(null),
        member.online(),
        member.isPrimary(),
        detail(member));
  }

  private static String detail(Topology.Member member) {
    String stage = member.restartStage();
    if (stage != null) {
      return stage + " after a restart";
    }
    return member.detail().isEmpty() ? "no answer" : member.detail();
  }
}
