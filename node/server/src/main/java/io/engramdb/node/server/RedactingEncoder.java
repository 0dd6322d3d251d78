package io.engramdb.node.server;

import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps keys and values out of the log of a process that encrypts its data. Messages put them in
 * double quotes, as the JDK's exceptions do with their input, so all quoted text is replaced.
 */
@NullMarked
final class RedactingEncoder extends PatternLayoutEncoder {
  private static final byte[] HIDDEN = "<hidden>".getBytes(StandardCharsets.US_ASCII);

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
    ByteArrayOutputStream shown = new ByteArrayOutputStream(text.length);
    boolean quoted = false;
    boolean escaped = false;
    for (byte next : text) {
      if (next == '"' && !escaped) {
        quoted = !quoted;
        if (quoted) {
          shown.writeBytes(HIDDEN);
        }
      } else if (next == '\n' || !quoted) {
        quoted = false;
        shown.write(next);
      }
      escaped = quoted && !escaped && next == '\\';
    }
    return shown.toByteArray();
  }
}
