package io.engramdb.node.backup.cut;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a leader remembers between the rounds of one window. */
final class CutWindow {
  private static final Logger LOG = LoggerFactory.getLogger(CutWindow.class);
  private static final int TOLERATED_FAILURES = 3;
  private static final long RETRY_MS = 1_000;
  private static final long MAX_RETRY_MS = 15_000;

  /** After a round that has cost a pause and snapshots. */
  private static final long MAX_COSTLY_RETRY_MS = 300_000;

  final long beginMs;

  /** The creation times of the sets that these rounds have left in the store. */
  final List<Long> incompleteSets = new ArrayList<>();

  private final Map<String, SequencedSet<String>> failedMembers = new HashMap<>();
  private int failures;
  private boolean isLate;
  private long dueMs;

  CutWindow(long beginMs, long dueMs) {
    this.beginMs = beginMs;
    this.dueMs = dueMs;
  }

  boolean isDue(long clockMs) {
    return clockMs >= dueMs;
  }

  void halfHasPassed() {
    isLate = true;
  }

  /** Whether the window is likely to end without a complete set, should this round fail too. */
  boolean isFailing() {
    return isLate || failures >= TOLERATED_FAILURES;
  }

  SequencedSet<String> failedMembers(String shard) {
    return failedMembers.computeIfAbsent(shard, _ -> new LinkedHashSet<>());
  }

  void memberFailed(String shard, String member) {
    failedMembers(shard).addLast(member);
  }

  /** Returns the time until the next round, or 0 if none is needed. */
  long roundEnded(CutRound.Outcome outcome, boolean wasCostly, String reason, long clockMs) {
    if (outcome == CutRound.Outcome.COMPLETE) {
      LOG.info("The daily snapshots of all shards are stored, and agree");
      dueMs = Long.MAX_VALUE;
      return 0;
    }
    long retryMs = CutPrimary.LEASE_MS;
    if (outcome == CutRound.Outcome.FAILED) {
      long limitMs = wasCostly ? MAX_COSTLY_RETRY_MS : MAX_RETRY_MS;
      retryMs = Math.min(limitMs, RETRY_MS << Math.min(++failures, Integer.SIZE));
      LOG.warn("The daily snapshots are tried again in {} ms: {}", retryMs, reason);
    }
    dueMs = clockMs + retryMs;
    return retryMs;
  }
}
