package io.engramdb.node.transaction.participant;

import io.engramdb.node.transaction.v1.Result;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the large replies that a shard has given to open transactions. Their size is unknown in
 * advance, so many short requests could otherwise fill the heap at once.
 */
@NullMarked
final class ReplyWindow {
  private static final int SMALL_BYTES = 16 << 10;

  private final long limitBytes;

  /** The size of each draft's last reply, if that was large. */
  private final NavigableMap<Draft, Long> replies = new TreeMap<>(Draft.OLDEST_FIRST);

  private long totalBytes;

  ReplyWindow(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** As with locks, a draft waits only for older ones, so none can deadlock. */
  boolean admits(Draft draft) {
    return totalBytes <= limitBytes || replies.lowerKey(draft) == null;
  }

  void replied(Draft draft, List<Result> results) {
    release(draft);
    long bytes = 0;
    for (Result result : results) {
      bytes += result.getReply().size();
    }
    if (bytes > SMALL_BYTES && !draft.isClosed()) {
      replies.put(draft, bytes);
      totalBytes += bytes;
    }
  }

  void release(Draft draft) {
    Long bytes = replies.remove(draft);
    totalBytes -= bytes == null ? 0 : bytes;
  }
}
