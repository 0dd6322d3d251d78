package io.engramdb.node.net;

import io.engramdb.node.session.RequestHandler;

/**
 * Decides how far a connection reads ahead of a request that has to wait. Event loop only.
 *
 * <p>While the server is the bottleneck, the connection reads only a little further, which reveals
 * a close, and then TCP slows the client down. It reads on, up to the memory bound, in two cases:
 * the client is blocked or paused, so its close may follow any amount of input; or the client takes
 * no replies, so it may be writing a whole pipeline before it reads.
 */
final class ReadThrottle {

  /** Interval of {@link #tick}. Time is counted in ticks, so a server pause fails no client. */
  static final long TICK_MS = 20;

  private static final int READ_AHEAD_BYTES = 32 * 1024;

  /** A client that can neither write nor takes replies for this long is deadlocked. */
  private static final long DEADLOCK_MS = 5000;

  /** Output that moves with a backlog of this size is being read, not filling socket buffers. */
  private static final long READER_BACKLOG_BYTES = 8 << 20;

  /** How long a client that is known to read may rest before its input is buffered. */
  private static final long READER_PATIENCE_MS = 500;

  private final RespServer server;
  private final InputBudget budget;
  private final InputBacklog backlog;

  private long lastSentBytes;
  private long outputStalledMs;
  private long deadlockedMs;
  private boolean knownReader;

  ReadThrottle(RespServer server, InputBudget budget, InputBacklog backlog) {
    this.server = server;
    this.budget = budget;
    this.backlog = backlog;
  }

  /** Whether the connection should read from its socket. */
  boolean wantsInput(RequestHandler session) {
    int readAhead = budget.isScarce() ? InputBudget.SCARCE_BYTES / 2 : READ_AHEAD_BYTES;
    return backlog.sizeBytes() < readAhead
        || ((session.blocked() || session.paused() || isOutputStalled()) && !isFull());
  }

  private boolean isOutputStalled() {
    return outputStalledMs > (knownReader ? READER_PATIENCE_MS : 0);
  }

  private boolean isFull() {
    return backlog.sizeBytes() > server.limits().requests().maxRequestBytes()
        || !budget.admitsBacklog();
  }

  /**
   * Samples the output; called while there is a backlog.
   *
   * @param sentBytes reply bytes that the socket has taken so far
   * @param outputWaits whether more replies wait for the socket
   */
  void tick(long sentBytes, boolean outputWaits) {
    boolean moved = sentBytes > lastSentBytes;
    lastSentBytes = sentBytes;
    knownReader |= moved && backlog.sizeBytes() > READER_BACKLOG_BYTES;
    outputStalledMs = outputWaits && !moved ? outputStalledMs + TICK_MS : 0;
    deadlockedMs = outputStalledMs > 0 && isFull() ? deadlockedMs + TICK_MS : 0;
    if (deadlockedMs > READER_PATIENCE_MS) {
      budget.makeRoomForBacklog();
    }
  }

  /** The backlog has drained. */
  void reset() {
    outputStalledMs = 0;
    deadlockedMs = 0;
    knownReader = false;
  }

  /**
   * Whether the connection must end because backpressure is no answer: the client would hang, or it
   * could close unnoticed and still be handed a job.
   */
  boolean hasOverflowed(RequestHandler session) {
    return backlog.sizeBytes() >= READ_AHEAD_BYTES
        && (deadlockedMs > DEADLOCK_MS || (session.blockedOnKeys() && isFull()));
  }
}
