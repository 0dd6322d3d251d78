package io.engramdb.operator.controller;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.regions.GroupStatus;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import io.engramdb.operator.api.Regions;
import io.engramdb.operator.inventory.Inventory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Observes a cluster's group of regions. In the coordinator it also runs the changes. */
@NullMarked
final class RegionMembership implements AutoCloseable {
  private static final Duration OBSERVATION_LIMIT = Duration.ofSeconds(2);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);
  private static final GroupStatus NO_GROUP = new GroupStatus("", List.of(), List.of());

  private final ClusterObjects objects;
  private final MemberConnections connections;
  private final Publisher publisher;
  private @Nullable RegionTask task;

  /** Why the last finished attempt at the present change has failed. */
  private @Nullable String failure;

  RegionMembership(ClusterObjects objects, MemberConnections connections, Publisher publisher) {
    this.objects = objects;
    this.connections = connections;
    this.publisher = publisher;
  }

  /**
   * Returns nothing for a cluster without regions.
   *
   * @param mayChange false while the cluster must take no writes
   */
  Optional<RegionReport> advance(Inventory inventory, boolean mayChange) {
    Regions regions = inventory.spec().regions();
    if (regions == null || !regions.coordinates()) {
      close();
    }
    if (regions == null) {
      return Optional.empty();
    }
    GroupStatus group;
    try {
      group = observe(connections.latest());
    } catch (AdminException e) {
      return Optional.of(RegionReport.unobserved(regions, Problems.describe(e)));
    }
    RegionReport.Attempt attempt =
        regions.coordinates() && mayChange
            ? coordinate(
                RegionChange.read(objects, inventory, regions),
                RegionReport.differences(regions, group).isEmpty())
            : RegionReport.Attempt.NONE;
    return Optional.of(RegionReport.of(regions, group, attempt));
  }

  /** A change also runs on a settled group, once, since an address or authority may be new. */
  private RegionReport.Attempt coordinate(RegionChange change, boolean settled) {
    if (task == null || !task.isFor(change)) {
      close();
      // Two runs must never overlap.
      if (task == null || !task.isRunning()) {
        task = RegionTask.start(change, publisher::message);
      }
      return RegionReport.Attempt.NONE;
    }
    if (task.isRunning()) {
      return new RegionReport.Attempt(task.step(), failure);
    }
    failure = task.failure();
    if ((failure != null || !settled) && task.hasEndedFor(RETRY_PAUSE)) {
      task = RegionTask.start(change, publisher::message);
    }
    return new RegionReport.Attempt(null, failure);
  }

  boolean isChanging() {
    return task != null && task.isRunning();
  }

  /**
   * Fails while a spec would drop a region that is still linked. The previous spec then stays in
   * force, so a removal that it has begun is completed.
   */
  void requireNoneDropped(@Nullable Regions before, @Nullable Regions after) {
    if (before == null
        || (after != null
            && after.local().equals(before.local())
            && before.members().stream().allMatch(each -> after.member(each.name()).isPresent()))) {
      return;
    }
    for (GroupStatus.Member region : observe(connections.observe()).regions()) {
      String name = region.name();
      if (after == null || after.member(name).isEmpty()) {
        throw new AdminException(
            Reason.UNAVAILABLE,
            "regions: %s is still a member. Keep its entry, with the state Removed or Dead, until it has left"
                .formatted(name));
      }
      if (region.details() != null && !name.equals(after.local())) {
        throw new AdminException(
            Reason.INVALID_ARGUMENT, "regions.local must stay " + name + " while it is a member");
      }
    }
  }

  private GroupStatus observe(ObservedCluster cluster) {
    String home = cluster.catalog().getHomeShard();
    ObservedMember primary =
        cluster.shards().stream()
            .filter(shard -> shard.id().equals(home))
            .flatMap(shard -> shard.primary().stream())
            .findFirst()
            .orElseThrow(
                () -> new AdminException(Reason.UNAVAILABLE, "the first shard has no primary"));
    long version = Math.min(cluster.catalog().getFeatureVersion(), FeatureVersion.LATEST.number());
    if (!FeatureVersion.of(version).supportsReplicatedState()) {
      return NO_GROUP;
    }
    RegionCluster local =
        new RegionCluster(null, List.of(connections.clientAddress(primary)), List.of());
    try {
      return new RegionAdmin(OBSERVATION_LIMIT, _ -> {}).status(List.of(local));
    } catch (IOException e) {
      throw new AdminException(Reason.UNAVAILABLE, "cannot read the regions", e);
    }
  }

  /** Stops the running change. Another run can continue it. */
  @Override
  public void close() {
    failure = null;
    if (task != null) {
      task.cancel();
    }
  }
}
