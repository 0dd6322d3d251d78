package io.engramdb.node.region.membership;

import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.region.link.PeerDialer;
import io.engramdb.node.region.membership.v1.ClusterReport;
import io.engramdb.node.region.membership.v1.ShardReport;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the primary of a joining shard copy its missing slots, and tries again with the next member
 * after a failure. Shard thread only, but for {@link #close}.
 */
final class RegionCopy {
  private static final Logger LOG = LoggerFactory.getLogger(RegionCopy.class);
  private static final long POLL_MS = 50;
  private static final long MAX_BACKOFF_MS = 5000;

  private final LocalShard local;
  private final Primaries primaries;
  private volatile @Nullable Thread worker;
  private boolean active;
  private int failures;
  private String problem = "";

  RegionCopy(LocalShard local, Primaries primaries) {
    this.local = local;
    this.primaries = primaries;
  }

  String problem() {
    return problem;
  }

  void groupChanged() {
    if (!active) {
      active = true;
      local.host().scheduler().execute(this::advance);
    }
  }

  private void advance() {
    RegionGroup group = local.group();
    if (group == null || group.hasJoined()) {
      active = false;
      problem = "";
      return;
    }
    CopyProgress progress = local.copyProgress();
    SlotSet missing = local.ownedSlots().minus(progress.copied(group));
    if (!local.isPrimary() || missing.isEmpty()) {
      local.host().scheduler().schedule(this::advance, POLL_MS);
      return;
    }
    CompletableFuture<?> step =
        progress.hasBegun(group)
            ? copy(group, missing)
            : primaries.reports().thenAccept(reports -> begin(group, reports));
    Futures.whenDone(step, (_, failure) -> local.host().scheduler().execute(() -> ended(failure)));
  }

  /** A write may have slipped in after the tool's check. None can after a shard has the group. */
  private void begin(RegionGroup group, ClusterReport reports) {
    if (reports.getShardsList().stream().noneMatch(ShardReport::getCopyBegun)) {
      for (ShardReport shard : reports.getShardsList()) {
        if (shard.getKeys() > 0) {
          throw Membership.tryAgain("the cluster is not empty");
        }
        if (shard.getMovesSlots()
            || shard.getHasPrepares()
            || !shard.getGroup().equals(group.withoutPasswords().encode())) {
          throw Membership.tryAgain("another shard is not ready");
        }
      }
    }
    local.requirePrimary();
    FeatureShard shard = local.shard();
    shard.runInTurn(
        () -> shard.changeStates(List.of(local.copyProgress().adding(group, SlotSet.NONE))));
  }

  private CompletableFuture<Void> copy(RegionGroup group, SlotSet missing) {
    List<Region> sources =
        group.peers().stream().filter(peer -> peer.state() == RegionState.ACTIVE).toList();
    if (sources.isEmpty()) {
      return CompletableFuture.failedFuture(Membership.tryAgain("no region is active"));
    }
    Region source = sources.get(failures % sources.size());
    CopyTask task =
        new CopyTask(
            new CopyTarget(local, group, source),
            new PeerDialer(local.host().config().configuration()),
            group.own(),
            source,
            failures / sources.size());
    CompletableFuture<Void> done = new CompletableFuture<>();
    worker = Workers.SYSTEM.start("region-copy", () -> task.run(missing, done));
    return done;
  }

  private void ended(@Nullable Throwable failure) {
    if (failure == null) {
      problem = "";
      advance();
      return;
    }
    String reason = String.valueOf(Primaries.errorOf(failure).getMessage());
    if (!reason.equals(problem)) {
      LOG.warn("This region cannot copy its data yet: {}", reason);
    }
    problem = reason;
    failures++;
    local.host().scheduler().schedule(this::advance, Math.min(failures * POLL_MS, MAX_BACKOFF_MS));
  }

  void close() {
    Thread running = worker;
    if (running != null) {
      running.interrupt();
    }
  }
}
