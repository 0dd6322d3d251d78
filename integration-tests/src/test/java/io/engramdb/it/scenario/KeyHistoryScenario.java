package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.SlotClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code engram history} and {@code engram get} while the key's slot moves out and back. */
@Tag("long")
@NullMarked
class KeyHistoryScenario {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String BINARY = "\377\0key";

  /** A scale-out from one shard to two moves the slot of one of these. */
  private static final List<String> KEYS = List.of("a", "b");

  @TempDir Path temp;

  @Test
  void theHistoryAndPastValuesFollowTheKey() throws IOException {
    String store = "file:" + temp.resolve("store");
    try (Cluster cluster = Cluster.start(ClusterOptions.plain().withReplicas(0).withStore(store))) {
      List<String> times = new ArrayList<>();
      write(cluster, "SET", BINARY, "\376\n");
      times.add(push(cluster, "1"));
      cluster.cli("scale", "--shards", "2").orFail();
      times.add(push(cluster, "2"));
      engram("snapshot", "create", "--dir", "" + cluster.directory(), store).orFail();
      times.add(push(cluster, "3"));
      cluster.cli("scale", "--shards", "1").orFail();
      times.add(push(cluster, "4"));
      write(cluster, "DEL", BINARY);

      for (String key : KEYS) {
        assertEquals("1234", pushes(cluster.cli("history", key, "--json")));
        assertEquals("34", pushes(cluster.cli("history", key, "--json", "--from", times.get(1))));
        for (int i = 0; i < times.size(); i++) {
          Command.Result past = engram("get", key, "--at", times.get(i), "--store", store).orFail();
          assertEquals("1234".substring(0, i + 1), past.out().replaceAll("[\"\n]", ""));
        }
      }
      restoreBinaryKey(cluster, times.get(2));
      assertEquals(2, cluster.cli("get", "never", "--at", "newest").exitCode());
      Command.Result future = cluster.cli("get", "a", "--at", "2100-01-01T00:00Z");
      assertTrue(future.exitCode() == 1 && future.err().contains("not cover"), future::toString);
      assertOneShardIsNotEnough(store + "/shard-2");
    }
  }

  private static void assertOneShardIsNotEnough(String folder) {
    for (String key : KEYS) {
      Command.Result partial = engram("history", key, "--store", folder);
      assertTrue(partial.exitCode() == 1 && partial.err().contains("missing"), partial::toString);
    }
  }

  private static void restoreBinaryKey(Cluster cluster, String time) throws IOException {
    String script =
        "\"$0\" get --dir \"$1\" --escaped '\\xff\\x00key' --at $2 --restore | redis-cli -c -p $3";
    String port = "" + cluster.firstPort();
    Command.run(
            Cluster.CLI_LIMIT,
            "bash",
            "-c",
            script,
            "" + Settings.launcher(),
            "" + cluster.directory(),
            time,
            port)
        .orFail();
    assertEquals("\376\n", write(cluster, "GET", BINARY).text());
  }

  private static String pushes(Command.Result history) throws IOException {
    StringBuilder elements = new StringBuilder();
    for (String line : history.orFail().out().lines().toList()) {
      elements.append(JSON.readTree(line).at("/command/2").asText("?"));
    }
    return elements.toString();
  }

  /** Returns a time after the pushes and before any later write. */
  private static String push(Cluster cluster, String element) {
    KEYS.forEach(key -> write(cluster, "RPUSH", key, element));
    Await.pause();
    String time = Instant.now().toString();
    Await.pause();
    return time;
  }

  private static Reply write(Cluster cluster, String... command) {
    try (SlotClient client = new SlotClient(cluster, Cluster.CLI_LIMIT)) {
      return Await.value(
          command[0], Cluster.HEAL_LIMIT, () -> Optional.ofNullable(client.call(command)));
    }
  }

  private static Command.Result engram(String... arguments) {
    List<String> command = new ArrayList<>(List.of(Settings.launcher().toString()));
    command.addAll(List.of(arguments));
    return Command.run(Cluster.CLI_LIMIT, null, Map.of(), command);
  }
}
