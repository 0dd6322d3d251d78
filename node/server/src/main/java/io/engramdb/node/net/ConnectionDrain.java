package io.engramdb.node.net;

import io.engramdb.node.session.RequestHandler;
import org.jspecify.annotations.NullMarked;

/** Decides which request of an ending connection is its last, and when its socket closes. */
@NullMarked
final class ConnectionDrain {
  /** A pooled connection notices no half-close, so the server closes it after this silence. */
  private static final long IDLE_MS = 200;

  /** The input that had arrived when the drain began. Some clients repeat a cut pipeline whole. */
  private final long admittedBytes;

  private boolean withheld;
  private boolean expectsClose;

  ConnectionDrain(long admittedBytes) {
    this.admittedBytes = admittedBytes;
  }

  /** Whether the request that ends at this position of the input must not run. */
  boolean withholds(RequestHandler session, long requestEnd) {
    withheld |= requestEnd > admittedBytes && !session.inTransaction();
    return withheld;
  }

  /** Whether the client is within a transaction, or within a pipeline that can proceed. */
  boolean isUnfinished(RequestHandler session, boolean hasWaitingRequests) {
    return !withheld
        && !session.blocked()
        && !session.paused()
        && (hasWaitingRequests || session.inTransaction());
  }

  /** The client awaits replies, so it will read to the end of the stream and close its side. */
  void expectClose() {
    expectsClose = true;
  }

  /** Bounds the time for which a half-closed socket stays open. */
  void linger(RespServer server, Runnable close) {
    server.schedule(
        () -> server.schedule(close, expectsClose ? ServerDrain.LIMIT_MS - IDLE_MS : 0), IDLE_MS);
  }
}
