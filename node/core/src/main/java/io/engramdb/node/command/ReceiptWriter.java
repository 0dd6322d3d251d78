package io.engramdb.node.command;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Logs the reply to a client's current request in the batch of its effects, so that the client's
 * endpoint can find it after a failure. Shard thread only.
 */
@NullMarked
public interface ReceiptWriter {
  /** The request has recorded its effects. Its reply is the end of the session's output. */
  void ran(int replyBytes);

  /** The request has changed data, and continues in a later batch. */
  void ranPartly();

  /** False once the endpoint may have been told that the request has not run. */
  boolean mayCommit();

  /**
   * The request runs across shards, and its decision has been recorded.
   *
   * @param attempt the number of the decided attempt
   * @param reply its pieces; null if it depends on commands that run after the commit
   * @param settings those that the request will leave; null if it changes none
   */
  void decided(long attempt, @Nullable List<byte[]> reply, @Nullable QueuedSettings settings);
}
