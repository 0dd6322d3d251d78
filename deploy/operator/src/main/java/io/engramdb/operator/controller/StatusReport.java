package io.engramdb.operator.controller;

import io.engramdb.node.orchestration.ClusterStatus;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.operator.api.Ports;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.MemberEntry;
import io.engramdb.operator.inventory.Roster;
import io.engramdb.operator.inventory.ShardEntry;
import io.engramdb.operator.inventory.Site;
import io.engramdb.operator.manifest.MemberPod;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the status from the findings of one pass. */
final class StatusReport {
  final Problems problems = new Problems();

  private final EngramCluster resource;
  private Optional<Finding> refusal = Optional.empty();
  private Optional<Finding> progress = Optional.empty();
  private Optional<Finding> outage =
      Optional.of(new Finding("NotObserved", "no member was observed"));
  private Optional<Finding> failure = Optional.empty();
  private Optional<Finding> storage = Optional.empty();
  private Optional<RegionReport> regions = Optional.empty();

  StatusReport(EngramCluster resource) {
    this.resource = resource;
  }

  void refused(Finding finding) {
    refusal = Optional.of(finding);
  }

  void unusableStorage(Finding finding) {
    storage = Optional.of(finding);
  }

  void regions(RegionReport report) {
    regions = Optional.of(report);
  }

  void progressing(String reason, String message) {
    progress = Optional.of(new Finding(reason, message));
  }

  boolean isRefused() {
    return refusal.isPresent();
  }

  boolean isProgressing() {
    return progress.isPresent();
  }

  ClusterState withoutMembers() {
    return new ClusterState(
        resource.getMetadata().getGeneration(),
        "",
        0,
        "",
        0,
        "",
        conditions(),
        List.of(),
        List.of());
  }

  ClusterState of(
      Inventory inventory,
      List<Workload> workloads,
      ObservedCluster cluster,
      boolean withSelector) {
    Map<String, ObservedMember> answers =
        cluster.shards().stream()
            .flatMap(shard -> shard.members().stream())
            .collect(Collectors.toMap(ObservedMember::name, each -> each));
    Roster roster = inventory.roster();
    // A shard that a scale-out has just added has no slots yet.
    List<ShardEntry> serving =
        roster.shards().stream()
            .filter(
                shard ->
                    shard.phase() == Phase.ACTIVE
                        || (shard.phase() == Phase.NEW && !shard.initialSlots().isEmpty()))
            .toList();
    outage =
        Finding.of(
            "NoPrimary",
            serving.stream()
                .filter(shard -> cluster.shard(shard.id()).primary().isEmpty())
                .map(shard -> shard.name() + " has no primary")
                .toList());
    failure =
        Finding.of(
            hasFailedRestore(inventory, workloads) ? "RestoreFailed" : "MembersDown",
            workloads.stream()
                .flatMap(each -> problem(each, answers.get(each.member().name())).stream())
                .toList());
    List<ClusterState.Member> members =
        workloads.stream().map(each -> member(each, answers.get(each.member().name()))).toList();
    return new ClusterState(
        resource.getMetadata().getGeneration(),
        inventory.clusterId(),
        serving.size(),
        withSelector ? ScaleSelector.of(inventory.names(), members) : "",
        ClusterStatus.of(cluster, Instant.now()).zoneFailuresTolerated(),
        inventory.site().host(inventory.names().endpointService()) + ":" + Ports.CLIENT,
        conditions(),
        members,
        regions.map(RegionReport::regions).orElse(List.of()));
  }

  private static boolean hasFailedRestore(Inventory inventory, List<Workload> workloads) {
    return inventory.spec().restore() != null
        && !inventory.roster().hasStarted()
        && workloads.stream()
            .flatMap(each -> each.pod().exit(MemberPod.PREPARE).stream())
            .anyMatch(exit -> exit.getExitCode() != 0);
  }

  private static Optional<String> problem(Workload workload, @Nullable ObservedMember answer) {
    MemberEntry member = workload.member();
    boolean expected =
        member.replaces() != null
            || (member.phase() == Phase.ACTIVE && !member.provenRevision().isEmpty());
    return workload
        .failure()
        .or(() -> SilentMachines.stuckTermination(workload.pod(), Instant.now()))
        .or(
            () ->
                Optional.ofNullable(answer)
                    .filter(each -> expected && !each.up())
                    .map(ObservedMember::detail))
        .map(text -> workload.inventory().site().pod(member) + ": " + text);
  }

  private static ClusterState.Member member(Workload workload, @Nullable ObservedMember answer) {
    MemberEntry member = workload.member();
    Site site = workload.inventory().site();
    String dataRole = answer != null && answer.primary() ? "primary" : "replica";
    return new ClusterState.Member(
        member.name(),
        ShardEntry.name(member.shard()),
        site.pod(member),
        site.workload(member),
        site.host(member),
        member.position().zone(),
        member.holdsData() ? dataRole : member.role().word(),
        answer != null && answer.up(),
        workload.pod().image(),
        workload.pod().process());
  }

  private List<Condition> conditions() {
    Optional<Finding> degraded =
        Finding.of(
            storage.or(() -> failure).map(Finding::reason).orElse("Error"),
            Stream.of(
                    storage.map(Finding::message).stream(),
                    problems.messages().stream(),
                    failure.map(Finding::message).stream())
                .flatMap(messages -> messages)
                .toList());
    Optional<Finding> unready =
        refusal
            .or(() -> degraded)
            .or(() -> progress)
            .or(() -> outage)
            .or(() -> regions.flatMap(RegionReport::joining));
    Stream<Condition> linked =
        regions
            .map(RegionReport::unlinked)
            .map(why -> condition(ClusterState.LINKED, why.isEmpty(), why))
            .stream();
    Stream<Condition> common =
        Stream.of(
            condition(ClusterState.ACCEPTED, refusal.isEmpty(), refusal),
            condition(ClusterState.AVAILABLE, outage.isEmpty(), outage),
            condition(ClusterState.PROGRESSING, progress.isPresent(), progress),
            condition(ClusterState.DEGRADED, degraded.isPresent(), degraded),
            condition(ClusterState.READY, unready.isEmpty(), unready));
    return Stream.concat(common, linked).toList();
  }

  private Condition condition(String type, boolean holds, Optional<Finding> finding) {
    String status = holds ? "True" : "False";
    String since =
        Optional.ofNullable(resource.getStatus())
            .flatMap(previous -> previous.condition(type))
            .filter(previous -> status.equals(previous.getStatus()))
            .map(Condition::getLastTransitionTime)
            .orElse(Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    return new ConditionBuilder()
        .withType(type)
        .withStatus(status)
        .withLastTransitionTime(since)
        .withObservedGeneration(resource.getMetadata().getGeneration())
        .withReason(finding.map(Finding::reason).orElse("AsExpected"))
        .withMessage(finding.map(Finding::message).orElse(""))
        .build();
  }
}
