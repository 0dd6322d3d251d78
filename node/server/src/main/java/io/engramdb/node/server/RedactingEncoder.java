package io.engramdb.node.server;

import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps keys and values out of the log of a process that encrypts its data. Messages put them in
 * double quotes, as the JDK's exceptions do with their input, so all quoted text is replaced. So
 * are the arguments in the error for an unknown command, which a replication source can cause.
 */
@NullMarked
final class RedactingEncoder extends PatternLayoutEncoder {
  private static final String HIDDEN = "<hidden>";
  private static final Pattern ARGUMENTS = Pattern.compile("(?d)(?<=with args beginning with: ).+");

  private static volatile boolean enabled;

  /** Applies to all members of the process, until it ends. */
  static void enable() {
    enabled = true;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    byte[] text = super.encode(event);
    return enabled ? redact(text) : text;
  }

  /** A quote that is not closed extends to the end of its line. */
  static byte[] redact(byte[] text) {
    StringBuilder shown = new StringBuilder(text.length);
    boolean quoted = false;
    boolean escaped = false;
    for (byte next : text) {
      if (next == '"' && !escaped) {
        quoted = !quoted;
        if (quoted) {
          shown.append(HIDDEN);
        }
      } else if (next == '\n' || !quoted) {
        quoted = false;
        shown.append((char) (next & 0xFF));
      }
      escaped = quoted && !escaped && next == '\\';
    }
    return ARGUMENTS.matcher(shown).replaceAll(HIDDEN).getBytes(StandardCharsets.ISO_8859_1);
  }
}
