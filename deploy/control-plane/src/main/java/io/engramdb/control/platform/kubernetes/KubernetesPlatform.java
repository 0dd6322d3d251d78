package io.engramdb.control.platform.kubernetes;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterDriver;
import io.engramdb.control.platform.Platform;
import io.engramdb.control.platform.RegionLinks;
import io.engramdb.control.store.PrivateFiles;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.api.Ports;
import io.engramdb.operator.inventory.Site;
import io.engramdb.snapshot.objects.StoreUrl;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives each cluster an {@code EngramCluster} of the same name. */
public final class KubernetesPlatform implements Platform {
  /** Some requests are made while the store is held. */
  private static final int REQUEST_TIMEOUT_MS = 5000;

  private final KubernetesSettings settings;
  private final KubernetesApi api;
  private final Path directory;
  private final Resources resources;
  private final Clock clock;

  /** Fails unless the API server answers and knows the resource. */
  public KubernetesPlatform(
      KubernetesSettings settings, Path directory, Resources resources, Clock clock)
      throws IOException {
    this.settings = settings;
    this.directory = directory;
    this.resources = resources;
    this.clock = clock;
    api =
        new KubernetesApi(
            new KubernetesClientBuilder()
                .withConfig(
                    new ConfigBuilder()
                        .withNamespace(settings.namespace())
                        .withRequestTimeout(REQUEST_TIMEOUT_MS)
                        .withRequestRetryBackoffLimit(2)
                        .build())
                .build(),
            settings.namespace());
    try {
      api.call(
          client ->
              client
                  .resources(EngramCluster.class)
                  .list(new ListOptionsBuilder().withLimit(1L).build()));
    } catch (AdminException e) {
      api.client().close();
      throw new IOException(
          "cannot list the EngramClusters of namespace %s: %s"
              .formatted(settings.namespace(), e.getMessage()),
          e);
    }
  }

  @Override
  public Cluster.Address place(String name, @Nullable Integer port, Cluster.Shape shape) {
    require(
        port == null || port == Ports.CLIENT,
        "On Kubernetes, Port is always " + Ports.CLIENT + ".");
    ClusterResource resource = new ClusterResource(api, new Names(name));
    if (orUnavailable(resource::find).isPresent()) {
      throw new ApiException(
          "ClusterAlreadyExistsFault",
          resource.description() + " exists. Adopt it or choose another name.");
    }
    String inventory = resource.names().inventory();
    if (orUnavailable(() -> api.find(ConfigMap.class, inventory)).isPresent()) {
      throw new ApiException(
          "ClusterAlreadyExistsFault",
          "An earlier cluster of this name has left data. Delete its volumes and the ConfigMap %s, or choose another name."
              .formatted(inventory));
    }
    return address(name);
  }

  private Cluster.Address address(String name) {
    Site site = new Site(name, settings.namespace(), settings.domain());
    Names names = site.names();
    return new Cluster.Address(
        site.host(names.clusterService()),
        Ports.CLIENT,
        Ports.LOG,
        Ports.CLIENT,
        Ports.SENTINEL,
        site.host(names.endpointService()),
        site.host(names.sentinelService()));
  }

  /** An autoscaler may add machines, so pods that do not fit wait. */
  @Override
  public void requireCapacity(Cluster cluster) {}

  @Override
  public Found inspect(String name, @Nullable String location) {
    require(
        location == null, "On Kubernetes, omit Directory: ClusterName names the EngramCluster.");
    ClusterResource resource = new ClusterResource(api, new Names(name));
    EngramCluster found =
        orUnavailable(resource::find)
            .orElseThrow(
                () ->
                    new ApiException(
                        "ClusterNotFoundFault", "There is no " + resource.description() + "."));
    if (!Conditions.holds(found, ClusterState.ACCEPTED)) {
      throw new ApiException(
          "InvalidClusterStateFault",
          "The operator has not accepted the spec of " + resource.description() + ".");
    }
    ClusterSpec spec = orUnavailable(() -> resource.inForce(found.getSpec()));
    return new Found(
        settings.namespace() + "/" + name,
        address(name),
        spec.tls().enabled(),
        ClusterSpecs.shape(spec, orUnavailable(resource::defaults), null),
        spec.backup() == null ? null : backupStore(spec.backup(), found.getMetadata().getUid()),
        null);
  }

  /** Copies the key, which the cluster's snapshots need also after its deletion. */
  private String backupStore(ClusterSpec.Backup backup, String uid) {
    String store = backup.store();
    require(
        StoreUrl.parse(store).scheme().equals(StoreUrl.S3),
        "The control plane cannot read the backups in " + store + ". Use an s3:// store.");
    String secret = backup.access().keySecret();
    if (secret.isEmpty()) {
      return store;
    }
    Path key = directory.resolve("keys").resolve("adopted-" + uid + ".key");
    try {
      PrivateFiles.write(key, orUnavailable(() -> api.secretEntry(secret, PodStores.KEY_ENTRY)));
    } catch (IOException e) {
      throw new ApiException("InvalidKMSKeyFault", "Cannot write " + key + ": " + e.getMessage());
    }
    return store + (store.contains("?") ? "&" : "?") + StoreUrl.KEY_FILE + "=" + key;
  }

  private static <T> T orUnavailable(Supplier<T> request) {
    try {
      return request.get();
    } catch (AdminException e) {
      throw new ApiException(503, "ServiceUnavailable", e.getMessage());
    }
  }

  @Override
  public boolean manages(Cluster cluster) {
    return cluster.site().address().equals(address(cluster.name()));
  }

  @Override
  public boolean sharesFiles() {
    return false;
  }

  @Override
  public RegionLinks regionLinks(Progress progress) {
    return new KubernetesRegionLinks(api, progress);
  }

  @Override
  public ClusterDriver open(Cluster cluster, Progress progress) {
    return new KubernetesDriver(
        cluster,
        new ClusterSpecs(
            settings,
            resources.subnetGroups(),
            new PodStores(api, settings.storeSecret(), cluster)),
        new AdminLogin(
            api, cluster, directory.resolve("authorities").resolve(cluster.id() + ".crt")),
        progress,
        clock);
  }

  /** Returns the image's tag or digest. */
  @Override
  public String buildId() {
    return settings.image().replaceFirst(".*[:/]", "");
  }

  @Override
  public void close() {
    api.client().close();
  }
}
