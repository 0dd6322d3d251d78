package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code engram changes} as a process, against a cluster with TLS and a login. */
@Tag("long")
@NullMarked
@SharedFixture
class ChangesCommandScenario {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PASSWORD = "a-long-enough-secret";

  @TempDir static Path temp;
  private static Cluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        Cluster.start(
            ClusterOptions.plain()
                .withoutClusterMode()
                .withReplicas(1)
                .withTls()
                .withUser("feed", PASSWORD));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void write(String... command) throws IOException {
    try (RespClient client = cluster.connectPrimary()) {
      Reply reply = client.call(command);
      assertFalse(reply.isError(), reply::toString);
    }
  }

  private static List<JsonNode> events(String lines) throws IOException {
    List<JsonNode> events = new ArrayList<>();
    for (String line : lines.lines().toList()) {
      events.add(JSON.readTree(line));
    }
    return events;
  }

  private static String changes(String... options) {
    return cluster.cli("changes", options).orFail().out();
  }

  @Test
  void followsAFailoverAndResumesAfterSigterm() throws Exception {
    Path cursor = temp.resolve("follow.cursor");
    Path out = temp.resolve("follow.out");
    List<String> command = new ArrayList<>(List.of("" + Settings.launcher(), "changes"));
    command.addAll(List.of("--cluster", "127.0.0.1:" + cluster.awaitWritable(), "--tls"));
    command.addAll(List.of("--cacert", "" + cluster.caFile(), "--user", "feed"));
    command.addAll(List.of("--password", PASSWORD, "--match", "f:*", "--cursor-file", "" + cursor));
    Process reader =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(temp.resolve("follow.err").toFile())
            .start();
    try {
      Await.until("it has a cursor", Cluster.CLI_LIMIT, () -> Files.exists(cursor));
      write("SET", "f:1", "x");
      cluster.killPrimary();
      write("SET", "f:2", "x");
      Await.until("it follows", Cluster.CLI_LIMIT, () -> Files.readString(out).contains("f:2"));
      reader.destroy();
      assertEquals(0, reader.waitFor());
    } finally {
      reader.destroyForcibly();
      cluster.startMissing();
    }
    write("SET", "f:3", "x");
    write("SET", "f:4", "x");
    String all =
        Files.readString(out)
            + changes("--cursor-file", "" + cursor, "--count", "1")
            + changes("--cursor-file", "" + cursor, "--until-end");
    assertEquals(
        List.of("f:1", "f:2", "f:3", "f:4"),
        events(all).stream().map(event -> event.at("/keys/0").asText()).toList());
    assertEquals(
        64, cluster.cli("changes", "--cursor-file", "" + cursor, "--match", "g:*").exitCode());
  }

  @Test
  void printsBinaryKeysAndTheirValues() throws IOException {
    String before = Long.toString(System.currentTimeMillis());
    write("HSET", "v:\377", "f", "\376");
    for (String from : List.of("snapshot", before)) {
      List<JsonNode> events =
          events(changes("--from", from, "--match", "v:*", "--values", "--until-end"));
      assertEquals("djr/", events.getLast().at("/keys/0/base64").asText(), events::toString);
      assertEquals("[[\"f\",{\"base64\":\"/g==\"}]]", "" + events.getLast().at("/values/0/value"));
    }
  }

  @Test
  void postponesTimesForACopyAndOmitsLargeValues() throws IOException {
    write("SET", "c:1", "x".repeat(2000), "PXAT", "4000000000000");
    String options =
        "--from snapshot --match c:* --until-end --copy --values --values-max-bytes 999";
    JsonNode event = events(changes(options.split(" "))).getFirst();
    assertEquals("7155760000000", event.at("/command/4").asText());
    assertEquals("true", "" + event.at("/values/0/value_omitted"));

    String cursor = "" + temp.resolve("plain.cursor");
    changes("--cursor-file", cursor, "--until-end");
    assertEquals(64, cluster.cli("changes", "--cursor-file", cursor, "--copy").exitCode());
    assertEquals(64, cluster.cli("changes", "--values-max-bytes", "999").exitCode());
  }

  @Test
  void endsQuietlyWhenItsReaderExits() throws IOException {
    for (int i = 0; i < 4; i++) {
      write("SET", "p:" + i, "x".repeat(200_000));
    }
    String script = "set -o pipefail; \"$0\" changes --dir \"$1\" --from snapshot | head -c 1";
    Command.Result piped =
        Command.run(
            Cluster.CLI_LIMIT,
            "bash",
            "-c",
            script,
            "" + Settings.launcher(),
            "" + cluster.directory());
    assertEquals("", piped.orFail().err());
  }

  @Test
  void damagedAndForeignCursorsHaveTheirOwnExitCodes() throws IOException {
    Path cursor = temp.resolve("bad.cursor");
    for (String content : List.of("", "damaged", "\0\1")) {
      Files.writeString(cursor, content);
      assertEquals(4, cluster.cli("changes", "--cursor-file", "" + cursor).exitCode());
      assertEquals(content, Files.readString(cursor));
    }
    Files.delete(cursor);
    try (Cluster other = Cluster.start(ClusterOptions.plain().withReplicas(0))) {
      other.cli("changes", "--cursor-file", "" + cursor, "--until-end").orFail();
    }
    assertEquals(5, cluster.cli("changes", "--cursor-file", "" + cursor).exitCode());
  }
}
