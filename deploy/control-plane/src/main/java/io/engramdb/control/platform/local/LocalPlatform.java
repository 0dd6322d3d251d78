package io.engramdb.control.platform.local;

import static io.engramdb.control.api.ApiException.require;

import com.sun.management.OperatingSystemMXBean;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterDriver;
import io.engramdb.control.platform.Platform;
import io.engramdb.control.platform.RegionLinks;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.Launcher;
import io.engramdb.node.orchestration.local.LocalCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Gives each cluster a directory, as {@code engram up} does. */
public final class LocalPlatform implements Platform {
  private final Path directory;
  private final PortAllocator ports;
  private final Resources resources;
  private final Clock clock;

  public LocalPlatform(
      Path directory, String host, int firstPort, Resources resources, Clock clock) {
    this.directory = directory;
    this.ports = new PortAllocator(host, firstPort, resources.clusters());
    this.resources = resources;
    this.clock = clock;
  }

  @Override
  public Cluster.Address place(String name, @Nullable Integer port, Cluster.Shape shape) {
    if (Files.exists(directory.resolve(name))) {
      throw new ApiException(
          "ClusterAlreadyExistsFault",
          directory.resolve(name) + " exists. Adopt it or choose another name.");
    }
    return ports.allocate(port, shape);
  }

  @Override
  public void requireCapacity(Cluster cluster) {
    Cluster.Shape shape = cluster.shape();
    long memory = memoryLimitBytes();
    long nodeBytes = Platform.nodeMemoryBytes(shape.heapBytes(), shape.isTiered());
    if (nodeBytes > memory / shape.dataNodes()) {
      throw new ApiException(
          "InsufficientClusterCapacityFault",
          String.format(
              Locale.ROOT,
              "%d x %s needs %d MiB, and this machine has %d MiB. See node-types.conf for the"
                  + " sizes.",
              shape.dataNodes(),
              shape.nodeType(),
              shape.dataNodes() * (nodeBytes >> 20),
              memory >> 20));
    }
    ports.requireRoom(cluster);
  }

  @Override
  public Long memoryLimitBytes() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  @Override
  public Found inspect(String name, @Nullable String location) {
    if (location == null) {
      throw ApiException.invalid("Directory is required.");
    }
    try {
      require(Path.of(location).isAbsolute(), "Directory must be an absolute path.");
      Path path = Path.of(location).toRealPath();
      Resources.requireUnused(
          "ClusterAlreadyExistsFault",
          location,
          resources.clusters().names(cluster -> directoryOf(cluster).equals(path)));
      ClusterSettings settings = new LocalCluster(path, _ -> {}).settings();
      return new Found(
          path.toString(),
          Cluster.Address.onOneHost(
              settings.host(),
              settings.sharedPort() == 0 ? settings.port() : settings.sharedPort(),
              settings.logPort(),
              settings.endpointPort(),
              settings.sentinelPort()),
          settings.tls(),
          LocalSettings.shape(settings, null),
          LocalSettings.backupStore(settings),
          settings.dataKeyFile());
    } catch (IOException | InvalidPathException | AdminException e) {
      throw ApiException.invalid(
          "Directory " + location + " has no readable cluster of engram up.");
    }
  }

  @Override
  public boolean manages(Cluster cluster) {
    return cluster.site().address().proxyHost() == null;
  }

  @Override
  public boolean sharesFiles() {
    return true;
  }

  @Override
  public RegionLinks regionLinks(Progress progress) {
    return new LocalRegionLinks(this::directoryOf, progress);
  }

  @Override
  public ClusterDriver open(Cluster cluster, Progress progress) {
    return new LocalDriver(
        directoryOf(cluster),
        cluster.site().adoptedFrom() != null,
        new LocalSettings(resources.subnetGroups(), resources.regionalClusters()),
        progress,
        clock);
  }

  private Path directoryOf(Cluster cluster) {
    String adopted = cluster.site().adoptedFrom();
    return adopted == null ? directory.resolve(cluster.name()) : Path.of(adopted);
  }

  @Override
  public String buildId() {
    return Launcher.build();
  }
}
