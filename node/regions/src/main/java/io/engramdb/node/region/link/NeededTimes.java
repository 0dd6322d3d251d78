package io.engramdb.node.region.link;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.SlotCodec;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.journal.RegionJournal;
import io.engramdb.node.region.link.v1.RetentionReport;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The times before which the slots of this region, and its peers, need no operation any more. They
 * only rise, and are 0 until they are reported, so a lost report merely keeps more of the log.
 * Shard thread only.
 */
final class NeededTimes {
  private final long[] slotMs = new long[SlotSet.COUNT];
  private final Map<Integer, Long> peerMs = new HashMap<>();
  private long regionMs;
  private final long[] acknowledgedTimes = new long[SlotSet.COUNT];
  private long acknowledgedTime;

  void add(RetentionReport report) {
    for (SlotSet.Range range : SlotCodec.slots(report.getSlotsList()).ranges()) {
      for (int slot = range.first(); slot <= range.last(); slot++) {
        slotMs[slot] = Math.max(slotMs[slot], report.getNeededMs());
        acknowledgedTimes[slot] = Math.max(acknowledgedTimes[slot], report.getAcknowledgedTime());
      }
    }
    report.getPeersMap().forEach((peer, timeMs) -> peerMs.merge(peer, timeMs, Math::max));
  }

  /**
   * Recomputes the times of the region, and returns the lowest time of the region and these peers.
   */
  long lowest(List<Region> peers) {
    long lowest = Long.MAX_VALUE;
    for (long timeMs : slotMs) {
      lowest = Math.min(lowest, timeMs);
    }
    regionMs = lowest;
    acknowledgedTime = Arrays.stream(acknowledgedTimes).min().orElseThrow();
    for (Region peer : peers) {
      lowest = Math.min(lowest, peerMs.getOrDefault(peer.id(), 0L));
    }
    return lowest;
  }

  /** The lowest {@link RegionJournal#acknowledgedTime} of this region's slots. */
  long acknowledgedTime() {
    return acknowledgedTime;
  }

  /** The lowest time of this region's slots. */
  long ofRegion() {
    return regionMs;
  }
}
