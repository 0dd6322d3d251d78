package io.engramdb.control.platform.local;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Json;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.platform.ClusterDriver;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.store.PrivateFiles;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.MemberReport;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Step;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalAutoscaling;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.local.Seed;
import io.engramdb.node.orchestration.local.Supervisor;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adapts the reconciler of a local cluster. */
final class LocalDriver implements ClusterDriver {
  /** The controller repeats a step that takes longer. */
  private static final WaitLimit STEP_LIMIT = WaitLimit.withoutProgress(Duration.ofMinutes(5));

  private static final Duration SNAPSHOT_LIMIT = Duration.ofHours(6);
  private static final Duration CALL_LIMIT = Duration.ofSeconds(60);

  private final Path directory;
  private final boolean adopted;
  private final LocalSettings settings;
  private final LocalCluster local;
  private final Supervisor supervisor;
  private final Progress progress;
  private final Clock clock;

  LocalDriver(
      Path directory, boolean adopted, LocalSettings settings, Progress progress, Clock clock) {
    this.directory = directory;
    this.adopted = adopted;
    this.settings = settings;
    this.local = new LocalCluster(directory, progress);
    this.supervisor = local.supervisor();
    this.progress = progress;
    this.clock = clock;
  }

  @Override
  public boolean exists() {
    return local.exists();
  }

  @Override
  public void create(Cluster cluster, @Nullable RestoreRequest seed) throws IOException {
    announce(seed == null ? "prepare the nodes" : "restore the data");
    PrivateFiles.deleteTree(directory); // Left by an attempt that was killed.
    local.create(settings.initial(cluster), seed == null ? Seed.NONE : Seed.restore(seed));
  }

  @Override
  public void start() {
    announce("start the nodes and wait until they serve");
    local.startWithRetries(STEP_LIMIT);
  }

  /** Reports work for which the reconciler has no steps. */
  private void announce(String description) {
    progress.step(new Step.Wait(description), 0, 1);
  }

  @Override
  public void check(Cluster cluster) {
    ClusterSettings current = local.settings();
    if (current.shards() != cluster.shape().shards()) {
      directoryPolicy().ifPresent(policy -> policy.requireAllows(cluster.shape().shards()));
    }
    local.plan(settings.updated(current, cluster));
  }

  @Override
  public void checkPolicy(Cluster.Options options) {
    if (options.acl() != null && login().user() == null) {
      throw ApiException.invalidCombination(
          "This cluster was created without --user, so it is managed as the default user, which"
              + " an ACL would replace.");
    }
  }

  @Override
  public void update(Cluster cluster) {
    ClusterSettings current = local.settings();
    ClusterSettings desired = settings.updated(current, cluster);
    if (!desired.equals(current)) {
      local.update(desired);
    }
  }

  @Override
  public void reconcile() {
    local.reconcile(STEP_LIMIT);
  }

  @Override
  public boolean isConverged() {
    return local.operation() == null;
  }

  @Override
  public void requestRestart() {
    local.requestRestart();
  }

  @Override
  public Cluster.Shape shape(Cluster.Shape known) {
    return LocalSettings.shape(local.settings(), known);
  }

  @Override
  public Optional<String> otherAutoscaler() {
    return directoryPolicy().map(_ -> "the policy of engram up --autoscale");
  }

  /** An adopted cluster may bring a policy, which {@link #heal} goes on applying. */
  private Optional<ScalingPolicy> directoryPolicy() {
    return new LocalAutoscaling(new ClusterDirectory(directory)).policy();
  }

  @Override
  public void heal() {
    supervisor.heal();
  }

  @Override
  public boolean isOutdated() {
    return local.outdated() || (lacksSharedPort() && !local.runsNewerRelease());
  }

  @Override
  public void upgrade() {
    if (lacksSharedPort()) {
      local.requestSharedPort();
    }
    local.upgrade(STEP_LIMIT);
  }

  /** A cluster with metrics ports keeps its ports, because a scraper has a list of them. */
  private boolean lacksSharedPort() {
    ClusterSettings current = local.settings();
    return !current.directives().containsKey(ClusterSettings.SHARED_PORT)
        && current.metricsPort() == 0;
  }

  @Override
  public boolean useDataKey(Path file) {
    ClusterSettings current = local.settings();
    if (current.dataKeyFile() != null || isOutdated()) {
      return false;
    }
    local.update(current.toBuilder().dataKeyFile(file).build());
    return true;
  }

  @Override
  public Topology observe() {
    Map<String, Integer> numbers = new HashMap<>();
    local.describe().shards().forEach(shard -> numbers.put(shard.id(), shard.number()));
    List<Topology.Shard> shards = new ArrayList<>();
    for (ClusterReport.Shard shard : local.status().shards()) {
      Integer number = numbers.get(shard.id());
      if (number != null) {
        shards.add(
            new Topology.Shard(
                Topology.shardName(number),
                shard.id(),
                shard.slots().replace(' ', ','),
                shard.nodes().stream().map(LocalDriver::member).toList()));
      }
    }
    Topology topology = new Topology(clock.instant(), shards);
    return topology.isServing() || !new ClusterDirectory(directory).isStopped()
        ? topology
        : topology.stopped(
            "The cluster was stopped with engram down. To start it, run on its machine: engram up --dir '%s'"
                .formatted(directory.toString().replace("'", "'\\''")));
  }

  private static Topology.Member member(MemberReport report) {
    return new Topology.Member(
        report.name(),
        report.zone(),
        Json.MAPPER.convertValue(report.role(), Topology.MemberRole.class),
        report.isUp(),
        report.host(),
        report.port(),
        report.pid(),
        requireNonNullElse(report.detail(), ""));
  }

  @Override
  public ClusterAccess connect() {
    return local.connect();
  }

  @Override
  public String logTail(String member, int lines, int maxBytes) throws IOException {
    return LogTail.read(local.logFile(member), maxBytes);
  }

  @Override
  public void failover(String primary) {
    local.failover(primary, null, CALL_LIMIT);
  }

  @Override
  public void backup(StoreUrl store) {
    local.backup(store, SNAPSHOT_LIMIT);
  }

  @Override
  public void archive() {
    local.archive(CALL_LIMIT);
  }

  @Override
  public void stopWithSnapshot(StoreUrl store) {
    announce("take the final snapshot");
    local.stopWithSnapshot(store, SNAPSHOT_LIMIT, CALL_LIMIT);
  }

  @Override
  public void stop() {
    if (local.exists()) {
      announce("stop the nodes");
      local.stop(CALL_LIMIT);
    }
  }

  @Override
  public void destroy() throws IOException {
    stop();
    if (!adopted) {
      PrivateFiles.deleteTree(directory);
    }
  }

  @Override
  public ServerAddress login() {
    return local.address(local.describe().members().getFirst());
  }

  @Override
  public boolean ownsLogin() {
    return !adopted;
  }
}
