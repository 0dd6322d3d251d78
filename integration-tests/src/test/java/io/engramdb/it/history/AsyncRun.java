package io.engramdb.it.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** What one async connection has appended to its own list: the numbers from 1, in order. */
public final class AsyncRun {
  private record Write(long sentNs, long answeredNs) {}

  private final String key;
  private final List<Write> acknowledged = new ArrayList<>();
  private int confirmed;

  public AsyncRun(String key) {
    this.key = key;
  }

  public String key() {
    return key;
  }

  public int acknowledgedCount() {
    return acknowledged.size();
  }

  public String nextValue() {
    return Integer.toString(acknowledged.size() + 1);
  }

  /** The list must have had all earlier values, or the connection has outlived a loss. */
  public void acknowledge(long length, long sentNs, long answeredNs) {
    acknowledged.add(new Write(sentNs, answeredNs));
    require(length == acknowledged.size(), "append " + acknowledged.size() + " returned " + length);
  }

  /** {@code WAIT} has answered. */
  public void confirm() {
    confirmed = acknowledged.size();
  }

  /** Checks the final list, and returns the number of acknowledged writes that it lacks. */
  public int check(List<String> stored, Duration window) {
    int kept = stored.size();
    require(
        stored.equals(IntStream.rangeClosed(1, kept).mapToObj(Integer::toString).toList()),
        "the loss is no suffix: " + stored);
    // The last write may have had no reply.
    require(kept <= acknowledged.size() + 1, kept + " values are more than were sent");
    require(kept >= confirmed, "WAIT confirmed " + confirmed + " values, but " + kept + " remain");
    if (kept >= acknowledged.size()) {
      return 0;
    }
    Duration span =
        Duration.ofNanos(acknowledged.getLast().sentNs() - acknowledged.get(kept).answeredNs());
    require(span.compareTo(window) <= 0, "the lost writes span " + span.toMillis() + " ms");
    return acknowledged.size() - kept;
  }

  private void require(boolean condition, String violation) {
    if (!condition) {
      throw new AssertionError(key + ": " + violation);
    }
  }
}
