package io.engramdb.control.platform.local;

import io.engramdb.control.model.Cluster;
import io.engramdb.control.platform.RegionLinks;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Adapts {@link RegionAdmin} to the clusters of this machine. */
@NullMarked
record LocalRegionLinks(Function<Cluster, Path> directories, Progress progress)
    implements RegionLinks {
  /** The controller repeats a step that makes no progress for this long. */
  private static final Duration STEP_LIMIT = Duration.ofMinutes(1);

  @Override
  public void add(List<Region> all) throws IOException {
    admin().add(all.stream().map(this::access).toList());
  }

  @Override
  public void remove(List<Region> reachable, Set<String> names, boolean dead) throws IOException {
    admin().remove(reachable.stream().map(this::access).toList(), names, dead);
  }

  private RegionAdmin admin() {
    return new RegionAdmin(STEP_LIMIT, progress::message);
  }

  /** The shared port outlasts the members, whose own ports change when they are replaced. */
  private RegionCluster access(Region region) {
    LocalCluster local = new LocalCluster(directories.apply(region.cluster()), progress);
    ClusterSettings settings = local.settings();
    ServerAddress address =
        new ServerAddress(
            settings.host(),
            settings.sharedPort(),
            /* tls= */ true,
            local.authorityFile(),
            settings.user(),
            settings.password());
    return new RegionCluster(region.name(), List.of(address), List.of());
  }
}
