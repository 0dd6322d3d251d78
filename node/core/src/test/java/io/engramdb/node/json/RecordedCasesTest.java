package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.base.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Commands with the replies that RedisJSON 8.8 gave, or valkey-json where Engram follows that. An
 * error is given by its code, or by an empty string if any will do.
 */
@NullMarked
class RecordedCasesTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  @Test
  void repliesMatchInEveryLayout() throws IOException {
    List<String> lines;
    try (InputStream in = getClass().getResourceAsStream("/json/recorded.jsonl")) {
      lines = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8).lines().toList();
    }
    assertTrue(lines.size() > 200);
    for (Layout layout : List.of(Layout.DEFAULT, JsonShard.TINY)) {
      JsonShard shard = new JsonShard(layout);
      for (String line : lines) {
        JsonNode recorded = MAPPER.readTree(line);
        shard.client.protocol = recorded.get("resp").asInt();
        shard.client.libraryName = Bytes.utf8(recorded.path("library").asText());
        shard.call("FLUSHALL");
        for (JsonNode step : recorded.get("steps")) {
          Object reply = shard.call(MAPPER.treeToValue(step.get(0), String[].class));
          assertTrue(matches(step.get(1), reply), () -> step + " gave " + reply + " in " + line);
        }
      }
    }
  }

  private static boolean matches(JsonNode expected, @Nullable Object reply) {
    return switch (reply) {
      case null -> expected.isNull();
      case Long number -> expected.isIntegralNumber() && expected.asLong() == number;
      case Double number -> expected.isDouble() && expected.asDouble() == number;
      case String text -> expected.isTextual() && parsed(expected.asText()).equals(parsed(text));
      case JsonShard.Failure failure ->
          expected.has("error") && failure.code().startsWith(expected.get("error").asText());
      default -> {
        List<?> elements = (List<?>) reply;
        boolean all = expected.isArray() && expected.size() == elements.size();
        for (int i = 0; all && i < elements.size(); i++) {
          all = matches(expected.get(i), elements.get(i));
        }
        yield all;
      }
    };
  }

  /** The modules print numbers differently, so those compare by value. */
  private static String parsed(String text) {
    try {
      return text.matches("(?s).*\\s.*") ? text : MAPPER.readTree(text).toString();
    } catch (JsonProcessingException notJson) {
      return text;
    }
  }
}
