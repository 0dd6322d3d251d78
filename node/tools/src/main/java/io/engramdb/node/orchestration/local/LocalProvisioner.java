package io.engramdb.node.orchestration.local;

import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Provisioner;
import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Provisions processes on this machine and records them in {@code cluster.json}. The caller holds
 * the directory's lock.
 */
record LocalProvisioner(ClusterDirectory files, Progress progress) implements Provisioner {

  private static final Duration ARCHIVE_LIMIT = Duration.ofMinutes(1);

  private Processes processes(ClusterFile cluster) {
    return new Processes(files, cluster, progress);
  }

  private static IntPredicate freePorts(ClusterFile cluster) {
    return port -> Ports.isFree(cluster.settings().host(), port);
  }

  @Override
  public List<Shard> inventory() {
    return processes(files.read()).inventory();
  }

  @Override
  public List<String> createShard() {
    ClusterFile before = files.read();
    ClusterFile cluster = ClusterPlan.addShard(before, freePorts(before));
    files.write(cluster);
    return cluster.membersOf(cluster.shards().getLast()).stream().map(ClusterMember::name).toList();
  }

  @Override
  public void setShardPhase(String shard, Phase phase, long timeMs) {
    ClusterFile cluster = files.read();
    files.write(cluster.withShard(cluster.shard(shard).in(phase, timeMs)));
  }

  @Override
  public void resizeShard(String shard) {
    ClusterFile cluster = files.read();
    files.write(cluster.withShard(cluster.shard(shard).withHeap(cluster.settings().heap())));
  }

  @Override
  public void archiveLogs() {
    ClusterFile cluster = files.read();
    if (ClusterArchiver.isEnabled(cluster)) {
      ClusterArchiver.archive(files, cluster, ARCHIVE_LIMIT);
    }
  }

  @Override
  public void deleteShard(String name) {
    ClusterFile cluster = files.read();
    ShardEntry shard = cluster.shard(name);
    files.write(cluster.withShard(shard.in(Phase.DELETING, shard.sinceMs())));
    ClusterArchiver.markRemoved(cluster.settings(), shard.number(), shard.sinceMs());
    cluster.membersOf(shard).forEach(processes(cluster)::delete);
    files.write(
        cluster.withShards(cluster.shards().stream().filter(each -> !each.equals(shard)).toList()));
  }

  @Override
  public String createMember(String shard, Position position) {
    ClusterFile before = files.read();
    ClusterFile cluster =
        ClusterPlan.addMember(before, before.shard(shard), position, freePorts(before));
    files.write(cluster);
    return cluster.members().getLast().name();
  }

  @Override
  public String createSuccessor(String name) {
    ClusterFile cluster = files.read();
    ClusterMember lost = cluster.requireMember(name);
    ClusterMember successor = ClusterPlan.successor(lost);
    processes(cluster).stop(lost);
    files.write(cluster.replacing(lost, successor));
    return successor.name();
  }

  @Override
  public void setPhase(String name, Phase phase) {
    ClusterFile cluster = files.read();
    ClusterMember member = cluster.requireMember(name);
    if (member.phase() != phase) {
      files.write(cluster.replacing(member, member.in(phase)));
    }
  }

  @Override
  public void deleteMember(String name) {
    ClusterFile cluster = files.read();
    ClusterMember member = cluster.requireMember(name);
    processes(cluster).delete(member);
    files.write(cluster.without(member));
  }

  @Override
  public void start(List<String> members) {
    ClusterFile before = files.read();
    for (ShardEntry shard : before.shards()) {
      // It may have served although its creator died before recording that.
      if (shard.phase() == Phase.NEW && files.lacksVoter(before.membersOf(shard))) {
        activateShard(shard.name());
      }
    }
    ClusterFile cluster = vacateSharedPort(members);
    processes(cluster).start(members.stream().map(cluster::requireMember).toList());
  }

  @Override
  public void restart(String node) {
    ClusterFile cluster = files.read();
    new ClusterKeys(files, cluster).requireOpens(cluster.membersIn(node));
    processes(cluster).stopProcess(cluster.membersIn(node).getFirst());
    cluster = vacateSharedPort(cluster.membersIn(node).stream().map(ClusterMember::name).toList());
    processes(cluster).start(cluster.membersIn(node));
  }

  private ClusterFile vacateSharedPort(List<String> stopped) {
    ClusterFile before = files.read();
    ClusterFile after = SharedPorts.vacate(before, stopped, freePorts(before));
    if (!after.equals(before)) {
      files.write(after);
    }
    return after;
  }

  @Override
  public Duration cpuTime(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .orElse(Duration.ZERO);
  }

  @Override
  public String failure(String name) {
    ClusterFile cluster = files.read();
    ClusterMember member = cluster.requireMember(name);
    String cause =
        new MemberProcess(files, member).lastLine() + " (see " + files.logFile(member) + ")";
    if (cluster.shards().stream().allMatch(shard -> shard.phase() == Phase.NEW)) {
      return cause + Advice.CREATE_AGAIN.text(files.root());
    }
    boolean lost =
        member.phase() == Phase.ACTIVE
            && cluster.shardOf(member).phase() == Phase.ACTIVE
            && !processes(cluster).hasLog(member);
    return lost ? cause + Advice.REPLACE_MEMBER.text(name) : cause;
  }
}
