package io.engramdb.node.regions;

import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.region.membership.v1.ShardReport;
import io.engramdb.node.replication.RetryPolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The steps by which regions leave their group. Each may have been done before. */
final class Removal {
  private final Clusters clusters;
  private final Set<String> names;
  private final boolean dead;
  private final List<ClusterClient> survivors = new ArrayList<>();
  private final List<ClusterClient> leavers = new ArrayList<>();
  private final List<Region> removed = new ArrayList<>();

  Removal(Clusters clusters, Set<String> names, boolean dead) {
    this.clusters = clusters;
    this.names = new TreeSet<>(names);
    this.dead = dead;
  }

  GroupStatus run() throws IOException {
    List<ClusterClient> members = clusters.members();
    if (members.isEmpty()) {
      clusters.requireAllReached();
    }
    Collection<Region> regions = Clusters.regionsOf(members);
    List<String> unknown =
        names.stream()
            .filter(name -> regions.stream().noneMatch(region -> region.name().equals(name)))
            .map(name -> "the group has no region " + name)
            .toList();
    plan(members, regions);
    for (ClusterClient leaver : leavers) {
      handOver(leaver);
    }
    for (Region region : removed) {
      fence(region);
    }
    for (ClusterClient leaver : leavers) {
      leave(leaver);
    }
    for (Region region : removed) {
      spreadLastWrites(region);
      for (ClusterClient survivor : survivors) {
        survivor.update(group -> group.without(region.id()));
      }
    }
    if (survivors.size() == 1) {
      leave(survivors.getFirst());
    }
    return StatusSummary.of(survivors, unknown);
  }

  private void plan(List<ClusterClient> members, Collection<Region> regions) throws IOException {
    for (ClusterClient member : members) {
      (names.contains(member.group().own().name()) ? leavers : survivors).add(member);
    }
    if (survivors.isEmpty() && regions.stream().allMatch(each -> names.contains(each.name()))) {
      // The group ends. One region collects the others' writes, and then leaves as the last.
      leavers.stream()
          .filter(each -> each.group().own().state() == RegionState.ACTIVE)
          .findFirst()
          .ifPresent(survivors::add);
      leavers.removeAll(survivors);
    }
    for (Region region : regions) {
      if (survivors.stream().anyMatch(each -> each.group().ownId() == region.id())) {
        checkSurvivor(region);
      } else if (names.contains(region.name())) {
        checkLeaver(region);
        removed.add(region);
      } else if (!survivors.isEmpty()
          && survivors.stream()
              .allMatch(each -> StatusSummary.hasDropped(each.group(), region.id()))) {
        // Only a leaver still knows it.
        clusters.report("The region " + region.name() + " was removed before");
      } else {
        clusters.requireListed(
            region,
            survivors,
            "Every survivor takes part in a removal" + Advice.LIST_REGION.text() + " too");
      }
    }
  }

  private void checkSurvivor(Region region) throws IOException {
    for (ClusterClient survivor : survivors) {
      Region known = survivor.group().find(region.id());
      if (known == null || known.state() != RegionState.ACTIVE) {
        throw new IOException(
            "the region %s is no active member for %s. Finish its change first, or remove it too"
                .formatted(region.name(), survivor));
      }
    }
  }

  private void checkLeaver(Region region) throws IOException {
    if (!dead && mayHaveUnsentWrites(region.id())) {
      clusters.requireListed(
          region, leavers, Advice.ABANDONING.text() + " loses the writes that it has not sent");
    }
  }

  /** Not if a survivor has never accepted its writes, or has stopped in an earlier call. */
  private boolean mayHaveUnsentWrites(int regionId) {
    return !survivors.isEmpty()
        && survivors.stream().allMatch(survivor -> survivor.group().pullsFrom(regionId));
  }

  private void handOver(ClusterClient leaver) throws IOException {
    if (!leaver.group().hasJoined()) {
      return;
    }
    leaver.update(group -> group.with(group.own().with(RegionState.LEAVING)));
    int id = leaver.group().ownId();
    if (!dead && mayHaveUnsentWrites(id)) {
      clusters.report("Waiting for the last writes of " + leaver);
      clusters.awaitWrites(survivors, Set.of(id), leaver.refresh().latestClockMs());
    }
  }

  /** Afterwards a survivor's marks for the region can rise only to those of another survivor. */
  private void fence(Region region) throws IOException {
    clusters.report("Disconnecting " + region.name());
    for (ClusterClient survivor : survivors) {
      survivor.update(
          group ->
              group.origins().contains(region.id())
                  ? group.with(group.region(region.id()).with(RegionState.REMOVING))
                  : group.without(region.id()));
    }
  }

  /** Only a member retains the log from which it merges a returned region's writes. */
  private void awaitMerge(ClusterClient cluster) throws IOException {
    if (cluster.refresh().sum(ShardReport::getMergingKeys) > 0) {
      clusters.report("Waiting until " + cluster + " has merged the writes that it has received");
      clusters.await(
          cluster,
          "has not merged the writes that it has received",
          state -> state.sum(ShardReport::getMergingKeys) == 0,
          state -> -state.sum(ShardReport::getMergingKeys));
    }
    cluster
        .state()
        .lostKeys()
        .ifPresent(text -> clusters.report("warning: " + cluster + ": " + text));
  }

  private void leave(ClusterClient cluster) throws IOException {
    awaitMerge(cluster);
    RegionGroup group = cluster.group();
    cluster.leave();
    clusters.report(
        group.own().name()
            + (group.hasJoined()
                ? " is an ordinary cluster now"
                : " is an ordinary cluster again. It may hold a part of the data"));
  }

  /** A survivor that has dropped the region proves that an earlier call got past this step. */
  private void spreadLastWrites(Region region) throws IOException {
    if (survivors.size() < 2
        || survivors.stream().anyMatch(each -> each.group().find(region.id()) == null)) {
      return;
    }
    clusters.report("Spreading the last writes of " + region.name());
    RetryPolicy patience = new RetryPolicy(clusters.limit());
    while (true) {
      List<List<Stamp>> marks = new ArrayList<>();
      for (ClusterClient survivor : survivors) {
        marks.add(survivor.refresh().marks(region.id()));
      }
      if (marks.stream().allMatch(marks.getFirst()::equals)) {
        return;
      }
      patience.advanced(marks.stream().flatMap(List::stream).mapToLong(Stamp::ms).sum());
      if (!patience.pause()) {
        throw clusters.stalled(
            "the survivors have different writes of " + region.name(),
            survivors.stream().flatMap(each -> each.state().problems().stream()).toList());
      }
    }
  }
}
