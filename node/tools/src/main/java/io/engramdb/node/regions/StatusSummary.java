package io.engramdb.node.regions;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.region.membership.v1.LinkReport;
import io.engramdb.node.region.membership.v1.ShardReport;
import io.engramdb.snapshot.time.LogTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds a {@link GroupStatus} for the group of the first cluster that has one. */
final class StatusSummary {
  private StatusSummary() {}

  static GroupStatus of(List<ClusterClient> clusters, List<String> knownProblems) {
    List<String> problems = new ArrayList<>(knownProblems);
    List<ClusterClient> members = new ArrayList<>();
    for (ClusterClient cluster : clusters) {
      if (!cluster.isMember()) {
        if (clusters.stream().anyMatch(ClusterClient::isMember)) {
          problems.add(cluster + " is no member");
        }
      } else if (members.isEmpty()
          || members.getFirst().group().id().equals(cluster.group().id())) {
        members.add(cluster);
      } else {
        problems.add(cluster + " belongs to another group");
      }
    }
    for (ClusterClient member : members) {
      member.state().shards().stream()
          .map(ShardReport::getProblem)
          .filter(problem -> !problem.isEmpty())
          .distinct()
          .forEach(problem -> problems.add(member + ": " + problem));
      member.state().lostKeys().ifPresent(text -> problems.add(member + ": " + text));
      if (members.stream().anyMatch(other -> hasDropped(other.group(), member.group().ownId()))) {
        problems.add(member + " was removed from the group, but has not left it");
      }
    }
    return new GroupStatus(
        members.isEmpty() ? "" : members.getFirst().group().id(),
        Clusters.regionsOf(members).stream().map(region -> member(region, members)).toList(),
        problems);
  }

  static boolean hasDropped(RegionGroup group, int regionId) {
    return regionId <= group.lastId() && group.find(regionId) == null;
  }

  private static GroupStatus.Member member(Region region, List<ClusterClient> members) {
    @Nullable ClusterClient own =
        members.stream().filter(each -> each.group().ownId() == region.id()).findAny().orElse(null);
    // Its peers consider it active a moment before it serves.
    boolean joins = own != null && !own.group().hasJoined() && region.state() == RegionState.ACTIVE;
    return new GroupStatus.Member(
        region.name(),
        region.id(),
        (joins ? RegionState.JOINING : region.state()).toString(),
        region.access().addresses().stream().map(each -> each.host() + ":" + each.port()).toList(),
        region.access().tls(),
        own == null ? null : details(own.group(), own.state()));
  }

  private static GroupStatus.Details details(RegionGroup group, ClusterState state) {
    List<GroupStatus.Link> links = new ArrayList<>();
    for (Region peer : group.peers()) {
      state
          .links()
          .filter(link -> link.getPeer() == peer.id())
          .min(Comparator.comparing(link -> link.getState().equals(ClusterState.LINK_UP)))
          .ifPresent(worst -> links.add(link(peer, worst, state)));
    }
    return new GroupStatus.Details(
        state.shards().size(),
        state.keys(),
        group.hasJoined() ? SlotSet.COUNT : state.copiedSlots(),
        group.hasJoined() ? ageMs(state, group.origins()) : -1,
        state.sum(ShardReport::getJournals),
        state.sum(ShardReport::getStaleKeys),
        links);
  }

  private static GroupStatus.Link link(Region peer, LinkReport link, ClusterState state) {
    return new GroupStatus.Link(
        peer.name(), link.getState(), ageMs(state, Set.of(peer.id())), link.getReason());
  }

  private static long ageMs(ClusterState state, Set<Integer> origins) {
    long markMs = state.lowestMarkMs(origins);
    return markMs == 0 ? -1 : Math.max(0, LogTime.ms(state.latestClockMs()) - LogTime.ms(markMs));
  }
}
