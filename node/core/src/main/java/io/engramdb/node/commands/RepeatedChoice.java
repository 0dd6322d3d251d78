package io.engramdb.node.commands;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;

/** Answers a random choice with repetition, which may be asked for more than there is. */
public final class RepeatedChoice {

  /** Elements of a reply at most; each one takes the shard's time. */
  private static final int MAX_ELEMENTS = 1_000_000;

  /** Size of a reply at most. */
  private static final int MAX_BYTES = 512 << 20;

  private RepeatedChoice() {}

  /**
   * Chooses that many times.
   *
   * <p>Too many are not refused before but after so many as may be: a client whose replies are
   * limited ({@code client-output-buffer-limit}) reaches its limit first and is disconnected.
   *
   * @param choose writes one element
   * @param start where the reply begins
   */
  public static void write(long count, Runnable choose, ReplyWriter reply, int start) {
    for (long i = 0; i < count; i++) {
      if (i == MAX_ELEMENTS || reply.mark() - start > MAX_BYTES) {
        throw CommandError.OUT_OF_RANGE;
      }
      choose.run();
    }
  }
}
