package io.engramdb.control.platform.kubernetes;

import io.engramdb.control.platform.RegionLinks;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.api.RegionStatus;
import io.engramdb.operator.api.Regions;
import io.engramdb.operator.api.Regions.State;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Declares the group in each cluster's resource, and waits for the operator. */
@NullMarked
record KubernetesRegionLinks(KubernetesApi api, Progress progress) implements RegionLinks {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** For waiting while the operator runs no step. It limits its own steps. */
  private static final Duration IDLE_LIMIT = Duration.ofMinutes(2);

  @Override
  public void add(List<Region> all) throws IOException {
    declare(all, entries(all, State.ACTIVE));
    await(all, Set.of());
  }

  @Override
  public void remove(List<Region> reachable, Set<String> names, boolean dead) throws IOException {
    List<Region> survivors =
        reachable.stream().filter(each -> !names.contains(each.name())).toList();
    List<Region> leavers =
        reachable.stream().filter(each -> !dead && names.contains(each.name())).toList();
    List<Regions.Member> remaining = entries(survivors, State.ACTIVE);
    List<Regions.Member> members = new ArrayList<>(remaining);
    members.addAll(entries(leavers, State.REMOVED));
    if (dead) {
      new TreeSet<>(names)
          .forEach(name -> members.add(Regions.Member.ofCluster(name, "", State.DEAD)));
    }
    // The leavers come first, since one of them may have coordinated the group until now.
    declare(leavers, members);
    declare(survivors, members);
    await(
        survivors.isEmpty() ? leavers : survivors,
        Set.of(RegionStatus.UNLINKED, RegionStatus.LINK_DOWN));
    declare(leavers, List.of());
    declare(survivors, remaining.size() < 2 ? List.of() : remaining);
  }

  private static List<Regions.Member> entries(List<Region> regions, State state) {
    return regions.stream()
        .map(each -> Regions.Member.ofCluster(each.name(), each.cluster().name(), state))
        .toList();
  }

  /** No members remove the field. */
  private void declare(List<Region> regions, List<Regions.Member> members) throws IOException {
    for (Region region : regions) {
      ClusterResource resource = resource(region);
      if (!ClusterSpecs.wasCreatedFor(region.cluster(), resource.get().getSpec())) {
        throw new IOException(resource.description() + " was not created by this control plane");
      }
      resource.merge(
          ClusterSpecs.noFields()
              .putPOJO("regions", members.isEmpty() ? null : new Regions(region.name(), members)));
    }
  }

  /**
   * Waits until each cluster is linked, or unlinked for one of these reasons.
   *
   * @param regions the coordinator first, which reports the steps and failures
   */
  private void await(List<Region> regions, Set<String> acceptedReasons) throws IOException {
    String reported = "";
    long workedNanos = System.nanoTime();
    while (true) {
      List<Condition> pending = new ArrayList<>();
      for (Region region : regions) {
        Condition linked = linked(resource(region).get());
        if (!linked.getStatus().equals("True") && !acceptedReasons.contains(linked.getReason())) {
          pending.add(linked);
        }
      }
      if (pending.isEmpty()) {
        return;
      }
      Condition first = pending.getFirst();
      if (first.getReason().equals(RegionStatus.CHANGING)) {
        workedNanos = System.nanoTime();
      } else if (first.getReason().equals(RegionStatus.FAILED)
          || System.nanoTime() - workedNanos > IDLE_LIMIT.toNanos()) {
        throw new IOException(first.getMessage());
      }
      if (!first.getMessage().equals(reported)) {
        reported = first.getMessage();
        progress.message(reported);
      }
      Poll.pause(POLL_INTERVAL);
    }
  }

  /** The condition of a spec that was not accepted would describe the previous one. */
  private static Condition linked(EngramCluster cluster) throws IOException {
    Optional<Condition> accepted = Conditions.current(cluster, ClusterState.ACCEPTED);
    if (accepted.isPresent() && !Conditions.holds(cluster, ClusterState.ACCEPTED)) {
      throw new IOException(cluster.getMetadata().getName() + ": " + accepted.get().getMessage());
    }
    return Conditions.current(cluster, ClusterState.LINKED)
        .orElseGet(
            () ->
                new ConditionBuilder()
                    .withStatus("False")
                    .withReason(RegionStatus.WAITING)
                    .withMessage("waiting for the operator")
                    .build());
  }

  private ClusterResource resource(Region region) {
    return new ClusterResource(api, new Names(region.cluster().name()));
  }
}
