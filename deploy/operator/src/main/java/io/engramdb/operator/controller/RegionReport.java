package io.engramdb.operator.controller;

import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.region.link.LinkState;
import io.engramdb.node.regions.GroupStatus;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.RegionStatus;
import io.engramdb.operator.api.Regions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The part of the status that is about regions.
 *
 * @param unlinked why the condition Linked is false
 * @param joining why applications cannot use the cluster yet
 */
@NullMarked
record RegionReport(
    Optional<Finding> unlinked, Optional<Finding> joining, List<RegionStatus> regions) {
  private static final String ACTIVE = RegionState.ACTIVE.toString();

  /**
   * The coordinator's work on the present spec.
   *
   * @param step null unless one is running
   * @param failure of the last attempt
   */
  record Attempt(@Nullable String step, @Nullable String failure) {
    static final Attempt NONE = new Attempt(null, null);
  }

  static RegionReport unobserved(Regions wanted, String cause) {
    Optional<Finding> finding = Optional.of(new Finding(RegionStatus.NOT_OBSERVED, cause));
    return new RegionReport(finding, joining(wanted, finding), List.of());
  }

  /** Compares the spec with the group as the local cluster describes it. */
  static RegionReport of(Regions wanted, GroupStatus group, Attempt attempt) {
    List<RegionStatus> regions = group.regions().stream().map(each -> status(group, each)).toList();
    List<String> differences = differences(wanted, group);
    Optional<Finding> finding =
        differences.isEmpty()
            ? ofSettled(wanted, group, regions, attempt)
            : Optional.of(ofUnsettled(wanted, group, differences, attempt));
    return new RegionReport(
        finding,
        isActive(group, wanted.local()) ? Optional.empty() : joining(wanted, finding),
        regions);
  }

  /** Whether a region has answered as an active member. */
  static boolean isActive(GroupStatus group, String name) {
    return group.regions().stream()
        .anyMatch(
            each ->
                each.name().equals(name) && each.details() != null && each.state().equals(ACTIVE));
  }

  static List<String> differences(Regions wanted, GroupStatus group) {
    List<String> expected = wanted.group().contains(wanted.local()) ? wanted.group() : List.of();
    List<String> differences = new ArrayList<>();
    List<String> absent = new ArrayList<>(expected);
    for (GroupStatus.Member region : group.regions()) {
      absent.remove(region.name());
      if (region.details() != null && !region.name().equals(wanted.local())) {
        differences.add("this cluster is the region " + region.name());
      } else if (wanted.member(region.name()).isEmpty()) {
        differences.add(region.name() + " is a member, but not listed");
      } else if (!region.state().equals(ACTIVE)) {
        differences.add(region.name() + " is " + region.state());
      } else if (!expected.contains(region.name())) {
        differences.add(region.name() + " is still a member");
      }
    }
    if (!absent.isEmpty()) {
      differences.add(
          group.regions().isEmpty()
              ? "this cluster has not joined"
              : "not joined: " + String.join(", ", absent));
    }
    return differences;
  }

  private static Optional<Finding> ofSettled(
      Regions wanted, GroupStatus group, List<RegionStatus> regions, Attempt attempt) {
    Stream<String> broken =
        regions.stream()
            .filter(each -> !each.link().isEmpty() && !each.link().equals(LinkState.UP.text()))
            .map(
                each ->
                    "the link from %s is %s%s"
                        .formatted(
                            each.name(),
                            each.link(),
                            each.reason().isEmpty() ? "" : " (" + each.reason() + ")"));
    return Finding.of(
            RegionStatus.LINK_DOWN, Stream.concat(broken, group.problems().stream()).toList())
        .or(() -> Finding.of(RegionStatus.FAILED, Stream.ofNullable(attempt.failure()).toList()))
        .or(
            () ->
                regions.isEmpty()
                    ? Optional.of(
                        new Finding(
                            RegionStatus.UNLINKED, wanted.local() + " is an ordinary cluster"))
                    : Optional.empty());
  }

  private static Finding ofUnsettled(
      Regions wanted, GroupStatus group, List<String> differences, Attempt attempt) {
    if (attempt.step() != null) {
      String earlier = attempt.failure() == null ? "" : "; last failure: " + attempt.failure();
      return new Finding(RegionStatus.CHANGING, attempt.step() + earlier);
    }
    if (attempt.failure() != null) {
      return new Finding(RegionStatus.FAILED, attempt.failure());
    }
    List<String> facts = new ArrayList<>(differences);
    facts.addAll(group.problems());
    if (!wanted.coordinates() && !wanted.coordinator().isEmpty()) {
      facts.add("the operator of " + wanted.coordinator() + " changes the group");
    }
    return new Finding(RegionStatus.WAITING, String.join("; ", facts));
  }

  /** A write would keep an empty cluster from joining. The first region may hold data. */
  private static Optional<Finding> joining(Regions wanted, Optional<Finding> cause) {
    return cause
        .filter(_ -> wanted.group().indexOf(wanted.local()) > 0)
        .map(finding -> new Finding(ClusterState.JOINING, finding.message()));
  }

  private static RegionStatus status(GroupStatus group, GroupStatus.Member region) {
    Optional<GroupStatus.Link> link =
        group.regions().stream()
            .flatMap(each -> Stream.ofNullable(each.details()))
            .flatMap(details -> details.links().stream())
            .filter(each -> each.from().equals(region.name()))
            .findFirst();
    return new RegionStatus(
        region.name(),
        region.state(),
        link.map(GroupStatus.Link::state).orElse(""),
        link.map(GroupStatus.Link::reason).orElse(""));
  }
}
