package io.engramdb.node.consumer;

import io.engramdb.node.changes.ChangeCursor;
import io.engramdb.node.command.CommandError;
import java.util.Arrays;

/** Looks into cursors. One that this release cannot parse is left to the server to judge. */
public final class Cursors {
  private Cursors() {}

  /** Whether no write that was acknowledged before the read is left for later pages. */
  public static boolean isLast(ChangeClient.Page page) {
    try {
      return !ChangeCursor.parse(page.cursor()).isBehind();
    } catch (CommandError unknown) {
      return page.events().isEmpty();
    }
  }

  /** Returns false only if the cursor is known to lack the option COPY. */
  public static boolean mayBeForCopy(String cursor) {
    try {
      return ChangeCursor.parse(cursor).isForCopy();
    } catch (CommandError unknown) {
      return true;
    }
  }

  /** Returns false only if the cursor is known to have another pattern. */
  public static boolean mayHavePattern(String cursor, byte[] pattern) {
    try {
      return Arrays.equals(ChangeCursor.parse(cursor).pattern(), pattern);
    } catch (CommandError unknown) {
      return true;
    }
  }
}
