package io.engramdb.node.net;

import io.engramdb.node.command.Args;
import org.jspecify.annotations.NullMarked;

/** Carries requests to a session and its output back. Event loop only. */
@NullMarked
public interface Link {
  /** Opens links to other nodes. */
  @FunctionalInterface
  interface Dialer {
    /** Starts to connect. The link takes requests at once. */
    Link open(String host, int port, Listener listener);
  }

  /** Receives the output of a link. */
  interface Listener {
    /** The array may be reused after the call. */
    void received(byte[] bytes, int offset, int length);

    /**
     * No more output is available for now.
     *
     * @param insideShard whether the shard is on the stack, so that no command may run
     */
    void readComplete(boolean insideShard);

    void closed(String reason);
  }

  /** Submits the request to a session of this thread, if that is possible without queueing. */
  default boolean trySubmit(Args request) {
    return false;
  }

  /** Whether the request that {@link #trySubmit} took last has run to its end. */
  default boolean hasExecuted() {
    return false;
  }

  /** Whether it waits for other links to the same node before it connects. */
  default boolean isQueued() {
    return false;
  }

  /** Queues a request, which must not change afterwards. */
  void send(Args request);

  void flush();

  /** Applies or ends backpressure on the output. */
  void pause(boolean paused);

  /** Signals that no request follows those that were sent. */
  void halfClose();

  void close();
}
