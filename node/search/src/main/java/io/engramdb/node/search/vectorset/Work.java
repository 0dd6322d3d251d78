package io.engramdb.node.search.vectorset;

import io.engramdb.node.command.CommandError;

/**
 * Counts what a search does without a pause. The unit is one compared byte of a vector, which takes
 * about a fifth of a nanosecond.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Work {
  /** What a search may do at once where it cannot pause: about a second. */
  static final long LIMIT = 4L << 30;

  static final CommandError TOO_LONG =
      CommandError.err(
          "VSIM would block the shard for too long. Simplify it, or run it outside of"
              + " transactions and scripts, on a connection without tracking");

  private long done;

  void add(long units) {
    done += units;
    if (done > LIMIT) {
      throw TOO_LONG;
    }
  }

  long done() {
    return done;
  }

  void reset() {
    done = 0;
  }
}
