package io.engramdb.node.command;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The reply of a request that runs as a transaction across shards. Its {@link #write} must not
 * fail, because the transaction may have committed.
 */
@NullMarked
public interface SpanningReply extends AsyncReply {
  /** What has become of the request. */
  enum End {
    ANSWERED,
    /** It would block, but the client has closed its side. */
    ABANDONED,
    /** It has written nothing, and another primary should run it. */
    NOT_RUN,
    /** It may have committed, so the client gets no reply and is disconnected. */
    UNKNOWN
  }

  /** Valid after the {@link #completion}. */
  End end();

  /**
   * Ends the request as soon as it is blocked, with this error or else as {@link End#ABANDONED}. It
   * may be taking an element now, which the client then gets.
   */
  void stopWaiting(@Nullable CommandError error);

  /** Whether the request has found nothing, and waits for its keys. */
  boolean isBlocked();

  /** Sets what to call when the request first blocks. That returns the wait to use. */
  void onBlocking(UnaryOperator<KeyWait> listener);
}
