package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.engramdb.node.base.LogRedaction;
import org.jspecify.annotations.NullMarked;

/** Applies the {@link LogFormat}, and hides keys and values if the process encrypts its data. */
@NullMarked
final class RedactingEncoder extends PatternLayoutEncoder {
  private static volatile boolean enabled;

  /** Applies to all members of the process, until it ends. */
  static void enable() {
    enabled = true;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    if (LogFormat.isJson()) {
      return LogFormat.toJson(event, text -> enabled ? LogRedaction.apply(text) : text);
    }
    byte[] line = super.encode(event);
    if (enabled) {
      line = LogRedaction.apply(new String(line, ISO_8859_1)).getBytes(ISO_8859_1);
    }
    // After the redaction, so that a quote in a user name cannot hide the fields that follow.
    return LogFormat.withFields(line, event);
  }
}
