package io.engramdb.node.catalog;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Collects the feature versions that members or shards support. A voter may have been downgraded
 * since its report, so unanimous reports only open a round, which every voter must then confirm.
 */
final class FeatureBallot {
  static final long ROUND_NS = TimeUnit.SECONDS.toNanos(2);
  static final long SILENT_NS = TimeUnit.SECONDS.toNanos(3);

  private record Vote(FeatureStatus status, long atNs) {}

  private final long ownSupported;
  private final LongSupplier nanoTime;
  private final Map<String, Vote> votes = new HashMap<>();
  private long round;
  private long openedNs;

  FeatureBallot(long ownSupported, LongSupplier nanoTime) {
    this.ownSupported = ownSupported;
    this.nanoTime = nanoTime;
  }

  void record(String voter, FeatureStatus status) {
    votes.put(voter, new Vote(status, nanoTime.getAsLong()));
  }

  void forgetSilent() {
    votes.values().removeIf(this::isSilent);
  }

  private boolean isSilent(Vote vote) {
    return nanoTime.getAsLong() - vote.atNs() >= SILENT_NS;
  }

  private FeatureStatus statusOf(String voter) {
    Vote vote = votes.get(voter);
    return vote == null || isSilent(vote) ? FeatureStatus.NONE : vote.status();
  }

  /** Returns the newest version that this node and all voters report; 0 if one is silent. */
  long supported(Collection<String> voters) {
    return voters.stream()
        .mapToLong(voter -> statusOf(voter).supported())
        .reduce(ownSupported, Math::min);
  }

  /** Names the voters that lag behind this node's build, or the members that they blame. */
  Stream<String> heldBy(Collection<String> voters) {
    return voters.stream()
        .filter(voter -> statusOf(voter).supported() < ownSupported)
        .flatMap(
            voter -> {
              List<String> named = statusOf(voter).heldBy();
              return named.isEmpty() ? Stream.of(voter) : named.stream();
            });
  }

  /** Returns the open round, or 0. */
  long round() {
    return round;
  }

  void close() {
    round = 0;
  }

  /** Opens a round unless a recent one is open, and returns the voters yet to confirm it. */
  List<String> unconfirmed(Collection<String> voters) {
    long nowNs = nanoTime.getAsLong();
    if (round == 0 || nowNs - openedNs >= ROUND_NS) {
      round = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
      openedNs = nowNs;
    }
    return voters.stream().filter(voter -> statusOf(voter).round() != round).toList();
  }
}
