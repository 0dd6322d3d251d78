package io.engramdb.node.feed;

import java.util.ArrayDeque;

/** Which position of the log an offset of a replica's stream stands for. Any thread. */
final class StreamMarks {
  /** Marks of what the replica has not acknowledged yet; if there are more, some are left out. */
  private static final int MAX_MARKS = 4096;

  private record Mark(long offset, long index) {}

  private final ArrayDeque<Mark> ahead = new ArrayDeque<>();
  private long reachedIndex = -1;

  /** What is sent up to an offset is what the log has up to an index. */
  synchronized void add(long offset, long index) {
    if (ahead.size() == MAX_MARKS) {
      // The replica is taken for further behind than it is, until it comes to the next one.
      ahead.removeLast();
    }
    ahead.addLast(new Mark(offset, index));
  }

  /** The position that a replica has which acknowledges an offset; -1 if it is not known. */
  synchronized long indexAt(long offset) {
    while (!ahead.isEmpty() && ahead.peekFirst().offset <= offset) {
      reachedIndex = ahead.removeFirst().index;
    }
    return reachedIndex;
  }
}
