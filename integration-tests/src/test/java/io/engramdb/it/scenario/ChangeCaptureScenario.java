package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.changes.CopyServer;
import io.engramdb.it.changes.Mirror;
import io.engramdb.it.changes.MixedWrites;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.ManagedCluster.Member;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SlotClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four cursors keep copies of a cluster that scales out and in and loses primaries under writes of
 * every type. The soak test adds partitions and reclaimed moves.
 */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ChangeCaptureScenario {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(8);
  private static final int WRITES_PER_PHASE = 400;

  private final MixedWrites writes = MixedWrites.inSlots(8, true);
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicInteger nextNode = new AtomicInteger();

  @TempDir Path temp;
  private ManagedCluster cluster;
  private CopyServer redis;
  private CopyServer engram;

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(temp.resolve("cluster"));
    redis = CopyServer.redis(temp.resolve("redis"));
    engram = CopyServer.engram(temp.resolve("engram"));
    cluster.up(
        "--replicas 1 --heap 256m --set snapshot-log-size=1mb --snapshot-store file:"
            + temp.resolve("store"));
  }

  @AfterEach
  void stop() {
    cluster.close();
    redis.close();
    engram.close();
  }

  @Test
  void everyKindOfCursorGivesTheClustersData() throws IOException {
    Random random = new Random(1);
    try (Mirror live = mirror(0);
        Mirror late = mirror(1);
        Mirror copied = mirror(2);
        Mirror rewound = mirror(3);
        SlotClient client = client()) {
      live.start("NOW");
      late.start("NOW");
      long beginMs = System.currentTimeMillis();
      try (Worker writer = Worker.start("writer", 1, _ -> write(client, random));
          Worker reader = Worker.start("reader", 1, _ -> live.step())) {
        killPrimary(1, writer);
        cluster.run("scale --shards 2");
        copied.start("SNAPSHOT");
        try (Worker second = Worker.start("second reader", 1, _ -> copied.step())) {
          killPrimary(2, writer);
          cluster.run("scale --shards 1");
          awaitWrites(writer);
          writer.stop();
          second.stop();
        }
        reader.stop();
      }
      compactLogs();
      rewound.start("AT", "" + beginMs);
      Function<String[], Reply> owner = command -> execute(client, command);
      for (Mirror mirror : List.of(live, late, copied, rewound)) {
        mirror.awaitEqual(owner);
      }
      // The first comparison's PFCOUNTs have written their cached results.
      live.awaitEqual(owner);
      assertEquals(Set.of("client", "expiry"), live.causes().keySet());
      assertTrue(copied.causes().containsKey("snapshot"));
      assertEquals(late.causes().get("client"), rewound.causes().get("client"));
      assertEquals(live.causes().get("client"), late.causes().get("client"));
      System.out.println(acknowledged + " writes gave the events " + live.causes());
    }
  }

  private Mirror mirror(int database) throws IOException {
    return new Mirror(writes, this::anyNode, redis, engram, database);
  }

  private SlotClient client() throws IOException {
    return new SlotClient(cluster.endpoint(), dataPorts(), ANSWER_LIMIT);
  }

  private List<Integer> dataPorts() throws IOException {
    return cluster.members().stream().map(Member::port).filter(port -> port != 0).toList();
  }

  private RespClient anyNode() throws IOException {
    List<Integer> ports = dataPorts();
    int port = ports.get(nextNode.incrementAndGet() % ports.size());
    return RespClient.connect(cluster.endpoint().withPort(port), Duration.ofSeconds(40));
  }

  private void write(SlotClient client, Random random) {
    if (client.call(writes.next(random)) != null) {
      acknowledged.incrementAndGet();
    }
    Await.pause();
  }

  private static Reply execute(SlotClient client, String... command) {
    return Await.value(
        command[0], Cluster.HEAL_LIMIT, () -> Optional.ofNullable(client.call(command)));
  }

  private void awaitWrites(Worker writer) {
    long goal = acknowledged.get() + WRITES_PER_PHASE;
    Await.until("writes", Cluster.HEAL_LIMIT, () -> acknowledged.get() >= goal);
    writer.checkHealthy();
  }

  private void killPrimary(int shard, Worker writer) {
    awaitWrites(writer);
    cluster.kill(Await.value("a primary", Cluster.HEAL_LIMIT, () -> cluster.primary(shard)));
    awaitWrites(writer);
    cluster.run("up");
  }

  /** Writes until no member has the first records, so that only the archive can serve them. */
  private void compactLogs() throws IOException {
    String filler = "x".repeat(1 << 20);
    try (SlotClient client = client()) {
      Await.until(
          "every log is compacted",
          Duration.ofMinutes(2),
          () -> {
            execute(client, "SET", "filler", filler);
            Await.passes(Duration.ofMillis(200));
            return cluster.members().stream()
                .filter(member -> member.port() != 0)
                .map(cluster::info)
                .allMatch(info -> info.matches("(?s).*raft_first_index:\\d{3,}.*"));
          });
    }
  }
}
