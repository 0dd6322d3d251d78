package io.engramdb.node.region.journal;

import io.engramdb.node.base.FeatureVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** What a primary's links have reported about the other regions. Not replicated. */
final class PeerProgress {
  /** Regions exist since this version, and do not report it. */
  private static final int FIRST_VERSION = FeatureVersion.EXTENSIONS.number();

  private final JournalState state;
  private final Map<Integer, Integer> versions = new HashMap<>();
  private final Map<Integer, Long> acknowledgedTimes = new HashMap<>();
  private Set<Integer> peers = Set.of();

  /** Once the group has this build's version, writes need no lookup. */
  private boolean isLatest;

  PeerProgress(JournalState state) {
    this.state = state;
  }

  Set<Integer> peers() {
    return peers;
  }

  void follow(Set<Integer> newPeers) {
    peers = Set.copyOf(newPeers);
    versions.keySet().retainAll(peers);
    acknowledgedTimes.keySet().retainAll(peers);
    isLatest = false;
  }

  void report(int peer, int version, long acknowledgedTime) {
    if (peers.contains(peer)) {
      versions.merge(peer, Math.min(version, FeatureVersion.LATEST.number()), Math::max);
      acknowledgedTimes.merge(peer, acknowledgedTime, Math::max);
    }
  }

  private FeatureVersion versionOf(int peer) {
    int known = Math.max(versions.getOrDefault(peer, 0), state.peerVersions.getOrDefault(peer, 0));
    return FeatureVersion.of(Math.max(FIRST_VERSION, known));
  }

  /** The lowest version of this region and its peers. */
  FeatureVersion groupVersion() {
    if (isLatest) {
      return FeatureVersion.LATEST;
    }
    FeatureVersion lowest = state.keyspaces.features().current();
    for (int peer : peers) {
      lowest = versionOf(peer).isAtLeast(lowest) ? lowest : versionOf(peer);
    }
    isLatest = lowest == FeatureVersion.LATEST;
    return lowest;
  }

  /** The versions that the log lacks. The next primary needs them while a peer is away. */
  Map<Integer, Integer> unloggedVersions() {
    Map<Integer, Integer> unlogged = new HashMap<>(versions);
    unlogged
        .entrySet()
        .removeIf(
            each ->
                each.getValue() <= state.peerVersions.getOrDefault(each.getKey(), FIRST_VERSION));
    return unlogged;
  }

  /**
   * The log time before which every peer keeps an expiry whatever its clock does. See {@link
   * EraEnd}.
   */
  long acknowledgedTime() {
    long lowest = Long.MAX_VALUE;
    for (int peer : peers) {
      if (versionOf(peer).supportsClockSteps()) {
        lowest = Math.min(lowest, acknowledgedTimes.getOrDefault(peer, 0L));
      }
    }
    return lowest;
  }
}
