package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.base.LogRedaction;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

@NullMarked
class LogFormatTest {
  private static final String NAME = "a\" b=\\\n";

  private static LoggingEvent event() {
    Logger logger = (Logger) LoggerFactory.getLogger("test");
    Throwable cause = new IllegalStateException("value \"private\"");
    LoggingEvent event =
        new LoggingEvent("", logger, Level.WARN, "key \"{}\"", cause, new Object[] {"private"});
    event.setMDCPropertyMap(Map.of(LogOutput.MEMBER_KEY, "a1"));
    event.addKeyValuePair(new KeyValuePair("user", NAME));
    return event;
  }

  @Test
  void aRedactedMessageWithAStackTraceIsOneLineOfJson() throws Exception {
    String line = new String(LogFormat.toJson(event(), LogRedaction::apply), UTF_8);
    assertEquals(line.length() - 1, line.indexOf('\n'));
    assertFalse(line.contains("private"), line);
    JsonNode json = new ObjectMapper().readTree(line);
    assertEquals("key <hidden>", json.path("message").asText());
    assertEquals("a1", json.path("member").asText());
    assertEquals(NAME, json.path("user").asText());
    assertTrue(json.path("exception").asText().contains("LogFormatTest.event"), line);
  }

  @Test
  void aFieldIsOneWordOfText() {
    assertEquals(
        "login user=a\"\\x20b=\\x5c\\x0a\n",
        new String(LogFormat.withFields("login\n".getBytes(UTF_8), event()), UTF_8));
  }
}
