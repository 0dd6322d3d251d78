package io.engramdb.node.server;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.net.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** Sends this JVM's log to a file in JSON until it is closed, and finds audit events there. */
@NullMarked
record AuditFile(Path path) implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  static AuditFile open(Path path) throws Exception {
    List<String> words = List.of("--logfile", path.toString(), "--log-format", "json");
    LogOutput.follow(ServerArguments.load(words, Map.of()));
    return new AuditFile(path);
  }

  String text() throws IOException {
    return Files.readString(path);
  }

  /** Parses all complete lines, and returns the trail's events that have this description. */
  List<JsonNode> events(String description) throws IOException {
    String text = text();
    List<JsonNode> found = new ArrayList<>();
    for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
      JsonNode event = JSON.readTree(line);
      List<String> words =
          Stream.of("message", "user", "action", "subject", "context", "outcome", "reason")
              .filter(event::has)
              .map(field -> event.path(field).asText())
              .toList();
      if (String.join(" ", words).equals(description)) {
        found.add(event);
      }
    }
    return found;
  }

  JsonNode await(String description) throws Exception {
    Eventually.holds(description, () -> !events(description).isEmpty());
    return events(description).getFirst();
  }

  @Override
  public void close() {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.getLogger(Logger.ROOT_LOGGER_NAME).detachAndStopAllAppenders();
    context.getLogger(LogLevel.PROGRAM).setLevel(null);
    LogFormat.use("legacy");
    new LogOutput().configure(context);
  }
}
