package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tools on a cluster with several databases, which grows from one shard to two. */
@Tag("long")
@NullMarked
class DatabasesScenario {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<String> DATABASES = List.of("0", "1", "2", "3");

  /** Its name has a slot of the first shard, and database 1 moves to the second. */
  private static final String KEY = "b";

  @TempDir Path temp;

  @Test
  void databasesFollowAScaleOutAndARestore() throws IOException {
    String store = "file:" + temp.resolve("store");
    int port = FreePorts.consecutive(Cluster.ZONES);
    ClusterOptions options =
        ClusterOptions.plain()
            .withReplicas(0)
            .with("--shards-per-node", "3", "--endpoint-port", "" + port);
    String twoPushes;
    try (Cluster cluster = Cluster.start(options.withStore(store))) {
      String onePush = push(cluster, port, "x");
      cluster.cli("scale", "--shards", "2").orFail();
      twoPushes = push(cluster, port, "y");
      push(cluster, port, "z");
      assertLists(cluster, port, "xyz");

      Command.Result history = cluster.cli("history", KEY, "--db", "1", "--json");
      assertEquals(List.of("x1", "y1", "z1"), fields(history, "/command/2"));
      Command.Result past = cluster.cli("get", KEY, "--db", "1", "--at", twoPushes).orFail();
      assertEquals("x1y1", past.out().replaceAll("[\"\n]", ""));
      Command.Result events =
          cluster.cli("changes", "--from", onePush, "--match", KEY, "--values", "--until-end");
      assertEquals(
          List.of("x0", "x0", "x1", "x1", "x2", "x2", "x3", "x3"),
          fields(events, "/values/0/value/0").stream().sorted().toList());
    }
    try (Cluster restored =
        Cluster.start(options.withShards(3).with("--restore", store, "--to-time", twoPushes))) {
      assertLists(restored, port, "xy");
    }
  }

  /** Pushes the letter and the database's number. Returns a time before any later write. */
  private static String push(Cluster cluster, int port, String letter) throws IOException {
    try (RespClient client = cluster.connect(port)) {
      for (String database : DATABASES) {
        client.call("SELECT", database).orFail();
        assertTrue(client.call("RPUSH", KEY, letter + database).number() > 0);
      }
    }
    Await.pause();
    String time = Instant.now().toString();
    Await.pause();
    return time;
  }

  private static void assertLists(Cluster cluster, int port, String letters) throws IOException {
    try (RespClient client = cluster.connect(port)) {
      for (String database : DATABASES) {
        client.call("SELECT", database).orFail();
        assertEquals(
            letters.chars().mapToObj(letter -> (char) letter + database).toList(),
            client.call("LRANGE", KEY, "0", "-1").items().stream().map(Reply::text).toList());
      }
    }
  }

  private static List<String> fields(Command.Result result, String pointer) throws IOException {
    List<String> found = new ArrayList<>();
    for (String line : result.orFail().out().lines().toList()) {
      JsonNode field = JSON.readTree(line).at(pointer);
      found.add(field.asText(line));
    }
    return found;
  }
}
