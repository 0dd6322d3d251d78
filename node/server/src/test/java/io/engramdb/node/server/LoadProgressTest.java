package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that loads a snapshot and replays its log answers INFO and health checks meanwhile. */
@Timeout(120)
@Tag("long")
class LoadProgressTest {
  private static final int KEYS = 200_000;

  @TempDir Path directory;

  @Test
  void bothPhasesReportTheirProgress() throws Exception {
    try (LoneNode node = new LoneNode(directory, "--metrics-port", "METRICS_PORT");
        HttpClient http = HttpClient.newHttpClient()) {
      fill(node, "saved");
      assertEquals("+OK|", node.client.ask("SAVE"));
      long fileBytes = node.number("persistence", "snapshot_size_bytes");
      fill(node, "logged");
      assertEquals("200 leading\n", get(http, node, "ready"));

      ShardRuntime old = node.runtime().shard();
      FutureTask<Object> restart =
          new FutureTask<>(
              () -> {
                node.runtime().restartShard();
                return node;
              });
      Thread.ofPlatform().start(restart);
      List<Map<String, String>> reports = new ArrayList<>();
      List<String> pages = new ArrayList<>();
      try (RespSocket client = awaitNewShard(node, old)) {
        Map<String, String> info = persistence(client);
        while (info.get("loading").equals("1")) {
          reports.add(info);
          assertEquals("200 alive\n", get(http, node, "live"));
          pages.add(get(http, node, "ready"));
          info = persistence(client);
        }
        assertFalse(info.containsKey("loading_phase"));
        assertEquals(":" + 2 * KEYS + "|", client.ask("DBSIZE"));
      } finally {
        restart.get();
      }

      assertEquals("" + fileBytes, midway(reports, "snapshot").get("loading_total_bytes"));
      assertTrue(Long.parseLong(midway(reports, "log").get("loading_eta_seconds")) >= 0);
      assertTrue(
          pages.stream().anyMatch(page -> page.matches("503 \\S+\n\\w+ [\\d.]+%, \\d+ s left\n")),
          pages::toString);
    }
  }

  private static void fill(LoneNode node, String prefix) throws IOException {
    for (int first = 0; first < KEYS; first += 1000) {
      String script =
          String.format(
              Locale.ROOT,
              "for i=%d,%d do redis.call('hset','%s'..i,'a',i,'b',i) end return 1",
              first,
              first + 999,
              prefix);
      assertEquals(":1|", node.client.ask("EVAL \"" + script + "\" 0"));
    }
  }

  private static RespSocket awaitNewShard(LoneNode node, ShardRuntime old) throws Exception {
    while (true) {
      ShardRuntime current = node.runtime().shard();
      try {
        if (current != null && current != old) {
          return new RespSocket(node.port);
        }
      } catch (IOException notListening) {
        // The port opens next.
      }
      Thread.sleep(1);
    }
  }

  /** A report from the middle of that phase. */
  private static Map<String, String> midway(List<Map<String, String>> reports, String phase) {
    return reports.stream()
        .filter(info -> phase.equals(info.get("loading_phase")))
        .filter(info -> Math.abs(Double.parseDouble(info.get("loading_loaded_perc")) - 50) < 50)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no progress in the phase " + phase));
  }

  private static Map<String, String> persistence(RespSocket client) throws IOException {
    Map<String, String> fields = new HashMap<>();
    client
        .ask("INFO persistence")
        .lines()
        .map(line -> line.split(":", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> fields.put(parts[0], parts[1].replace("|", "")));
    return fields;
  }

  private static String get(HttpClient http, LoneNode node, String check) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + node.metricsPort + "/health/" + check);
    HttpResponse<String> response =
        http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }
}
