package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ClusterBackup;
import io.engramdb.node.orchestration.ClusterConnection;
import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.ClusterStatus;
import io.engramdb.node.orchestration.Failover;
import io.engramdb.node.orchestration.FeatureProgress;
import io.engramdb.node.orchestration.Goal;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.OperationNotice;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.Preview;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Provisioner;
import io.engramdb.node.orchestration.Rebalance;
import io.engramdb.node.orchestration.Reconciler;
import io.engramdb.node.orchestration.Step;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.snapshot.objects.DurableDirectories;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.snapshot.time.RunningClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates and manages the cluster in a directory. All state is in that directory and the members
 * outlive the caller, so any thread or process can continue after a crash. Calls block and fail
 * with {@link AdminException}; those that change the cluster fail with BUSY while another one runs.
 */
public final class LocalCluster {

  /** How often a member may fail to come up before an operation that repeats starts fails. */
  private static final int MAX_STARTS = 4;

  /** The members that were started, and the state afterwards. */
  public record Started(List<String> names, ClusterReport report) {}

  /** The processes that ended in time, and those that were killed. */
  public record Stopped(List<String> stopped, List<String> killed) {}

  private final ClusterDirectory files;
  private final Progress progress;
  private final LocalAccess access;
  private final LocalProvisioner provisioner;

  public LocalCluster(Path directory, Progress progress) {
    this.progress = progress;
    files = new ClusterDirectory(directory);
    access = new LocalAccess(files);
    provisioner = new LocalProvisioner(files, progress);
  }

  public boolean exists() {
    return files.holdsCluster();
  }

  public ClusterFile describe() {
    return files.read();
  }

  /** Returns the desired state. */
  public ClusterSettings settings() {
    return files.read().settings();
  }

  /** Returns the unfinished operation, as the command that resumes it. */
  public @Nullable String operation() {
    return files.operation().text(settings());
  }

  public ServerAddress address(ClusterMember member) {
    return files.address(member, settings());
  }

  public Path authorityFile() {
    return CertificateMaker.authorityFile(files.tls());
  }

  public Path logFile(String member) {
    return files.logFile(files.read().requireMember(member));
  }

  public ClusterAccess access() {
    return access;
  }

  /** Connects to the members' admin API, which reports more than {@link #access} observes. */
  public ClusterConnection connect() {
    List<ClusterMember> servers =
        files.read().members().stream().filter(ClusterMember::keepsSnapshots).toList();
    List<HostPort> running =
        servers.stream()
            .filter(member -> new MemberProcess(files, member).findRunning().isPresent())
            .map(member -> new HostPort(member.host(), member.port()))
            .toList();
    return new ClusterConnection(running, access.credentials(servers.getFirst().name()));
  }

  public ClusterStatus status() {
    ClusterFile cluster = files.read();
    return ClusterStatus.of(access.observe(), Instant.now())
        .with(
            operation(),
            cluster.addresses(cluster::endpointPort),
            cluster.addresses(cluster::sentinelPort));
  }

  /** Returns whether a process runs another build than the installed one, and none a newer. */
  public boolean outdated() {
    return provisioner.inventory().stream()
            .flatMap(shard -> shard.members().stream())
            .anyMatch(member -> member.is(Provisioner.Condition.OLD_BUILD))
        && processes().newerRelease().isEmpty();
  }

  private Processes processes() {
    return new Processes(files, files.read(), progress);
  }

  /** Loads the seed and records the cluster, without starting it. A failure leaves no cluster. */
  public void create(ClusterSettings settings, Seed seed) {
    SettingsCheck.creation(settings);
    ClusterFile cluster = ClusterPlan.create(settings.forNewCluster());
    requireResources(files, cluster);
    try {
      DurableDirectories.create(files.root());
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't use " + files.root(), e);
    }
    try (DirectoryLock _ = DirectoryLock.forCreation(files.root())) {
      if (exists()) {
        throw new AdminException(
            Reason.FAILED_PRECONDITION, "there is a cluster in " + files.root() + " already");
      }
      ClusterSeed loader = new ClusterSeed(files, cluster, seed.modules(), progress);
      RestoreRequest request = seed.request();
      if (request != null) {
        loader.restore(request);
      } else if (!seed.rdbFiles().isEmpty()) {
        loader.plant(seed.rdbFiles());
      }
      files.write(cluster);
    }
  }

  /** Checks the directory, the data key and the ports of a cluster that is about to be created. */
  static void requireResources(ClusterDirectory files, ClusterFile cluster) {
    files.requireUsable();
    new ClusterKeys(files, cluster).requireUsable();
    Ports.requireFree(cluster, cluster.members(), List.of());
    Ports.requireFreeSharedPort(cluster.settings());
  }

  /** Starts the stopped members and waits until the cluster serves. Fails if a voter exits. */
  public Started start(WaitLimit limit) {
    try (DirectoryLock _ = lockToStart()) {
      return startMembers(limit, 1);
    }
  }

  /** Like {@link #start}, but restarts members that exit, for a caller that nobody watches. */
  public Started startWithRetries(WaitLimit limit) {
    try (DirectoryLock _ = lockToStart()) {
      return startMembers(limit, MAX_STARTS);
    }
  }

  private Started startMembers(WaitLimit limit, int maxStarts) {
    files.setStopped(false);
    ClusterFile cluster = files.read();
    List<ClusterMember> stopped = new Processes(files, cluster, progress).stopped();
    boolean anyRuns = stopped.size() < cluster.members().size();
    Ports.requireFree(
        cluster, stopped, anyRuns ? Ports.withStandbys(cluster.settings()) : List.of());
    if (cluster.settings().sharedPort() != 0 && processes().running().isEmpty()) {
      Ports.requireFreeSharedPort(cluster.settings());
    }
    List<String> names =
        new Reconciler(provisioner, access, progress::message, maxStarts, RunningClock::nanoTime)
            .run(Goal.START, limit).stream()
                .flatMap(
                    step ->
                        step instanceof Step.StartMembers start
                            ? start.members().stream()
                            : Stream.<String>empty())
                .distinct()
                .toList();
    boolean isNew = cluster.shards().stream().allMatch(shard -> shard.phase() == Phase.NEW);
    if (isNew && cluster.shards().size() > 1 && !new InitialPrimaries(access, cluster).spread()) {
      progress.message("warning: the primaries are not spread evenly");
    }
    return new Started(names, settle(limit.duration()));
  }

  /** Waits for snapshotters, the catalog and the feature version. A timeout is no failure. */
  private ClusterReport settle(Duration limit) {
    ClusterReport report =
        ClusterReport.of(Poll.value(limit, access::observe, LocalCluster::isSettled));
    if (report.isServed() && !report.state().equals(ClusterReport.OK)) {
      progress.message("warning: the cluster takes writes, but has no snapshotter");
    }
    return report;
  }

  private static boolean isSettled(ObservedCluster cluster) {
    List<ObservedMember> members =
        cluster.shards().stream().flatMap(shard -> shard.members().stream()).toList();
    boolean needsCatalog =
        cluster.shards().size() > 1
            && members.stream()
                .allMatch(
                    member ->
                        member.info().getRole() != MemberRole.DATA
                            || member.answer().getSupportedFeatureVersion() > 0);
    return members.stream().anyMatch(member -> member.status() == null)
        || (ClusterReport.of(cluster).state().equals(ClusterReport.OK)
            && !FeatureProgress.of(cluster).isRising()
            && (!needsCatalog
                || cluster.shards().stream()
                    .allMatch(shard -> shard.primaryStatus().getCatalog().getActive())));
  }

  /** Records shards without slots, up to this number. {@link #start} starts them. */
  public void addEmptyShards(int total) {
    try (DirectoryLock _ = lockToStart()) {
      requireNoScaling();
      ClusterSettings desired = settings().toBuilder().shards(total).build();
      SettingsCheck.change(settings(), desired);
      while (files.read().shards().size() < total) {
        provisioner.createShard();
      }
      files.write(files.read().withSettings(desired));
    }
  }

  /** Returns the steps to the desired settings, or refuses them as {@link #update} would. */
  public List<Step> plan(ClusterSettings desired) {
    return SettingsChange.check(files, desired, progress).steps();
  }

  /** Checks and stores the desired settings, for {@link #reconcile} or a supervisor to apply. */
  public void update(ClusterSettings desired) {
    try (DirectoryLock _ = lock()) {
      SettingsChange.check(files, desired, progress).store(files);
    }
  }

  /** Stores the request for a rolling restart, like {@link #update}. */
  public void requestRestart() {
    try (DirectoryLock _ = lockToStart()) {
      processes().requireNoNewerRelease();
      files.write(files.operation().upgrading().scaling(false));
      files.write(files.read().withRestart());
    }
  }

  /** Stores an upgrade that also makes the data nodes share the first client port. */
  public void requestSharedPort() {
    try (DirectoryLock _ = lock()) {
      processes().requireNoNewerRelease();
      ClusterSettings current = settings();
      Map<String, String> directives = new HashMap<>(current.directives());
      directives.put(ClusterSettings.SHARED_PORT, Integer.toString(current.port()));
      files.write(files.operation().upgrading().scaling(false));
      files.write(files.read().withSettings(current.toBuilder().directives(directives).build()));
    }
  }

  /** Returns whether a process runs a newer release than the installed one. */
  public boolean runsNewerRelease() {
    return processes().newerRelease().isPresent();
  }

  /** Heals the cluster and completes the stored operation. Returns the steps that it took. */
  public List<Step> reconcile(WaitLimit stepLimit) {
    try (DirectoryLock _ = lockToStart()) {
      if (!files.operation().equals(Operation.NONE)) {
        processes().requireNoNewerRelease();
      }
      return runOperation(stepLimit);
    }
  }

  public List<Step> planUpgrade() {
    processes().requireNoNewerRelease();
    return new Preview(
            files.operation().upgrading().goal(settings()),
            provisioner.inventory(),
            access.observe())
        .steps();
  }

  /** Restarts the processes of other builds, then waits for the new feature version. */
  public List<Step> upgrade(WaitLimit stepLimit) {
    try (DirectoryLock _ = lockToStart()) {
      processes().requireNoNewerRelease();
      files.write(files.operation().upgrading());
      return runOperation(stepLimit);
    }
  }

  private List<Step> runOperation(WaitLimit stepLimit) {
    files.setStopped(false);
    Optional.ofNullable(operation())
        .ifPresent(text -> OperationNotice.publish(access, text, progress));
    Reconciler reconciler =
        new Reconciler(provisioner, access, progress, MAX_STARTS, RunningClock::nanoTime);
    List<Step> steps = new ArrayList<>();
    if (!Poll.until(
        stepLimit.duration(),
        () -> {
          steps.addAll(reconciler.run(files.operation().goal(settings()), stepLimit));
          return completeOperation();
        })) {
      throw new AdminException(
          Reason.UNAVAILABLE, "the home shard did not record the end of the operation");
    }
    settle(stepLimit.duration());
    return steps;
  }

  /** Returns false if the home shard has failed since the last step. */
  boolean completeOperation() {
    Operation operation = files.operation();
    if (operation.equals(Operation.NONE)) {
      return true;
    }
    if (!OperationNotice.clear(access)) {
      return false;
    }
    if (operation.rebalance()) {
      recordSlots();
    }
    files.write(Operation.NONE);
    return true;
  }

  private void recordSlots() {
    ClusterFile before = files.read();
    ObservedCluster observed = access.observe();
    ClusterFile after = before;
    for (ShardEntry shard : before.currentShards()) {
      after = after.withShard(shard.withSlots(observed.shard(shard.id()).slots()));
    }
    if (!after.equals(before)) {
      files.write(after);
    }
  }

  public Supervisor supervisor() {
    return new Supervisor(this, files, progress);
  }

  public ClusterReport rebalance() {
    try (DirectoryLock _ = lock()) {
      requireNoScaling();
      ClusterReport report = Rebalance.run(access, progress);
      recordSlots();
      return report;
    }
  }

  /** Replaces a member that has lost its disk, or any voter if forced. Returns the successor. */
  public String replace(String member, boolean force, Duration limit) {
    try (DirectoryLock _ = lockToStart()) {
      String successor = new ManualReplacement(files, files.read(), progress).begin(member, force);
      startMembers(WaitLimit.fixed(limit), 1);
      return successor;
    }
  }

  public Failover.Result failover(@Nullable String shard, @Nullable String target, Duration limit) {
    return Failover.run(access, shard, target, limit);
  }

  /** Adds the data key to a store that is the cluster's own or lies in its directory. */
  public StoreUrl backupTarget(StoreUrl store) {
    return keys().forBackup(store);
  }

  /** Publishes one snapshot per shard. */
  public List<StoredSnapshot> backup(StoreUrl store, Duration limit) {
    return new ClusterBackup(access, limit, progress)
        .run(backupTarget(store)).stream().map(ClusterBackup.Stored::snapshot).toList();
  }

  /** Archives every write that was acknowledged before the call. */
  public void archive(Duration limit) {
    ClusterArchiver.archive(files, files.read(), limit);
  }

  /** Stops all members and supervisors. The data stays. */
  public Stopped stop(Duration limit) {
    try (DirectoryLock _ = lock()) {
      return new ClusterStop(files, files.read(), progress).run(limit);
    }
  }

  /** Pauses writes and takes a snapshot first. A null store means the cluster's own, if any. */
  public Stopped stopWithSnapshot(
      @Nullable StoreUrl store, Duration snapshotLimit, Duration limit) {
    try (DirectoryLock _ = lock()) {
      return new ClusterStop(files, files.read(), progress)
          .withSnapshot(store == null ? null : backupTarget(store), snapshotLimit, limit);
    }
  }

  private void requireNoScaling() {
    if (files.operation().scale()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION, "a scaling is unfinished" + Advice.FINISH_SCALING.text());
    }
  }

  private ClusterKeys keys() {
    return new ClusterKeys(files, files.read());
  }

  /** For commands that start members. */
  private DirectoryLock lockToStart() {
    keys().requireUsable();
    return lock();
  }

  private DirectoryLock lock() {
    // Fails before creating lock files in a directory that holds no cluster.
    files.read();
    return DirectoryLock.forCommand(files.root());
  }
}
