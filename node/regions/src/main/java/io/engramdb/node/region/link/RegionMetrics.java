package io.engramdb.node.region.link;

import io.engramdb.node.admin.StatusSource;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.RegionStatus;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.journal.JournalStats;
import io.engramdb.node.region.journal.RegionJournal;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.snapshot.time.LogTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** {@code INFO regions}. Only a primary with slots reports on links. Shard thread only. */
final class RegionMetrics implements StatusSource {
  private static final JournalStats NO_JOURNALS =
      new JournalStats(0, 0, false, 0, 0, 0, 0, 0, 0, 0);

  private final FeatureShard shard;
  private final Links links;
  private final LinkCounters counters;
  private final RegionRetention retention;
  private final MemoryForecast forecast = new MemoryForecast();
  private final List<Consumer<Sink>> others = new ArrayList<>();

  RegionMetrics(FeatureShard shard, Links links, LinkCounters counters, RegionRetention retention) {
    this.shard = shard;
    this.links = links;
    this.counters = counters;
    this.retention = retention;
  }

  void add(Consumer<Sink> reporter) {
    others.add(reporter);
  }

  void sample() {
    RegionJournal journal = RegionJournal.of(shard);
    forecast.sample(
        shard.time().steadyMs(),
        shard.time().toSteadyMs(journal.stableTime().ms()),
        journal.stats().countedBytes());
  }

  /** The facts for the admin API; null outside a group. */
  @Override
  public void describe(MemberStatus.Builder member) {
    if (links.group() == null) {
      return;
    }
    RegionStatus.Builder region = member.getRegionBuilder();
    region.setLostKeys(RegionJournal.of(shard).lostKeys()).setKeepsLog(retention.delaysRemoval());
    for (Region peer : links.pulledPeers()) {
      PeerStatus status = links.status(peer.id());
      PeerStatus.Condition condition = status.condition();
      region
          .addLinksBuilder()
          .setPeer(peer.name())
          .setState(condition.state().text())
          .setReason(condition.reason())
          .setLagMs(lagMs(peer))
          .setClockSkewMs(status.skewMs);
    }
  }

  private long lagMs(Region peer) {
    return ageMs(RegionJournal.of(shard).lowestMark(peer.id()).ms(), peer.sinceMs());
  }

  @Override
  public String section() {
    return "regions";
  }

  @Override
  public void report(Sink sink) {
    RegionGroup group = links.group();
    // Read once, because the threads of the links change them during the report.
    Map<Region, PeerStatus.Condition> pulled = new LinkedHashMap<>();
    links.pulledPeers().forEach(peer -> pulled.put(peer, links.status(peer.id()).condition()));
    sink.gauge("id", "The id of this region, or 0", group == null ? 0 : group.ownId());
    sink.gauge("peers", "Other regions of the group", group == null ? 0 : group.peers().size());
    sink.gauge(
        "links_down",
        "Peers from which this primary cannot pull",
        (double) pulled.values().stream().filter(each -> each.state() != LinkState.UP).count());
    boolean hasPeers = group != null && !group.peers().isEmpty();
    long sinceMs =
        group == null ? 0 : group.regions().stream().mapToLong(Region::sinceMs).max().orElse(0);
    sink.gauge(
        "stable_age_seconds",
        "Age of the time up to which this shard has the operations of all regions",
        hasPeers && links.hasSlots()
            ? ageMs(RegionJournal.of(shard).stableTime().ms(), sinceMs) / 1e3
            : 0);
    sink.gauge(
        "retained_seconds",
        "Age of the oldest operations that a region needs from this log",
        hasPeers ? ageMs(retention.keptFromMs(), sinceMs) / 1e3 : 0);
    sink.gauge(
        "keeps_log",
        "Whether this shard has no slots, but the only copy of a log that a region needs",
        retention.delaysRemoval() ? 1 : 0);
    reportJournals(sink, group == null ? NO_JOURNALS : RegionJournal.of(shard).stats());
    sink.gauge(
        "memory_full_seconds",
        "Time until the journals fill the memory, or -1 if they do not grow",
        hasPeers ? forecast.secondsUntil(freeBytes()) : MemoryForecast.NEVER);
    sink.counter("sent_bytes", "Operations sent to other regions", counters.sentBytes);
    sink.counter("refused_links", "Requests of other regions that were refused", counters.refusals);
    sink.durations("apply_lag", "Age of remote operations when they run here", counters.applyLag);
    others.forEach(reporter -> reporter.accept(sink));
    pulled.forEach(
        (peer, condition) ->
            reportPeer(sink.of("peer", Integer.toString(peer.id())), peer, condition));
  }

  private static void reportJournals(Sink sink, JournalStats stats) {
    sink.gauge("journals", "Keys with operations that are not stable", (double) stats.journals());
    sink.gauge(
        "journals_on_disk", "Journals that have left memory", (double) stats.journalsOnDisk());
    sink.gauge(
        "awaits_memory",
        "Whether writes of other regions wait for room in the heap",
        stats.awaitsMemory() ? 1 : 0);
    sink.gauge("journal_bytes", "Memory of the journals", (double) stats.bytes());
    sink.gauge("stale_keys", "Keys that lack a late operation", (double) stats.staleKeys());
    sink.counter(
        "late_operations", "Operations that came after newer ones", stats.lateOperations());
    sink.counter("refreshes", "Keys that were recomputed from a journal", stats.refreshes());
  }

  private void reportPeer(Sink sink, Region peer, PeerStatus.Condition condition) {
    PeerStatus status = links.status(peer.id());
    sink.text("name", "The peer's name", peer.name());
    sink.onlyMetrics("regions_peer", "peer", Integer.toString(peer.id()), "peer_name", peer.name())
        .gauge("name", "Always 1; the label has the peer's name", 1);
    sink.text("state", "The state of the link", condition.state().text());
    sink.text("reason", "Why the link is not up", condition.reason());
    sink.gauge("up", "Whether the link works", condition.state() == LinkState.UP ? 1 : 0);
    sink.gauge(
        "lost",
        "Whether the peer no longer has operations that this shard lacks",
        condition.state() == LinkState.LOST ? 1 : 0);
    sink.gauge(
        "lag_seconds",
        "Age of the time up to which this shard has the peer's operations",
        lagMs(peer) / 1e3);
    sink.gauge("clock_skew_seconds", "The peer's clock minus this node's", status.skewMs / 1e3);
    sink.counter("operations", "Operations received from the peer", status.operations.sum());
    sink.counter("received_bytes", "Size of those operations", status.receivedBytes.sum());
    sink.counter("failures", "Connections to the peer that failed", status.failures.sum());
  }

  /** A time that is still 0 counts from the registration of the region that it waits for. */
  private long ageMs(long timeMs, long sinceMs) {
    return Math.max(0, shard.nowMs() - (timeMs == 0 ? LogTime.ms(sinceMs) : timeMs));
  }

  private long freeBytes() {
    return shard.dataLimitBytes() - shard.keyspaces().usedBytes();
  }

  @Override
  public void reset() {
    counters.reset();
    links.pulledPeers().forEach(peer -> links.status(peer.id()).resetCounters());
  }
}
