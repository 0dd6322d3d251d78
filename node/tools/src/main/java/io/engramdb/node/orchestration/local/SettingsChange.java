package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.Preview;
import io.engramdb.node.orchestration.PrimaryWait;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Step;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** A checked change of the desired settings, and the steps that it will take. */
record SettingsChange(
    ClusterFile before, ClusterFile after, Operation operation, List<Step> steps) {

  static SettingsChange check(ClusterDirectory files, ClusterSettings desired, Progress progress) {
    ClusterFile before = files.read();
    SettingsCheck.change(before.settings(), desired);
    Processes processes = new Processes(files, before, progress);
    if (processes.includeEarlierRelease()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "members run an earlier release" + Advice.UPGRADE_FIRST.text());
    }
    processes.requireNoNewerRelease();
    ClusterFile after = before.withSettings(desired);
    new ClusterKeys(files, after).requireUsable();
    requireFreePorts(before, after);
    DataCapacity capacity = MemberConfig.capacity(desired);
    boolean losesFlash = desired.flashBytes() < before.settings().flashBytes();
    boolean reshards = desired.shards() != before.settings().shards();
    boolean measures =
        reshards
            || losesFlash
            || HeapSize.bytes(desired.heap()) < HeapSize.bytes(before.settings().heap());
    LocalAccess access = new LocalAccess(files);
    ObservedCluster observed =
        measures && !processes.running().isEmpty()
            ? PrimaryWait.await(access, new LocalProvisioner(files, progress)::cpuTime, progress)
            : access.observe();
    if (measures && !PrimaryWait.hasPrimaries(observed)) {
      throw new AdminException(
          Reason.UNAVAILABLE,
          "cannot check that the data fits while a shard has no primary"
              + Advice.START_FIRST.text());
    }
    for (ShardEntry shard : before.currentShards()) {
      ObservedShard state = observed.shard(shard.id());
      reshards |= state.primary().isPresent() && state.slots().isEmpty();
      if (losesFlash) {
        // Unlike a smaller heap, this applies to the next start of every member.
        Preview.requireFit(shard.name(), state.primaryStatus(), capacity);
      }
      // Otherwise a member that crashed before its slots had left could not restart.
      if (HeapSize.bytes(desired.heap()) >= HeapSize.bytes(shard.heap())
          || (measures && Preview.fits(state.primaryStatus(), capacity))) {
        after = after.withShard(shard.withHeap(desired.heap()));
      }
    }
    Operation operation = files.operation().scaling(reshards);
    Preview preview =
        new Preview(
            operation.goal(desired), new Processes(files, after, progress).inventory(), observed);
    if (measures) {
      preview.requireCapacity(capacity, access);
    }
    return new SettingsChange(before, after, operation, preview.steps());
  }

  /** Members restart one at a time, so none can take over a port from another. */
  private static void requireFreePorts(ClusterFile before, ClusterFile after) {
    for (ClusterMember member : after.members()) {
      Ports.requireFree(after, List.of(member), Ports.of(before, List.of(member)));
    }
  }

  void store(ClusterDirectory files) {
    if (!Objects.equals(before.settings().store(), after.settings().store())) {
      // A restore takes an unmarked gap in the numbering for a lost folder.
      IntStream.range(0, after.nextShard())
          .filter(number -> after.shards().stream().noneMatch(shard -> shard.number() == number))
          .forEach(
              number ->
                  ClusterArchiver.markRemoved(
                      after.settings(), number, System.currentTimeMillis()));
    }
    // In this order, new settings are never stored without the operation that applies them.
    files.write(operation);
    if (!after.equals(before)) {
      files.write(after);
    }
  }
}
