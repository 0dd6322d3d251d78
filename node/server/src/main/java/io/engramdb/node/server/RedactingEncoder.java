package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.engramdb.node.base.LogRedaction;
import org.jspecify.annotations.NullMarked;

/** Keeps keys and values out of the log of a process that encrypts its data. */
@NullMarked
final class RedactingEncoder extends PatternLayoutEncoder {
  private static volatile boolean enabled;

  /** Applies to all members of the process, until it ends. */
  static void enable() {
    enabled = true;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    byte[] text = super.encode(event);
    return enabled ? LogRedaction.apply(new String(text, ISO_8859_1)).getBytes(ISO_8859_1) : text;
  }
}
