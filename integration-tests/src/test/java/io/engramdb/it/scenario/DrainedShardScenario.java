package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SlotClient;
import io.engramdb.it.harness.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without an archive, {@code engram scale} keeps a drained shard while its changes are read. */
@Tag("long")
class DrainedShardScenario {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String KEY_OF_SECOND_SHARD = "a";

  @Test
  void aScaleInWaitsForAReaderThatIsBehind(@TempDir Path directory) throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory.resolve("cluster"))) {
      cluster.up("--single-node --shards 2 --heap 256m");
      try (RespClient reader = RespClient.connect(cluster.endpoint());
          SlotClient writer = new SlotClient(cluster.endpoint(), List.of(cluster.port()), LIMIT)) {
        String start = ask(reader, "CHANGES", "START", "NOW").text();
        for (int number = 1; number <= 2; number++) {
          assertEquals(number, writer.call("INCR", KEY_OF_SECOND_SHARD).number());
        }
        Process scale = cluster.spawn("scale --shards 1");
        try (Worker stuck = Worker.start("reader", 1, _ -> readFirstEvent(reader, start))) {
          assertTrue(scale.inputReader().lines().anyMatch(line -> line.contains("still reading")));
          stuck.stop();
        }
        assertEquals(2, ask(reader, "CHANGES", "READ", start).items().get(1).items().size());
        assertEquals(0, scale.waitFor());
        assertEquals(1, cluster.servers().size());
      }
    }
  }

  private static void readFirstEvent(RespClient reader, String cursor) {
    ask(reader, "CHANGES", "READ", cursor, "COUNT", "1");
    Await.passes(Duration.ofMillis(200));
  }

  private static Reply ask(RespClient client, String... command) {
    return Await.value(
        String.join(" ", command),
        LIMIT,
        () -> Optional.of(client.call(command)).filter(reply -> !reply.isError()));
  }
}
