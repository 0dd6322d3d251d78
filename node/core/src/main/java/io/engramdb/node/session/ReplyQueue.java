package io.engramdb.node.session;

import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyPages;

/**
 * The replies of one client in request order, each with the record it waits for.
 *
 * <p>All replies are in one buffer. A ring of segments says which record must be committed before
 * the bytes from some position on may be sent; a read without a valid lease waits for one more
 * record. Bytes before the first segment wait for nothing. Neighbouring replies that wait for the
 * same record share a segment, so a pipeline of a thousand writes costs one. Shard thread only.
 */
final class ReplyQueue {

  private static final int INITIAL_SEGMENTS = 4;
  private static final long NOT_HELD = Long.MAX_VALUE;

  /** Longs per segment: start position, needed record, record that replaces the lease, level. */
  private static final int FIELDS = 4;

  private static final long SYNC = 0;
  private static final long EARLY = 1;

  private final ReplyBuffer buffer;
  private long[] segments = new long[INITIAL_SEGMENTS * FIELDS];
  private int first;
  private int count;

  /** Bytes that have left; positions count from the connection's beginning. */
  private long takenBytes;

  /** The position from which nothing leaves because a reply is missing. */
  private long heldFrom = NOT_HELD;

  ReplyQueue(ReplyPages pages) {
    buffer = new ReplyBuffer(pages);
  }

  ReplyBuffer buffer() {
    return buffer;
  }

  /** Bytes of replies that have not left. */
  int sizeBytes() {
    return buffer.sizeBytes();
  }

  boolean isEmpty() {
    return buffer.sizeBytes() == 0 && !isHeld();
  }

  void holdFrom(long position) {
    heldFrom = position;
  }

  void endHold() {
    heldFrom = NOT_HELD;
  }

  boolean isHeld() {
    return heldFrom != NOT_HELD;
  }

  /** Inserts bytes into output that has not left. */
  void insert(long position, byte[] reply) {
    buffer.replace((int) (position - takenBytes), 0, reply, reply.length);
    for (int i = count - 1; i >= 0 && segments[at(i)] > position; i--) {
      segments[at(i)] += reply.length;
    }
  }

  /** Where the next reply will begin. */
  long endPosition() {
    return takenBytes + buffer.sizeBytes();
  }

  private int at(int segment) {
    return (first + segment) * FIELDS % segments.length;
  }

  /**
   * Closes the reply that was written from that position on.
   *
   * @param needed record that must be committed; 0 for none
   * @param leaseBarrier record whose commit replaces a valid lease; 0 if no lease is needed
   */
  void close(long startPosition, long needed, long leaseBarrier) {
    add(startPosition, needed, leaseBarrier, SYNC);
  }

  /** As {@link #close}, for a reply that {@link #releasableEarly} need not keep. */
  void closeEarly(long startPosition, long needed, long leaseBarrier) {
    add(startPosition, needed, leaseBarrier, EARLY);
  }

  private void add(long startPosition, long needed, long leaseBarrier, long level) {
    if (count == 0) {
      if (needed == 0 && leaseBarrier == 0) {
        return;
      }
    } else {
      int last = at(count - 1);
      if (segments[last + 1] == needed
          && segments[last + 2] == leaseBarrier
          && segments[last + 3] == level) {
        return;
      }
    }
    if (count * FIELDS == segments.length) {
      grow();
    }
    int next = at(count++);
    segments[next] = startPosition;
    segments[next + 1] = needed;
    segments[next + 2] = leaseBarrier;
    segments[next + 3] = level;
  }

  private void grow() {
    long[] larger = new long[segments.length * 2];
    for (int i = 0; i < count; i++) {
      System.arraycopy(segments, at(i), larger, i * FIELDS, FIELDS);
    }
    segments = larger;
    first = 0;
  }

  /** A valid lease was seen after everything here had executed. */
  void leaseSeen() {
    for (int i = 0; i < count; i++) {
      segments[at(i) + 2] = 0;
    }
  }

  /** Bytes from the start that may leave now. */
  int releasable(long committedSequence) {
    return releasable(committedSequence, false);
  }

  private int releasable(long committedSequence, boolean early) {
    while (count > 0) {
      int head = at(0);
      if ((segments[head + 1] > committedSequence || segments[head + 2] > committedSequence)
          && !(early && segments[head + 3] == EARLY)) {
        return (int) (Math.min(segments[head], heldFrom) - takenBytes);
      }
      first = (first + 1) % (segments.length / FIELDS);
      count--;
    }
    return (int) Math.min(buffer.sizeBytes(), heldFrom - takenBytes);
  }

  /** As {@link #releasable}, while the lease is valid and early replies may leave. */
  int releasableEarly(long committedSequence) {
    leaseSeen();
    return releasable(committedSequence, true);
  }

  /** Whether the oldest waiting reply may leave early. */
  boolean isFirstEarly() {
    return count > 0 && segments[at(0) + 3] == EARLY;
  }

  /** The record that the oldest waiting reply needs next; only if something waits. */
  long awaited(long committedSequence) {
    int head = at(0);
    long needed = segments[head + 1];
    return needed > committedSequence ? needed : segments[head + 2];
  }

  /** Whether replies wait for a record. */
  boolean isWaiting() {
    return count > 0;
  }

  /** Passes the first bytes to the connection. */
  void take(int bytes, Connection connection) {
    buffer.take(bytes, connection);
    takenBytes += bytes;
  }

  /** Throws away everything that has not left. */
  void clear() {
    takenBytes += buffer.sizeBytes();
    buffer.release();
    endHold();
    count = 0;
    first = 0;
  }
}
