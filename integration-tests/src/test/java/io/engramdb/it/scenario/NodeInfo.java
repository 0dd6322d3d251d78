package io.engramdb.it.scenario;

import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The fields of one reply to {@code INFO everything}. */
@NullMarked
record NodeInfo(Map<String, String> fields) {

  static NodeInfo of(RespClient client) throws IOException {
    Map<String, String> fields = new HashMap<>();
    client
        .call("INFO", "everything")
        .text()
        .lines()
        .map(line -> line.split(":", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> fields.put(parts[0], parts[1]));
    return new NodeInfo(fields);
  }

  long number(String name) {
    return Long.parseLong(Objects.requireNonNull(fields.get(name), name));
  }
}
