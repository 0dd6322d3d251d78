package io.engramdb.node.base;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Removes keys and values from a server's messages. Messages put them in double quotes, as the
 * JDK's exceptions do with their input, so all quoted text is replaced. So are the arguments in the
 * error for an unknown command, which a replication source can cause.
 */
@NullMarked
public final class LogRedaction {
  private static final String HIDDEN = "<hidden>";
  private static final Pattern ARGUMENTS = Pattern.compile("(?d)(?<=with args beginning with: ).+");

  private LogRedaction() {}

  /** A quote that is not closed extends to the end of its line. */
  public static String apply(String text) {
    StringBuilder shown = new StringBuilder(text.length());
    boolean quoted = false;
    boolean escaped = false;
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next == '"' && !escaped) {
        quoted = !quoted;
        if (quoted) {
          shown.append(HIDDEN);
        }
      } else if (next == '\n' || !quoted) {
        quoted = false;
        shown.append(next);
      }
      escaped = quoted && !escaped && next == '\\';
    }
    return ARGUMENTS.matcher(shown).replaceAll(HIDDEN);
  }
}
