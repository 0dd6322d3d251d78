package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A demotion disconnects blocked clients without a reply, and drops what they have pipelined. */
@NullMarked
class BlockedAtDemotionTest {
  private final SimWorld world = SimWorld.plain(7);
  private final SimNode primary = world.node("n1");

  @BeforeEach
  void start() {
    world.log().forceElection("n1");
    assertTrue(world.runUntil(() -> primary.shard().state() == ShardState.LEADING, 5000));
    new TestClient(world, primary).call("XGROUP", "CREATE", "stream", "group", "$", "MKSTREAM");
  }

  @ParameterizedTest
  @ValueSource(strings = {"transfer", "election", "isolation"})
  void everyBlockingCommandEndsSilently(String cause) {
    List<TestClient> workers =
        Stream.of(
                "BLPOP list 0",
                "BRPOP list 0",
                "BLMOVE list other LEFT LEFT 0",
                "BRPOPLPUSH list other 0",
                "BLMPOP 0 1 list LEFT",
                "BZPOPMIN zset 0",
                "BZPOPMAX zset 0",
                "BZMPOP 0 1 zset MIN",
                "XREAD BLOCK 0 STREAMS stream $",
                "XREADGROUP GROUP group me BLOCK 0 STREAMS stream >")
            .map(this::send)
            .toList();
    workers.forEach(worker -> worker.send("SET", "pipelined", "1"));
    world.runFor(100);
    assertEquals(workers.size(), primary.shard().blocked().size());

    switch (cause) {
      case "transfer" -> assertTrue(primary.durable().handOver("n2", 1000, _ -> {}));
      case "election" -> world.log().forceElection("n2");
      default -> world.log().isolate("n1");
    }
    world.runFor(5000);
    for (TestClient worker : workers) {
      assertEquals(List.of(), worker.replies());
      assertTrue(worker.isDisconnected());
    }
    world.healAll();
    world.runFor(3000);
    world.judgeEnd();
    assertEquals(List.of(), world.violations());
    assertEquals(1, primary.shard().keyspaces().keyCount());
  }

  @Test
  void sentinelClientsThatBlockDuringOrJustAfterATransferGetNoErrorEither() {
    primary.sessions().expectSentinelClients(() -> true);
    assertTrue(primary.durable().handOver("n2", 1000, _ -> {}));
    TestClient held = send("BRPOP list 1");
    world.runFor(500);
    TestClient misdirectedWorker = send("BRPOP list 1");
    TestClient misdirectedWriter = send("SET key 1");
    world.runFor(3000);
    TestClient late = send("BRPOP list 1");
    world.runFor(100);

    assertTrue(held.replies().isEmpty() && held.isDisconnected());
    assertTrue(misdirectedWorker.replies().isEmpty() && misdirectedWorker.isDisconnected());
    assertTrue(isRefused(misdirectedWriter) && misdirectedWriter.isDisconnected());
    assertTrue(isRefused(late) && !late.isDisconnected());
  }

  @Test
  void otherClientsThatBlockDuringATransferAreRedirected() {
    assertTrue(primary.durable().handOver("n2", 1000, _ -> {}));
    TestClient held = send("BRPOP list 1");
    world.runFor(500);
    assertTrue(isRefused(held));
  }

  private static boolean isRefused(TestClient client) {
    return client.replies().toString().startsWith("[-READONLY");
  }

  private TestClient send(String command) {
    TestClient client = new TestClient(world, primary);
    client.send(command.split(" ", -1));
    return client;
  }
}
