package io.engramdb.node.command;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * The reply of a command whose work continues on other threads or nodes. Unlike other deferred
 * replies it is not polled, its client does not count as blocked, and the command counts in the
 * statistics when it ends. It outlives a demotion and, unless it overrides {@link #outlivesInput}
 * and so counts as blocked, a half-close; {@link #ended} cancels the work.
 */
@NullMarked
public interface AsyncReply extends DeferredReply.Untimed {

  /** Completes, in any way and on any thread, when the reply can be written. */
  CompletableFuture<?> completion();

  /** A copy of the request, for the slow log. */
  Args request();

  /** The {@link System#nanoTime} at which the command began. */
  long startNanos();

  /**
   * Writes the reply under the limits of a handler, and may throw like one. The reply waits for no
   * commit, so it must show only committed data. It is written again if a cache makes room for it.
   */
  void write(ReplyWriter reply);

  /** Ends a wait as if its time had passed, for CLIENT UNBLOCK. */
  default void timeOut() {}

  @Override
  default boolean tryComplete(ReplyWriter reply, boolean expired) {
    boolean done = completion().isDone();
    if (done) {
      write(reply);
    }
    return done;
  }

  @Override
  default boolean outlivesInput() {
    return true;
  }
}
