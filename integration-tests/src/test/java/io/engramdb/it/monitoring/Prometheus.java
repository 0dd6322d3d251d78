package io.engramdb.it.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A Prometheus server on loopback. */
@NullMarked
final class Prometheus implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final int port = FreePorts.consecutive(1);
  private final Path log;
  private final Process process;

  Prometheus(Path configuration) throws IOException {
    log = configuration.resolveSibling("prometheus.log");
    process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + configuration.resolveSibling("tsdb"),
                "--web.listen-address=127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  /** Returns the values of an instant query, without NaN. */
  List<Double> values(String query) throws IOException {
    return query(query).findValues("value").stream()
        .map(sample -> sample.get(1).asDouble(Double.NaN))
        .filter(Double::isFinite)
        .toList();
  }

  Set<String> labels(String query, String label) throws IOException {
    return Set.copyOf(query(query).findValuesAsText(label));
  }

  /** Returns the results of the rules' latest evaluation: "ok", "err" or "unknown". */
  Set<String> ruleHealth() throws IOException {
    return Set.copyOf(get("rules").findValuesAsText("health"));
  }

  private JsonNode query(String query) throws IOException {
    return get("query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
  }

  private JsonNode get(String path) throws IOException {
    if (!process.isAlive()) {
      throw new AssertionError("Prometheus has ended: " + Files.readString(log));
    }
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/api/v1/" + path).toURL().openStream()) {
      return JSON.readTree(in);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
