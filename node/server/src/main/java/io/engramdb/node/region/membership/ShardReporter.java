package io.engramdb.node.region.membership;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.journal.JournalStats;
import io.engramdb.node.region.link.LinkTerms;
import io.engramdb.node.region.link.Links;
import io.engramdb.node.region.link.PeerStatus;
import io.engramdb.node.region.membership.v1.LinkReport;
import io.engramdb.node.region.membership.v1.MarkRange;
import io.engramdb.node.region.membership.v1.ShardReport;
import io.engramdb.node.shard.Shard;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Describes a primary's shard. A report leaves like a read, once it is committed: a removal drops a
 * region because of the marks in it. Shard thread only.
 */
record ShardReporter(LocalShard local, Links links, Supplier<String> problem) {
  private static final long COMMIT_POLL_MS = 2;
  private static final int COMMIT_POLLS = 1000;

  CompletableFuture<ShardReport> report() {
    local.requirePrimary();
    Shard shard = local.shard();
    shard.beginTurn();
    CompletableFuture<ShardReport> committed = new CompletableFuture<>();
    release(
        new Unconfirmed(describe(), shard.pipeline().epoch(), shard.leaseKeeper().readPoint()),
        COMMIT_POLLS,
        committed);
    return committed;
  }

  private record Unconfirmed(ShardReport report, long epoch, ShardControl.ReadPoint point) {}

  private void release(Unconfirmed read, int pollsLeft, CompletableFuture<ShardReport> committed) {
    Shard shard = local.shard();
    shard.beginTurn();
    if (pollsLeft == 0 || !local.isPrimary() || shard.pipeline().epoch() != read.epoch()) {
      committed.completeExceptionally(Membership.tryAgain("a shard cannot commit"));
    } else if (shard.leaseKeeper().mayTell(read.point())) {
      committed.complete(read.report());
    } else {
      local
          .host()
          .scheduler()
          .schedule(() -> release(read, pollsLeft - 1, committed), COMMIT_POLL_MS);
    }
  }

  private ShardReport describe() {
    Genesis genesis = Objects.requireNonNull(local.host().durable().genesis());
    ShardSlots slots = local.keyspaces().slots();
    ShardReport.Builder report =
        ShardReport.newBuilder()
            .setIncarnation(genesis.incarnation().toString())
            .setSlots(local.ownedSlots().toString())
            .setClockMs(local.shard().nowMs())
            .setKeys(local.keyspaces().keyCount())
            .setMovesSlots(slots.leaving() != null || slots.arriving() != null)
            .setFollowsSource(local.keyspaces().source().exists())
            .putAllTerms(LinkTerms.of(local.host()));
    RegionGroup group = local.group();
    if (group != null) {
      describeMember(group, report);
    }
    return report.build();
  }

  private void describeMember(RegionGroup group, ShardReport.Builder report) {
    JournalStats stats = local.journal().stats();
    CopyProgress copy = local.copyProgress();
    report
        .setGroup(group.withoutPasswords().encode())
        .setJournals(stats.journals())
        .setStaleKeys(stats.staleKeys())
        .setCopyBegun(copy.hasBegun(group))
        .setCopiedSlots(copy.copied(group).common(local.ownedSlots()).toString())
        .setProblem(problem.get());
    for (int origin : group.origins()) {
      local.ownedSlots().ranges().forEach(range -> addMarks(origin, range, report));
      if (group.pullsFrom(origin)) {
        PeerStatus.Condition link = links.status(origin).condition();
        report.addLinks(
            LinkReport.newBuilder()
                .setPeer(origin)
                .setState(link.state().text())
                .setReason(link.reason()));
      }
    }
  }

  private void addMarks(int origin, SlotSet.Range range, ShardReport.Builder report) {
    int first = range.first();
    while (first <= range.last()) {
      Stamp mark = local.journal().mark(origin, first);
      int last = first;
      while (last < range.last() && local.journal().mark(origin, last + 1).equals(mark)) {
        last++;
      }
      report.addMarks(
          MarkRange.newBuilder()
              .setOrigin(origin)
              .setFirstSlot(first)
              .setLastSlot(last)
              .setMs(mark.ms())
              .setCounter(mark.counter()));
      first = last + 1;
    }
  }
}
