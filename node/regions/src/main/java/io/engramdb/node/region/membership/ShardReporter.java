package io.engramdb.node.region.membership;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.engine.Keyspaces;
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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Describes a primary's shard. A report leaves like a read, once it is committed: a removal drops a
 * region because of the marks in it. Shard thread only.
 */
record ShardReporter(LocalShard local, Links links, Supplier<String> problem) {

  private static final long CONFIRM_MS = 1000;

  CompletableFuture<ShardReport> report() {
    local.requirePrimary();
    return local.shard().reads().read(this::describe, CONFIRM_MS);
  }

  private ShardReport describe() {
    Genesis genesis = Objects.requireNonNull(local.host().durable().genesis());
    ShardSlots slots = local.keyspaces().slots();
    ShardReport.Builder report =
        ShardReport.newBuilder()
            .setIncarnation(genesis.incarnation().toString())
            .setSlots(local.ownedSlots().toString())
            .setClockMs(local.shard().time().logTime())
            .setKeys(local.keyspaces().keyCount())
            .setUnsupportedKeys(unsupportedKeys())
            .setMovesSlots(slots.leaving() != null || slots.arriving() != null)
            .setHasPrepares(local.hasPrepares())
            .setFollowsSource(local.keyspaces().source().exists())
            .putAllTerms(LinkTerms.of(local.host()));
    RegionGroup group = local.group();
    if (group != null) {
      describeMember(group, report);
    }
    return report.build();
  }

  private long unsupportedKeys() {
    Keyspaces keyspaces = local.keyspaces();
    return IntStream.range(LinkTerms.databases(keyspaces), keyspaces.count())
        .mapToLong(database -> keyspaces.database(database).size())
        .sum();
  }

  private void describeMember(RegionGroup group, ShardReport.Builder report) {
    JournalStats stats = local.journal().stats();
    CopyProgress copy = local.copyProgress();
    report
        .setGroup(group.withoutPasswords().encode())
        .setJournals(stats.journals())
        .setStaleKeys(stats.staleKeys())
        .setMergingKeys(local.journal().mergingKeys())
        .setLostKeys(local.journal().lostKeys())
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
              .setMs(mark.logTime())
              .setCounter(mark.counter()));
      first = last + 1;
    }
  }
}
