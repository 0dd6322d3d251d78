package io.engramdb.node.region.link;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.SlotCodec;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.peer.MessageType;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.journal.RegionJournal;
import io.engramdb.node.region.link.v1.RetentionReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps every data node's log back to the lowest stable time of any slot in any region. That covers
 * a relay, which reads a third region's operations, and slots that have moved. Primaries report
 * their own times and those that their links bring. Shard thread only.
 */
final class RegionRetention {
  private static final MessageType<RetentionReport> REPORT =
      new MessageType<>("regions.retention", RetentionReport.parser());

  /** What exists only while the cluster is a member. */
  private record Membership(String name, NeededTimes times, LogRetention log) {}

  private final ServerFeature.Host host;
  private final List<LongSupplier> holds = new ArrayList<>();
  private @Nullable Membership membership;
  private long keptFromMs;
  private long drainedVersion = -1;
  private long drainedMs;

  RegionRetention(ServerFeature.Host host) {
    this.host = host;
    host.peers().routers().forEach(each -> each.onShardThread(REPORT, (_, report) -> add(report)));
  }

  void follow(@Nullable RegionGroup group) {
    String name = group == null || host.isSnapshotter() ? null : group.id() + "/" + group.ownId();
    if (membership != null && !membership.name().equals(name)) {
      membership.log().close();
      membership = null;
      keptFromMs = 0;
    }
    if (membership == null && name != null) {
      membership = new Membership(name, new NeededTimes(), new LogRetention(host));
    }
  }

  void hold(LongSupplier neededMs) {
    holds.add(neededMs);
  }

  /** This region needs no operation from before this time; 0 if that is unknown. */
  long neededMs() {
    return membership == null ? 0 : membership.times().ofRegion();
  }

  /** The same for all regions. */
  long keptFromMs() {
    return keptFromMs;
  }

  /** See {@link NeededTimes#acknowledgedTime}. */
  long acknowledgedTime() {
    return membership == null ? 0 : membership.times().acknowledgedTime();
  }

  /** {@code slots} are those that this node owns as a primary. */
  void tick(RegionGroup group, SlotSet slots, Map<Integer, PeerStatus> peers) {
    Membership current = membership;
    if (current == null) {
      return;
    }
    if (!slots.isEmpty()) {
      RetentionReport.Builder report =
          RetentionReport.newBuilder()
              .setGroup(current.name())
              .addAllSlots(SlotCodec.bounds(slots))
              .setNeededMs(ownNeededMs())
              .setAcknowledgedTime(RegionJournal.of(host.shard()).acknowledgedTime())
              .setEra(host.shard().time().era());
      peers.forEach((id, status) -> report.putPeers(id, status.neededMs));
      publish(report.build());
    }
    List<Region> readers = group.peers().stream().filter(p -> group.serves(p.id())).toList();
    keptFromMs = current.times().lowest(readers);
    current.log().keepFrom(keptFromMs);
  }

  /** The stable time falls below the committed one when slots with older marks arrive. */
  private long ownNeededMs() {
    RegionJournal journal = RegionJournal.of(host.shard());
    long timeMs = Math.min(journal.committedStableTime().logTime(), journal.stableTime().logTime());
    for (LongSupplier hold : holds) {
      timeMs = Math.min(timeMs, hold.getAsLong());
    }
    // Without peers everything is stable, but a region may still join.
    return Math.min(timeMs, host.shard().time().logTime());
  }

  private void publish(RetentionReport report) {
    add(report);
    for (Peer node : host.peers().dataNodes(_ -> true)) {
      node.router().send(node.address(), REPORT, report);
    }
  }

  private void add(RetentionReport report) {
    if (membership != null && membership.name().equals(report.getGroup())) {
      membership.times().add(report);
      host.scheduler().execute(() -> host.shard().time().advanceEra(report.getEra()));
    }
  }

  /** Without an archive, a scale-in must keep a drained shard until no region needs its log. */
  boolean delaysRemoval() {
    ShardSlots slots = host.shard().keyspaces().slots();
    if (membership == null || !slots.kept().isEmpty() || host.status().archive().configured()) {
      return false;
    }
    if (drainedVersion != slots.version()) {
      drainedVersion = slots.version();
      drainedMs = host.durable().logTime();
    }
    return keptFromMs <= drainedMs;
  }
}
