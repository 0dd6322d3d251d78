package io.engramdb.node.orchestration;

import io.engramdb.node.replication.ServerAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Detects that a node may have accepted writes during a {@link WritePause}: its pause ran out
 * before the renewal arrived, or it has started since the last one. Thread-safe.
 */
@NullMarked
final class PauseCoverage {

  /** Has both clocks, because the monotonic one may stand still while a machine is suspended. */
  record Moment(long monotonicMs, long wallMs) {
    static Moment now() {
      return new Moment(System.nanoTime() / 1_000_000, System.currentTimeMillis());
    }

    Moment plus(long ms) {
      return new Moment(monotonicMs + ms, wallMs + ms);
    }

    boolean precedes(Moment other) {
      return monotonicMs < other.monotonicMs && wallMs < other.wallMs;
    }
  }

  private record Pause(String runId, Moment end) {}

  private final Map<ServerAddress, Pause> pauses = new HashMap<>();
  private boolean hasGap;

  /** Records a node's answer. Its pause lasts at least until {@code end}. */
  synchronized void renewed(ServerAddress node, String runId, Moment answered, Moment end) {
    Pause earlier = pauses.get(node);
    boolean continues =
        earlier != null && earlier.runId.equals(runId) && answered.precedes(earlier.end);
    hasGap |= !continues;
    if (earlier == null || !continues || earlier.end.precedes(end)) {
      pauses.put(node, new Pause(runId, end));
    }
  }

  /** Returns whether there was a gap since the last call. */
  synchronized boolean takeGap() {
    boolean result = hasGap;
    hasGap = false;
    return result;
  }

  /** Records that all pauses were ended. */
  synchronized void clear() {
    pauses.clear();
  }
}
