package io.engramdb.node.sketch;

import java.io.IOException;

/** Checks for loaders, whose input may come from any client. */
public final class Stored {
  private Stored() {}

  /** Refuses stored data unless the condition holds. */
  public static void check(boolean condition, String problem) throws IOException {
    if (!condition) {
      throw new IOException(problem);
    }
  }

  /** Returns a stored number after checking its range. */
  public static long inRange(long value, long least, long greatest, String name)
      throws IOException {
    if (value < least || value > greatest) {
      throw new IOException("the " + name + " is out of range");
    }
    return value;
  }
}
