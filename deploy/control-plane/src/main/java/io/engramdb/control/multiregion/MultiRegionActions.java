package io.engramdb.control.multiregion;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.MultiRegionCluster;
import io.engramdb.control.model.RegionalCluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.parameter.EngineVersion;
import io.engramdb.control.tag.Tag;
import io.engramdb.control.tag.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The actions on Multi-Region clusters. */
public record MultiRegionActions(
    Resources resources, Memberships memberships, ClusterOperations clusters, Tags tags) {
  /** Terraform takes what follows the first hyphen for the suffix. */
  private static final String NAME_PREFIX = "engram-";

  private static final int QUOTA = 100;
  private static final int MAX_SUFFIX_CHARS = 40;
  private static final List<String> CHANGING = List.of("creating", "updating", "deleting");

  enum UpdateStrategy {
    COORDINATED,
    UNCOORDINATED
  }

  record Create(
      String multiRegionClusterNameSuffix,
      String nodeType,
      @Nullable String description,
      @Nullable String engine,
      @Nullable String engineVersion,
      @Nullable String multiRegionParameterGroupName,
      @Nullable Integer numShards,
      @Nullable Boolean tlsEnabled,
      @Nullable List<Tag> tags) {}

  record Shards(int shardCount) {}

  record Update(
      String multiRegionClusterName,
      @Nullable String nodeType,
      @Nullable String description,
      @Nullable String engineVersion,
      @Nullable Shards shardConfiguration,
      @Nullable String multiRegionParameterGroupName,
      @Nullable UpdateStrategy updateStrategy) {
    ClusterOperations.Change change() {
      return new ClusterOperations.Change(
          nodeType,
          shardConfiguration == null ? null : shardConfiguration.shardCount(),
          engineVersion);
    }
  }

  record Describe(
      @Nullable String multiRegionClusterName,
      boolean showClusterDetails,
      @Nullable Integer maxResults,
      @Nullable String nextToken)
      implements Paged {}

  record One(String multiRegionClusterName) {}

  record Abandon(String clusterName) {}

  record Regional(String clusterName, String region, String status, String arn) {}

  record View(
      String multiRegionClusterName,
      @Nullable String description,
      String status,
      @Nullable String statusReason,
      String nodeType,
      String engine,
      String engineVersion,
      int numberOfShards,
      @Nullable List<Regional> clusters,
      String multiRegionParameterGroupName,
      boolean tlsEnabled,
      String arn) {}

  record Response(View multiRegionCluster) {}

  public void register(ActionDispatcher api) {
    api.write("CreateMultiRegionCluster", Create.class, this::create);
    api.write("UpdateMultiRegionCluster", Update.class, this::check, this::update);
    api.write("DeleteMultiRegionCluster", One.class, this::delete);
    api.write("AbandonRegionalCluster", Abandon.class, this::abandon);
    api.read("DescribeMultiRegionClusters", Describe.class, this::describe);
    api.read("ListAllowedMultiRegionClusterUpdates", One.class, this::allowedUpdates);
  }

  private Response create(Create request) {
    String suffix = request.multiRegionClusterNameSuffix();
    String name =
        NAME_PREFIX + Names.name("MultiRegionClusterNameSuffix", suffix, MAX_SUFFIX_CHARS);
    resources.multiRegionClusters().requireAbsent(name);
    if (resources.multiRegionClusters().all().size() >= QUOTA) {
      throw new ApiException(
          "ClusterQuotaForCustomerExceededFault",
          "The quota of " + QUOTA + " Multi-Region clusters is reached.");
    }
    int shards = requireNonNullElse(request.numShards(), 1);
    clusters.requireValidSize(request.nodeType(), shards);
    EngineVersion version =
        request.engine() == null && request.engineVersion() == null
            ? EngineVersion.resolve("valkey", null)
            : EngineVersion.resolve(request.engine(), request.engineVersion());
    MultiRegionCluster group =
        new MultiRegionCluster(
            name,
            Names.description(request.description(), ""),
            request.nodeType(),
            shards,
            version.engine(),
            version.engineVersion(),
            parameterGroup(
                request.multiRegionParameterGroupName(), MultiRegionParameters.groupName(version)),
            requireNonNullElse(request.tlsEnabled(), true));
    resources.multiRegionClusters().put(group);
    tags.add(group, request.tags());
    return new Response(view(group, true));
  }

  private void check(Update request) {
    forEachAffected(updated(request), request, each -> clusters.check(each, request.change()));
  }

  private Response update(Update request) {
    MultiRegionCluster group = updated(request);
    forEachAffected(group, request, each -> clusters.update(each, request.change()));
    resources.multiRegionClusters().put(group);
    return new Response(view(group, true));
  }

  private MultiRegionCluster updated(Update request) {
    MultiRegionCluster old = resources.multiRegionClusters().get(request.multiRegionClusterName());
    String nodeType = requireNonNullElse(request.nodeType(), old.nodeType());
    int shards = requireNonNullElse(request.change().shards(), old.shards());
    if (request.nodeType() != null || request.shardConfiguration() != null) {
      clusters.requireValidSize(nodeType, shards);
    }
    EngineVersion version =
        EngineVersion.resolve(
            old.engine(), requireNonNullElse(request.engineVersion(), old.engineVersion()));
    if (version.isOlderThan(EngineVersion.resolve(old.engine(), old.engineVersion()))) {
      throw ApiException.invalidCombination("The engine version cannot be lowered.");
    }
    return new MultiRegionCluster(
        old.name(),
        Names.description(request.description(), old.description()),
        nodeType,
        shards,
        old.engine(),
        version.engineVersion(),
        parameterGroup(request.multiRegionParameterGroupName(), old.parameterGroup()),
        old.tls());
  }

  /** Turns the refusal of one regional cluster into one of the whole request. */
  private void forEachAffected(MultiRegionCluster group, Update request, Consumer<Cluster> action) {
    if (request.change().equals(new ClusterOperations.Change(null, null, null))) {
      return;
    }
    for (Cluster cluster : memberships.clustersOf(group.name())) {
      try {
        action.accept(cluster);
      } catch (ApiException e) {
        throw e.type().equals("InvalidClusterStateFault")
            ? new ApiException("InvalidMultiRegionClusterStateFault", e.getMessage())
            : ApiException.invalid(
                "Cluster " + cluster.name() + " cannot be updated: " + e.getMessage());
      }
    }
  }

  private String parameterGroup(@Nullable String requested, String fallback) {
    return resources
        .multiRegionParameterGroups()
        .get(requireNonNullElse(requested, fallback))
        .name();
  }

  private Response delete(One request) {
    MultiRegionCluster group =
        resources.multiRegionClusters().get(request.multiRegionClusterName());
    Resources.requireUnused(
        "InvalidMultiRegionClusterStateFault",
        group.name(),
        resources.regionsOf(group.name()).stream().map(RegionalCluster::name).toList());
    resources.multiRegionClusters().delete(group.name());
    tags.removeAll(group);
    return new Response(view(group, "deleting", null, List.of()));
  }

  private Object abandon(Abandon request) {
    Cluster cluster = resources.clusters().get(request.clusterName());
    RegionalCluster member =
        resources
            .membershipOf(cluster)
            .orElseThrow(() -> cluster.invalidState("belongs to no Multi-Region cluster"));
    if (cluster.phase() != Cluster.Phase.DELETING) {
      throw cluster.invalidState("is not being deleted. Call DeleteCluster first");
    }
    if (member.state() != RegionalCluster.State.PENDING) {
      resources.regionalClusters().put(member.with(RegionalCluster.State.ABANDONED));
    }
    return Map.of();
  }

  private Object describe(Describe request) {
    return request.page(
        "MultiRegionClusters",
        resources.multiRegionClusters().select(request.multiRegionClusterName()),
        MultiRegionCluster::name,
        group -> view(memberships.inForce(group), request.showClusterDetails()));
  }

  private Object allowedUpdates(One request) {
    return clusters.allowedUpdates(
        resources.multiRegionClusters().get(request.multiRegionClusterName()).nodeType());
  }

  private View view(MultiRegionCluster group, boolean withClusters) {
    List<Regional> regions = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    for (RegionalCluster member : resources.regionsOf(group.name())) {
      Cluster cluster = resources.clusters().find(member.name()).orElse(null);
      if (cluster == null) {
        continue; // Deleted meanwhile.
      }
      ClusterOperations.Status status = clusters.status(cluster);
      regions.add(new Regional(member.name(), member.region(), status.label(), tags.arn(cluster)));
      if (status.reason() != null) {
        reasons.add(member.name() + ": " + status.reason());
      }
    }
    return view(
        group,
        regions.stream().map(Regional::status).anyMatch(CHANGING::contains)
            ? "updating"
            : "available",
        reasons.isEmpty() ? null : String.join("; ", reasons),
        withClusters ? regions : null);
  }

  private View view(
      MultiRegionCluster group,
      String status,
      @Nullable String reason,
      @Nullable List<Regional> regions) {
    return new View(
        group.name(),
        // Terraform expects no description if it has given none.
        group.description().isEmpty() ? null : group.description(),
        status,
        reason,
        group.nodeType(),
        group.engine(),
        group.engineVersion(),
        group.shards(),
        regions,
        group.parameterGroup(),
        group.tls(),
        tags.arn(group));
  }
}
