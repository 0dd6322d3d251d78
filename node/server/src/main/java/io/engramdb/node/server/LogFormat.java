package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.engramdb.node.base.LogText;
import io.engramdb.node.config.Configuration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.slf4j.event.KeyValuePair;

/** Implements {@code log-format}, which applies to the whole process. */
@NullMarked
public final class LogFormat {
  private static final String DIRECTIVE = "log-format";

  private static volatile boolean json;

  private LogFormat() {}

  /** Any other name than {@code json} selects text, so Valkey's configuration files load. */
  public static void use(String name) {
    json = name.equalsIgnoreCase("json");
  }

  /** A member that starts with the default leaves the format of a shared process alone. */
  static void follow(Configuration configuration) {
    if (!json) {
      use(configuration.text(DIRECTIVE));
    }
    configuration.listen(_ -> use(configuration.text(DIRECTIVE)), DIRECTIVE);
  }

  static boolean isJson() {
    return json;
  }

  /** Appends the event's fields, if it has any, to its line of text. */
  static byte[] withFields(byte[] line, ILoggingEvent event) {
    if (fields(event).isEmpty()) {
      return line;
    }
    StringBuilder text = new StringBuilder(new String(line, UTF_8).stripTrailing());
    for (KeyValuePair field : fields(event)) {
      byte[] value = String.valueOf(field.value).getBytes(UTF_8);
      text.append(' ').append(field.key).append('=').append(LogText.word(value));
    }
    return text.append('\n').toString().getBytes(UTF_8);
  }

  /** Returns one line in ASCII. Redaction applies to the message and the exception. */
  static byte[] toJson(ILoggingEvent event, UnaryOperator<String> redaction) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (JsonGenerator out = Json.FACTORY.createGenerator(line)) {
      out.writeStartObject();
      out.writeStringField("time", Json.TIME.format(event.getInstant()));
      out.writeStringField("level", event.getLevel().toString());
      String member = event.getMDCPropertyMap().get(LogOutput.MEMBER_KEY);
      if (member != null) {
        out.writeStringField("member", member);
      }
      out.writeStringField("thread", event.getThreadName());
      out.writeStringField("logger", event.getLoggerName());
      out.writeStringField("message", redaction.apply(String.valueOf(event.getFormattedMessage())));
      for (KeyValuePair field : fields(event)) {
        if (field.value instanceof Long number) {
          out.writeNumberField(field.key, number.longValue());
        } else {
          out.writeStringField(field.key, String.valueOf(field.value));
        }
      }
      if (event.getThrowableProxy() != null) {
        String trace = ThrowableProxyUtil.asString(event.getThrowableProxy());
        out.writeStringField("exception", redaction.apply(trace));
      }
      out.writeEndObject();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    line.write('\n');
    return line.toByteArray();
  }

  private static List<KeyValuePair> fields(ILoggingEvent event) {
    return Objects.requireNonNullElse(event.getKeyValuePairs(), List.of());
  }

  /** Loaded only by a process that writes JSON. */
  private static final class Json {
    static final JsonFactory FACTORY =
        JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();
    static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
  }
}
