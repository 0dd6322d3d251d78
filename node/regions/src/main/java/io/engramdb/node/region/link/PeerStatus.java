package io.engramdb.node.region.link;

import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/** What a primary knows about its link from one peer. Thread-safe. */
public final class PeerStatus {
  private static final int MAX_REASON_CHARS = 500;
  private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]");

  /** A state, and for a failure its reason. */
  public record Condition(LinkState state, String reason) {}

  final LongAdder operations = new LongAdder();
  final LongAdder receivedBytes = new LongAdder();
  final LongAdder failures = new LongAdder();

  /** The peer's wall clock minus this node's. */
  volatile long skewMs;

  /** The peer needs no operation from before this time. */
  volatile long neededMs;

  private Condition condition = new Condition(LinkState.CONNECTING, "");

  PeerStatus() {}

  public synchronized Condition condition() {
    return condition;
  }

  /** Returns whether the state is another one than before. */
  synchronized boolean enter(LinkState state, String reason) {
    boolean changed = state != condition.state();
    condition = new Condition(state, oneLine(reason));
    return changed;
  }

  void resetCounters() {
    operations.reset();
    receivedBytes.reset();
    failures.reset();
  }

  /** Makes text from another region fit for INFO, the log and an error reply. */
  static String oneLine(String text) {
    String start = text.substring(0, Math.min(text.length(), MAX_REASON_CHARS));
    return UNPRINTABLE.matcher(start).replaceAll("?");
  }
}
