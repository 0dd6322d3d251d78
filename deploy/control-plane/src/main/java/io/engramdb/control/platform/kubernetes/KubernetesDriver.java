package io.engramdb.control.platform.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.platform.ClusterDriver;
import io.engramdb.control.platform.Topology;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.ClusterBackup;
import io.engramdb.node.orchestration.ClusterConnection;
import io.engramdb.node.orchestration.Failover;
import io.engramdb.node.orchestration.FinalBackup;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.WritePause;
import io.engramdb.node.orchestration.local.Release;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.inventory.Desired;
import io.engramdb.operator.inventory.SpecCheck;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Changes a cluster's resource and waits for the operator. Failovers and snapshots change no
 * topology, so they go to the members directly. A stopped cluster has volumes but no resource.
 */
final class KubernetesDriver implements ClusterDriver {
  private static final Duration SNAPSHOT_LIMIT = Duration.ofHours(6);
  private static final Duration CALL_LIMIT = Duration.ofSeconds(60);
  private static final Duration NETWORK_POLICY_LIMIT = Duration.ofSeconds(10);

  /** Only its name, id and site are used, which never change. */
  private final Cluster identity;

  private final String image;
  private final ClusterSpecs specs;
  private final PodStores stores;
  private final ClusterResource resource;
  private final Conditions conditions;
  private final AdminLogin login;
  private final Members members;
  private final Progress progress;
  private final Clock clock;

  KubernetesDriver(
      Cluster cluster, ClusterSpecs specs, AdminLogin login, Progress progress, Clock clock) {
    this.identity = cluster;
    this.image = specs.settings().image();
    this.specs = specs;
    this.stores = specs.stores();
    this.resource = new ClusterResource(stores.api(), new Names(cluster.name()));
    this.conditions = new Conditions(resource, progress);
    this.login = login;
    this.members = new Members(resource, login);
    this.progress = progress;
    this.clock = clock;
  }

  private boolean isAdopted() {
    return identity.site().adoptedFrom() != null;
  }

  /** Someone else may have taken the name. */
  private boolean isOwn(ClusterSpec spec) {
    return isAdopted() || ClusterSpecs.wasCreatedFor(identity, spec);
  }

  private ClusterSpec spec() {
    ClusterSpec spec = resource.get().getSpec();
    if (!isOwn(spec)) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          resource.description() + " was not created by this control plane");
    }
    return spec;
  }

  @Override
  public boolean exists() {
    return resource.find().filter(found -> isOwn(found.getSpec())).isPresent();
  }

  @Override
  public void create(Cluster cluster, @Nullable RestoreRequest seed) {
    if (!resource.acceptedSpec().map(this::isOwn).orElse(true)) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION, "another cluster of this name has volumes in the namespace");
    }
    ClusterSpec spec = specs.initial(cluster, seed);
    stores.publishKey(StoreUrl.parse(cluster.site().backupStore()), PodStores.Use.BACKUP);
    if (seed != null) {
      stores.publishKey(seed.urls().getFirst(), PodStores.Use.RESTORE);
    }
    resource.create(spec);
  }

  @Override
  public void start() {
    if (resource.find().isEmpty()) {
      resource.acceptedSpec().filter(this::isOwn).ifPresent(resource::create);
    }
    reconcile();
  }

  /** Only the operator can tell whether the data fits, so {@link #update} may still fail. */
  @Override
  public void check(Cluster cluster) {
    ClusterSpec current = spec();
    if (current.autoscaling() != null
        && resource.inForce(current).shards() != cluster.shape().shards()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "The operator scales this cluster. Change shards or autoscaling in its spec.");
    }
    SpecCheck.values(specs.updated(current, resource.defaults(), cluster));
  }

  @Override
  public void checkPolicy(Cluster.Options options) {
    ClusterSpec spec = spec();
    if (options.acl() != null
        && (spec.authentication() != ClusterSpec.Authentication.EXTERNAL
            || !spec.users().isEmpty())) {
      throw ApiException.invalidCombination(
          "The operator manages this cluster's users. For an ACL, set authentication: External and"
              + " remove the users from its spec.");
    }
    if (options.parameterGroup() != null
        && !new Desired(spec, image, spec.zones()).parameters().clusterWide().isEmpty()) {
      throw ApiException.invalidCombination(
          "The operator manages this cluster's parameters. For a parameter group, remove the"
              + " cluster-wide ones from its spec.");
    }
  }

  @Override
  public ClientFilter clientFilter(List<String> ranges) {
    if (!admitsOnly(spec(), ranges)) {
      return ClientFilter.DIFFERENT;
    }
    return Conditions.holds(resource.get(), ClusterState.ACCEPTED)
            || resource.acceptedSpec().filter(spec -> admitsOnly(spec, ranges)).isPresent()
        ? ClientFilter.IN_FORCE
        : ClientFilter.PENDING;
  }

  private static boolean admitsOnly(ClusterSpec spec, List<String> ranges) {
    return spec.network().policy() && spec.network().allowFrom().equals(NetworkPeers.of(ranges));
  }

  @Override
  public void filterClients(List<String> ranges) {
    ObjectNode fields = ClusterSpecs.noFields();
    fields.putObject("network").put("policy", true).putPOJO("allowFrom", NetworkPeers.of(ranges));
    resource.merge(fields);
    // Open access should wait for the list, but a revocation must not depend on the operator.
    conditions.awaitObservation(NETWORK_POLICY_LIMIT);
  }

  @Override
  public void update(Cluster cluster) {
    ClusterSpec current = spec();
    if (ClusterSpecs.addsBackup(current, cluster.shape())) {
      stores.publishKey(StoreUrl.parse(cluster.site().backupStore()), PodStores.Use.BACKUP);
    }
    resource.merge(specs.changes(current, resource.defaults(), cluster));
    try {
      conditions.await(ClusterState.ACCEPTED);
    } catch (AdminException e) {
      if (e.reason() == Reason.INVALID_ARGUMENT) {
        // The operator would otherwise apply the refused spec as soon as the data fits.
        resource
            .acceptedSpec()
            .map(accepted -> ClusterSpecs.rollback(current, accepted))
            .ifPresent(resource::merge);
      }
      throw e;
    }
  }

  @Override
  public void reconcile() {
    conditions.await(ClusterState.READY);
  }

  @Override
  public boolean isConverged() {
    return resource.find().filter(found -> Conditions.holds(found, ClusterState.READY)).isPresent();
  }

  @Override
  public Cluster.Shape shape(Cluster.Shape known) {
    return resource
        .find()
        .filter(found -> isOwn(found.getSpec()) && Conditions.holds(found, ClusterState.ACCEPTED))
        .map(
            found ->
                ClusterSpecs.shape(resource.inForce(found.getSpec()), resource.defaults(), known))
        .orElse(known);
  }

  @Override
  public Optional<String> otherAutoscaler() {
    Optional<EngramCluster> found = resource.find();
    if (found.map(each -> each.getSpec().autoscaling()).isPresent()) {
      return Optional.of("the field autoscaling of " + resource.description());
    }
    return found
        .map(EngramCluster::getStatus)
        .filter(status -> !status.selector().isEmpty())
        .map(_ -> "a HorizontalPodAutoscaler");
  }

  /** Kubernetes restarts members, and the operator replaces them. */
  @Override
  public void heal() {}

  @Override
  public boolean isOutdated() {
    return namesAnotherImage() && members.newerRelease().isEmpty();
  }

  /** A cluster that names no image follows the operator's. */
  private boolean namesAnotherImage() {
    String current = spec().image();
    return !current.isEmpty() && !current.equals(image);
  }

  @Override
  public void upgrade() {
    if (namesAnotherImage()) {
      Optional<Release> newer = members.newerRelease();
      if (newer.isPresent()) {
        throw new AdminException(
            Reason.FAILED_PRECONDITION,
            "members run " + newer.get() + ", which is newer than " + image);
      }
      resource.merge(ClusterSpecs.noFields().put("image", image));
    }
    reconcile();
  }

  @Override
  public boolean useDataKey(Path file) {
    ClusterSpec current = spec();
    if (current.encryption() == null && isOutdated()) {
      return false;
    }
    stores.refreshKey(file);
    if (current.encryption() != null) {
      return false;
    }
    resource.merge(specs.encrypted(ClusterSpecs.noFields()));
    return true;
  }

  @Override
  public Topology observe() {
    Topology topology = new Topology(clock.instant(), members.observe());
    return !topology.shards().isEmpty() || resource.find().isPresent()
        ? topology
        : topology.stopped(
            "The cluster was stopped by deleting %s. To start it, create that again with the spec in ConfigMap %s."
                .formatted(resource.description(), resource.names().inventory()));
  }

  @Override
  public ClusterConnection connect() {
    return members.connect();
  }

  @Override
  public String logTail(String member, int lines, int maxBytes) {
    return resource.api().podLog(members.podOf(member), lines, maxBytes);
  }

  @Override
  public void failover(String primary) {
    try (ClusterConnection connection = members.connect()) {
      Failover.run(connection, primary, null, CALL_LIMIT);
    }
  }

  @Override
  public void backup(StoreUrl store) {
    try (ClusterConnection connection = members.connect()) {
      new ClusterBackup(connection, SNAPSHOT_LIMIT, progress).run(store);
    }
  }

  @Override
  public void archive() {
    for (Topology.Shard shard : members.observe()) {
      try (MemberClient client = new MemberClient(address(primary(shard)), CALL_LIMIT)) {
        client.archiveLog();
      } catch (AdminException e) {
        throw new AdminException(
            Reason.UNAVAILABLE, "cannot archive the log of shard " + shard.name(), e);
      }
    }
  }

  @Override
  public void stopWithSnapshot(StoreUrl store) {
    List<List<ServerAddress>> shards =
        members.observe().stream()
            .map(shard -> shard.dataNodes().stream().map(this::address).toList())
            .toList();
    // The pause lasts until all pods have ended: a write in between would be in no snapshot.
    try (WritePause pause = WritePause.begin(shards.stream().flatMap(List::stream).toList())) {
      FinalBackup.take(pause, shards, progress, () -> backup(store));
      stop();
    }
  }

  private static Topology.Member primary(Topology.Shard shard) {
    return shard
        .primary()
        .orElseThrow(() -> new AdminException(Reason.UNAVAILABLE, "it has no primary"));
  }

  private ServerAddress address(Topology.Member member) {
    return login.get().at(member.address(), member.port());
  }

  @Override
  public void stop() {
    members.disconnect();
    if (resource
        .find()
        .map(EngramCluster::getSpec)
        .or(resource::acceptedSpec)
        .filter(this::isOwn)
        .isPresent()) {
      resource.delete();
    }
  }

  @Override
  public void destroy() throws IOException {
    stop();
    if (!isAdopted()) {
      if (resource.find().isEmpty() && resource.acceptedSpec().filter(this::isOwn).isPresent()) {
        resource.deleteData();
      }
      stores.deleteKeys();
    }
    login.delete();
  }

  @Override
  public ServerAddress login() {
    return login.get();
  }
}
