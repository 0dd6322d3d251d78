package io.engramdb.node.session;

import io.engramdb.node.command.ReplyBuffer;

/** The way out to one client; implemented by {@code net}. Event loop of the shard only. */
public interface Connection extends ReplyBuffer.Sink {

  /** Sends what was written; nothing needs to leave earlier. */
  void flush();

  /** Bytes that were written but have not left this process. */
  long unsentBytes();

  /** The part of {@link #unsentBytes} that is in direct buffers. */
  default long directBytes() {
    return 0;
  }

  /** Reply bytes that may wait in addition to the session's usual limit. */
  default long outputAllowanceBytes() {
    return 0;
  }

  /** Bytes that were received and not taken by the session yet. */
  default long inputBytes() {
    return 0;
  }

  /** Bytes received since the connection opened, or a lower bound. */
  default long receivedBytes() {
    return 0;
  }

  /** Where the submitted request ends within {@link #receivedBytes}, or an upper bound. */
  default long requestEnd() {
    return Long.MAX_VALUE;
  }

  /** Bytes that the buffer for them could take in addition. */
  default long inputFreeBytes() {
    return 0;
  }

  /** Number of the socket in the system; -1 if the transport does not tell. */
  default int socketDescriptor() {
    return -1;
  }

  /**
   * Goes on with requests that were read but not taken, because the session could not take more and
   * had answered false. Runs them at once, on this call's stack.
   */
  void resume();

  /** Closes when what was flushed has left. */
  void closeAfterFlush();

  /** As {@link #closeAfterFlush}, for a client that expects no close and may still be sending. */
  default void closeWithoutReset() {
    closeAfterFlush();
  }

  /** Closes at once. */
  void close();
}
