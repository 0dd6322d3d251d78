package io.engramdb.node.server;

import static io.engramdb.node.server.ChangeReader.run;
import static io.engramdb.node.server.ChangeReader.send;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.replication.RespClient;
import io.engramdb.node.server.ChangeReader.Event;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Batches that are large for a node of 256 MB. The tag {k} is on node 0. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
@Tag("long")
class ChangesMemoryTest {
  private TestCluster cluster;
  private RespClient client;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 2, 256 << 20);
    cluster.startShards("0-8000", "8001-16383");
    cluster.await(0, "CONFIG SET changes-retention 1h", "+OK");
    client = ChangeReader.connect(cluster.node(0).port);
  }

  @BeforeEach
  void empty() throws IOException {
    run(client, "FLUSHALL");
  }

  @AfterAll
  void stop() throws IOException {
    client.close();
    cluster.close();
  }

  @Test
  void aFullNodeReturnsTheLargestValue() throws Exception {
    try (ChangeReader reader = reader(0).start("NOW MATCH {k}big*")) {
      String value = noise(1, 40_000_000);
      send(client, List.of("SET", "{k}big", value));
      List<String> several = List.of("RPUSH", "{k}big2", noise(2, 70_000), "x", noise(3, 5 << 20));
      send(client, several);
      for (int i = 0; i < 14; i++) {
        String fill = "for i = 1, 500 do redis.call('set', KEYS[1] .. i, ARGV[1]) end";
        send(client, List.of("EVAL", fill, "1", "{k}" + i + ":", "v".repeat(10_000)));
      }
      List<List<String>> commands = reader.drain("").stream().map(Event::command).toList();
      // assertEquals would print the values.
      assertTrue(commands.equals(List.of(List.of("SET", "{k}big", value), several)));
    }
  }

  @Test
  void aBatchWhoseEventsExceedMemoryContinuesInTheNextReply() throws Exception {
    try (ChangeReader reader = reader(0).start("NOW")) {
      String start = reader.cursor;
      String script = "for i = 1, 500000 do redis.call('set', KEYS[1], i) end";
      send(client, List.of("EVAL", script, "1", "{k}"));
      for (int node = 0; node < 2; node++) {
        try (ChangeReader each = reader(node)) {
          each.cursor = start;
          checkPieces(each, 500_000);
        }
      }
    }
  }

  private static void checkPieces(ChangeReader reader, int count) throws IOException {
    String batch = null;
    for (int seen = 0; seen < count; ) {
      List<Event> events = reader.read("");
      assertTrue(events.size() < count);
      for (Event event : events) {
        batch = batch == null ? event.batch() : batch;
        assertEquals(batch, event.batch());
        assertEquals("" + ++seen, event.command().getLast());
      }
    }
    assertEquals(List.of(), reader.lines());
  }

  private ChangeReader reader(int node) throws IOException {
    return new ChangeReader(cluster.node(node).port);
  }

  private static String noise(int seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }
}
