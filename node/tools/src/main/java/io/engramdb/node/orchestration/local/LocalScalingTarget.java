package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.OperationNotice;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.autoscale.ScalingTarget;
import java.time.Duration;

/** Stores the autoscaler's decisions as {@code engram scale} does, for the supervisor to apply. */
record LocalScalingTarget(ClusterDirectory files, Progress progress) implements ScalingTarget {

  @Override
  public int shards() {
    return files.read().settings().shards();
  }

  @Override
  public boolean isChanging() {
    ClusterFile cluster = files.read();
    return files.isStopped()
        || !files.operation().equals(Operation.NONE)
        || cluster.shards().stream().anyMatch(shard -> shard.phase() != Phase.ACTIVE)
        || cluster.members().stream().anyMatch(member -> member.phase() != Phase.ACTIVE);
  }

  @Override
  public ObservedCluster observe() {
    return new LocalAccess(files).observe();
  }

  @Override
  public MemberClient connect(ObservedMember member, Duration timeout) {
    ClusterFile cluster = files.read();
    return new MemberClient(
        files.address(cluster.requireMember(member.name()), cluster.settings()), timeout);
  }

  @Override
  public void scale(int from, int to) {
    try (DirectoryLock _ = DirectoryLock.forCommand(files.root())) {
      // The user may have acted while the autoscaler measured.
      boolean allowed =
          new LocalAutoscaling(files)
              .policy()
              .filter(policy -> to > from ? to <= policy.maxShards() : to >= policy.minShards())
              .isPresent();
      if (!allowed || shards() != from || isChanging()) {
        throw new AdminException(Reason.BUSY, "another change has come first");
      }
      ClusterSettings desired = files.read().settings().toBuilder().shards(to).build();
      SettingsChange.check(files, desired, progress).store(files);
    }
  }

  /** Shows the change to a remote {@code status}, unless it has finished. May take seconds. */
  void announce() {
    try (DirectoryLock _ = DirectoryLock.forCommand(files.root())) {
      String text = files.operation().text(files.read().settings());
      if (text != null) {
        OperationNotice.publish(new LocalAccess(files), text, progress);
      }
    }
  }
}
