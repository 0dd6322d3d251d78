package io.engramdb.control.cluster;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Names;
import io.engramdb.control.model.AppliedPolicy;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.MultiRegionCluster;
import io.engramdb.control.model.NodeNames;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.RestoreSource;
import io.engramdb.control.model.SubnetGroup;
import io.engramdb.control.multiregion.Memberships;
import io.engramdb.control.parameter.EngineVersion;
import io.engramdb.control.platform.Platform;
import io.engramdb.control.snapshot.BackupStores;
import io.engramdb.control.snapshot.Restores;
import io.engramdb.control.tag.Tag;
import io.engramdb.control.tag.Tags;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** CreateCluster and AdoptCluster. */
public record ClusterCreation(
    Resources resources,
    Platform platform,
    ClusterValidator validator,
    ClusterViews views,
    Restores restores,
    BackupStores stores,
    Memberships memberships,
    Tags tags,
    Clock clock) {
  private static final int QUOTA = 100;
  private static final int MAX_NAME_CHARS = 40;
  private static final String MAINTENANCE_WINDOW = "sun:05:00-sun:06:00";

  record Create(
      String clusterName,
      String nodeType,
      String aclName,
      @Nullable String multiRegionClusterName,
      @Nullable String region,
      @Nullable String parameterGroupName,
      @Nullable String description,
      @Nullable Integer numShards,
      @Nullable Integer numReplicasPerShard,
      @Nullable Boolean singleNode,
      @Nullable String subnetGroupName,
      @Nullable List<String> securityGroupIds,
      @Nullable String maintenanceWindow,
      @Nullable Integer port,
      @Nullable String snsTopicArn,
      @Nullable Boolean tlsEnabled,
      @Nullable String kmsKeyId,
      @Nullable List<String> snapshotArns,
      @Nullable String snapshotName,
      Restores.@Nullable Moment restoreFrom,
      @Nullable Integer snapshotRetentionLimit,
      @Nullable List<Tag> tags,
      @Nullable String snapshotWindow,
      @Nullable String engine,
      @Nullable String engineVersion,
      @Nullable Boolean autoMinorVersionUpgrade,
      @Nullable Boolean dataTiering,
      @Nullable String networkType,
      @Nullable String ipDiscovery)
      implements ClusterRequest {}

  record Adopt(String clusterName, @Nullable String directory) {}

  public void register(ActionDispatcher api) {
    api.writeWithCaller("CreateCluster", Create.class, this::create);
    api.write("AdoptCluster", Adopt.class, this::adopt);
  }

  private Object create(Caller caller, Create request) {
    String name = newName(request.clusterName());
    MultiRegionCluster group = memberships.find(request.multiRegionClusterName());
    RestoreSource source =
        restores.validate(
            request.snapshotName(),
            requireNonNullElse(request.snapshotArns(), List.of()),
            request.restoreFrom());
    int shards = group == null ? restores.shardCount(source) : group.shards();
    Cluster.Shape shape =
        validator.shape(
            new Cluster.Shape("", 0, 0, shards, 1, false, Cluster.Shape.DEFAULT_WINDOW, 0),
            request);
    EngineVersion version =
        group == null
            ? EngineVersion.resolve(request.engine(), request.engineVersion())
            : EngineVersion.resolve(group.engine(), group.engineVersion());
    Cluster.Options defaults =
        new Cluster.Options(
            "",
            null,
            version.defaultParameterGroup(),
            List.of(),
            MAINTENANCE_WINDOW,
            requireNonNullElse(request.autoMinorVersionUpgrade(), true),
            null,
            false,
            version.engine(),
            version.engineVersion(),
            version.identity());
    Instant now = clock.instant();
    Cluster cluster =
        new Cluster(
            name,
            UUID.randomUUID().toString(),
            now,
            site(name, shape, request, group == null || group.tls()),
            shape,
            validator.options(defaults, request),
            Cluster.Phase.CREATING,
            null,
            new Operation.Create(now, source),
            null);
    platform.requireCapacity(cluster);
    if (group != null) {
      memberships.add(
          group, cluster, request.region() == null ? caller.region() : request.region());
    } else if (request.region() != null) {
      throw ApiException.invalidCombination("Region needs MultiRegionClusterName.");
    }
    resources.clusters().put(cluster);
    resources.nodeNames().put(new NodeNames(name, Map.of()));
    resources.policyChanged(List.of(name));
    tags.add(cluster, request.tags());
    return views.response(cluster);
  }

  private Cluster.Site site(String name, Cluster.Shape shape, Create request, boolean defaultTls) {
    Cluster.Address address = platform.place(name, request.port(), shape);
    ClusterValidator.requireAddressFamily("NetworkType", request.networkType(), address);
    ClusterValidator.requireAddressFamily("IpDiscovery", request.ipDiscovery(), address);
    SubnetGroup subnets =
        resources
            .subnetGroups()
            .referenced(requireNonNullElse(request.subnetGroupName(), SubnetGroup.DEFAULT.name()));
    return new Cluster.Site(
        address,
        requireNonNullElse(request.tlsEnabled(), defaultTls),
        subnets.name(),
        request.kmsKeyId(),
        stores.forCluster(name, request.kmsKeyId()),
        null);
  }

  private Object adopt(Adopt request) {
    String name = newName(request.clusterName());
    Platform.Found found = platform.inspect(name, request.directory());
    Cluster.Site site =
        new Cluster.Site(
            found.address(),
            found.tls(),
            null,
            null,
            requireNonNullElse(found.backupStore(), stores.forAdopted(name, found.dataKeyFile())),
            found.location());
    EngineVersion version = EngineVersion.resolve(null, null);
    Cluster.Options options =
        new Cluster.Options(
            "",
            null,
            null,
            null,
            MAINTENANCE_WINDOW,
            true,
            null,
            false,
            version.engine(),
            version.engineVersion(),
            /* identity= */ null);
    Instant now = clock.instant();
    Cluster cluster =
        new Cluster(
            name,
            UUID.randomUUID().toString(),
            now,
            site,
            found.shape(),
            options,
            Cluster.Phase.RUNNING,
            null,
            new Operation.Adopt(now),
            null);
    resources.appliedPolicies().put(AppliedPolicy.none(name));
    resources.clusters().put(cluster);
    return views.response(cluster);
  }

  private String newName(String requested) {
    String name = Names.name("ClusterName", requested, MAX_NAME_CHARS).toLowerCase(Locale.ROOT);
    require(
        !name.endsWith("-") && !name.contains("--"),
        "ClusterName must not end with a hyphen or have two in a row.");
    resources.clusters().requireAbsent(name);
    if (resources.clusters().all().size() >= QUOTA) {
      throw new ApiException(
          "ClusterQuotaForCustomerExceededFault",
          "The quota of " + QUOTA + " clusters is reached.");
    }
    return name;
  }
}
