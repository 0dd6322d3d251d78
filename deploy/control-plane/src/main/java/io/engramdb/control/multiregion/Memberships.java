package io.engramdb.control.multiregion;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.MultiRegionCluster;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.RegionalCluster;
import io.engramdb.control.model.RegionalCluster.State;
import io.engramdb.control.model.Resources;
import io.engramdb.node.region.group.RegionGroup;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules that a Multi-Region cluster adds to CreateCluster, UpdateCluster and DeleteCluster.
 *
 * @param defaultRegion for requests of the console, which are not signed
 */
public record Memberships(Resources resources, String defaultRegion) {

  /** Returns the settings that a new cluster inherits, or null if the request names no group. */
  public @Nullable MultiRegionCluster find(@Nullable String name) {
    return name == null || name.isEmpty()
        ? null
        : inForce(resources.multiRegionClusters().get(name));
  }

  /** A requested size is in force once every running cluster has it. */
  MultiRegionCluster inForce(MultiRegionCluster requested) {
    String nodeType = requested.nodeType();
    int shards = requested.shards();
    for (Cluster cluster : clustersOf(requested.name())) {
      Cluster.Shape shape =
          cluster.operation() instanceof Operation.Reshape reshape
              ? reshape.inForce()
              : cluster.shape();
      if (cluster.isRunning() && !shape.nodeType().equalsIgnoreCase(requested.nodeType())) {
        nodeType = shape.nodeType();
      }
      if (cluster.isRunning() && shape.shards() != requested.shards()) {
        shards = shape.shards();
      }
    }
    return new MultiRegionCluster(
        requested.name(),
        requested.description(),
        nodeType,
        shards,
        requested.engine(),
        requested.engineVersion(),
        requested.parameterGroup(),
        requested.tls());
  }

  List<Cluster> clustersOf(String groupName) {
    return resources.regionsOf(groupName).stream()
        .flatMap(member -> resources.clusters().find(member.name()).stream())
        .toList();
  }

  /** Records that a new cluster is to join. */
  public void add(MultiRegionCluster group, Cluster cluster, @Nullable String signingRegion) {
    String region =
        Names.identifier("The region", Objects.requireNonNullElse(signingRegion, defaultRegion))
            .toLowerCase(Locale.ROOT);
    requireShared(group, "NodeType", group.nodeType(), cluster.shape().nodeType());
    requireShared(group, "NumShards", group.shards(), cluster.shape().shards());
    requireShared(group, "TLSEnabled", group.tls(), cluster.site().tls());
    requireShared(group, "Engine", group.engine(), cluster.options().engine());
    requireShared(group, "EngineVersion", group.engineVersion(), cluster.options().engineVersion());
    List<RegionalCluster> members = resources.regionsOf(group.name());
    for (RegionalCluster member : members) {
      Cluster other = resources.clusters().get(member.name());
      if (member.region().equals(region)) {
        throw invalidState(group, "already has the cluster " + other.name() + " in " + region);
      }
      if (other.operation() instanceof Operation.Delete
          || other.operation() instanceof Operation.Reshape) {
        throw invalidState(group, "is updating " + other.name() + ". Wait until it is available");
      }
    }
    if (members.size() >= RegionGroup.MAX_REGIONS) {
      throw invalidState(group, "has " + members.size() + " regions, which is the limit");
    }
    if (!members.isEmpty() && isRestoring(cluster)) {
      throw ApiException.invalidCombination(
          "Only the first cluster of a Multi-Region cluster can be restored. The others copy its"
              + " data.");
    }
    resources
        .regionalClusters()
        .put(new RegionalCluster(cluster.name(), group.name(), region, State.PENDING));
  }

  /** Refuses an UpdateCluster that changes a shared setting. */
  public void checkUpdate(Cluster old, Cluster updated) {
    Optional<RegionalCluster> member = resources.membershipOf(old);
    if (member.isPresent() && !sharedSettings(old).equals(sharedSettings(updated))) {
      throw ApiException.invalidCombination(
          "The node type, shards and engine of %s are those of %s. Use UpdateMultiRegionCluster."
              .formatted(old.name(), member.get().multiRegionCluster()));
    }
  }

  /** The request need not name the Multi-Region cluster, but must not name another. */
  public void checkDeletion(Cluster cluster, @Nullable String groupName) {
    Optional<RegionalCluster> own = resources.regionalClusters().find(cluster.name());
    require(
        groupName == null
            || groupName.isEmpty()
            || own.filter(each -> each.multiRegionCluster().equalsIgnoreCase(groupName))
                .isPresent(),
        "Cluster " + cluster.name() + " does not belong to " + groupName + ".");
    if (own.isEmpty() || own.get().hasLeft() || !(cluster.isRunning() || isRestoring(cluster))) {
      return;
    }
    List<Cluster> others =
        clustersOf(own.get().multiRegionCluster()).stream()
            .filter(other -> !other.name().equals(cluster.name()))
            .toList();
    if (others.stream().noneMatch(Cluster::isRunning)
        && others.stream().anyMatch(other -> other.phase() == Cluster.Phase.CREATING)) {
      throw cluster.invalidState(
          "has the only copy of the data that another region is waiting for. Wait until that"
              + " cluster is available, or delete it first");
    }
  }

  static boolean isRestoring(Cluster cluster) {
    return cluster.operation() instanceof Operation.Create create && create.source() != null;
  }

  static ApiException invalidState(MultiRegionCluster group, String condition) {
    return new ApiException(
        "InvalidMultiRegionClusterStateFault",
        "Multi-Region cluster " + group.name() + " " + condition + ".");
  }

  private static List<Object> sharedSettings(Cluster cluster) {
    return List.of(
        cluster.shape().nodeType().toLowerCase(Locale.ROOT),
        cluster.shape().shards(),
        cluster.options().engine(),
        cluster.options().engineVersion());
  }

  private static void requireShared(
      MultiRegionCluster group, String member, Object shared, Object requested) {
    if (!shared.toString().equalsIgnoreCase(requested.toString())) {
      throw ApiException.invalidCombination(
          "%s must be %s, as in %s.".formatted(member, shared, group.name()));
    }
  }
}
