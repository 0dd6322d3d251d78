package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Progress;
import java.util.List;
import java.util.stream.Collectors;

/** Checks and starts a replacement that a user asks for. The reconciler completes it. */
record ManualReplacement(ClusterDirectory files, ClusterFile cluster, Progress progress) {

  /** Returns the successor, which an earlier call may have created. */
  String begin(String name, boolean force) {
    ClusterMember lost = cluster.member(name).orElse(null);
    if (lost == null) {
      return cluster.members().stream()
          .filter(member -> ClusterPlan.isSuccessor(member, name))
          .map(ClusterMember::name)
          .findFirst()
          .orElseThrow(
              () ->
                  new AdminException(
                      Reason.NOT_FOUND,
                      "there is no member "
                          + name
                          + "; there are "
                          + cluster.members().stream()
                              .map(ClusterMember::name)
                              .collect(Collectors.joining(", "))));
    }
    Processes processes = new Processes(files, cluster, progress);
    require(
        !lost.role().equals(ClusterMember.SNAPSHOTTER),
        name + " has no vote and needs no successor; engram up starts it");
    require(
        force || !processes.isRunning(lost),
        name + " runs; to replace it all the same add --force");
    require(
        force || !processes.hasLog(lost),
        name + " still has its log: engram up starts it; to replace it all the same add --force");
    ObservedShard shard = new ClusterProbe(files, cluster).ask().shard(name);
    List<ClusterMember> members = cluster.membersOf(cluster.shardOf(lost));
    for (ClusterMember member : members) {
      require(
          member.phase() == Phase.ACTIVE,
          member.name() + " is joining or leaving; complete that first: engram up");
      require(
          member.equals(lost)
              || member.role().equals(ClusterMember.SNAPSHOTTER)
              || shard.member(member.name()).filter(ObservedMember::up).isPresent(),
          member.name() + " is not up either; start it first: engram up");
    }
    require(
        shard.primary().isPresent(),
        "no primary serves, so no member can be replaced: see engram status");
    require(
        members.stream().anyMatch(member -> member.holdsData() && !member.equals(lost)),
        name + " is the only data node; add a replica first: engram scale --replicas 1");
    return new LocalProvisioner(files, progress).createSuccessor(name);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new AdminException(Reason.FAILED_PRECONDITION, message);
    }
  }
}
