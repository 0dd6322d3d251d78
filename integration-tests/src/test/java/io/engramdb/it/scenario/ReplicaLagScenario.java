package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas that lag neither delay the primary nor serve before they have caught up. */
@Tag("long")
class ReplicaLagScenario {
  private static final Duration BUSY = Duration.ofSeconds(20);

  /** Batches of 2 MB at this interval make 20 MB/s. */
  private static final Duration INTERVAL = Duration.ofMillis(100);

  private static final int BATCH = 100;
  private static final String VALUE = "v".repeat(20_000);

  /** The steps share one cluster. */
  @Test
  void laggingReplicas() throws Exception {
    try (Cluster cluster =
        Cluster.start(ClusterOptions.plain().withoutClusterMode().with("--heap", "256m"))) {
      int primary = cluster.awaitWritable();
      cluster.awaitHealthy();
      try (RespClient writer = cluster.connect(primary)) {
        busyReplicasDelayNoCommit(cluster, primary, writer);
        restartedReplicaServesOnlyCurrentData(
            cluster, cluster.othersThan(primary).getFirst(), writer);
      }
      cluster.assertAllAlive();
    }
  }

  private static void busyReplicasDelayNoCommit(Cluster cluster, int primary, RespClient writer)
      throws IOException {
    String term = term(writer);
    try (RespClient first = cluster.connect(cluster.othersThan(primary).getFirst());
        RespClient second = cluster.connect(cluster.othersThan(primary).getLast())) {
      for (RespClient reader : new RespClient[] {first, second}) {
        reader.send("EVAL_RO", "while true do end", "0");
        reader.flush();
      }
      int batches = 0;
      long startNs = System.nanoTime();
      long longestNs = 0;
      while (System.nanoTime() - startNs < BUSY.toNanos()) {
        long batchNs = System.nanoTime();
        writeBatch(writer);
        longestNs = Math.max(longestNs, System.nanoTime() - batchNs);
        Await.passes(INTERVAL.multipliedBy(++batches).minusNanos(System.nanoTime() - startNs));
      }
      System.out.printf(
          Locale.ROOT,
          "%d MB in %d ms, longest batch %d ms%n",
          2 * batches,
          (System.nanoTime() - startNs) / 1_000_000,
          longestNs / 1_000_000);
      assertTrue(batches > 32, "the writes exceed what a replica may hold in its heap");
      writer.call("SET", "version", "old").orFail();
      for (int replica : cluster.othersThan(primary)) {
        try (RespClient admin = cluster.connect(replica)) {
          assertEquals(
              "OK", admin.call("SCRIPT", "KILL").text(), "the replica was busy throughout");
        }
      }
      for (RespClient reader : new RespClient[] {first, second}) {
        assertTrue(reader.receive().isError());
        Await.until(
            "the replica catches up",
            Cluster.HEAL_LIMIT,
            () -> reader.call("EXISTS", "version").number() == 1);
      }
    }
    assertEquals(term, term(writer), "there was an election");
  }

  private static void restartedReplicaServesOnlyCurrentData(
      Cluster cluster, int replica, RespClient writer) throws IOException {
    cluster.process(replica).kill();
    for (int i = 0; i < 75; i++) {
      writeBatch(writer);
    }
    writer.call("SET", "version", "new").orFail();

    CompletableFuture<Void> starting = CompletableFuture.runAsync(cluster::startMissing);

    assertEquals(
        "new", Await.value("the replica serves", Cluster.UP_LIMIT, () -> read(cluster, replica)));
    starting.join();
  }

  private static Optional<String> read(Cluster cluster, int port) {
    try (RespClient client = cluster.connect(port)) {
      Reply reply = client.call("GET", "version");
      return reply.isError() ? Optional.empty() : Optional.of(String.valueOf(reply.text()));
    } catch (IOException notListening) {
      return Optional.empty();
    }
  }

  private static void writeBatch(RespClient writer) throws IOException {
    for (int i = 0; i < BATCH; i++) {
      writer.send("SET", "key" + i, VALUE);
    }
    writer.flush();
    for (int i = 0; i < BATCH; i++) {
      writer.receive().orFail();
    }
  }

  private static String term(RespClient client) throws IOException {
    return client
        .call("INFO", "raft")
        .text()
        .lines()
        .filter(line -> line.startsWith("raft_term:"))
        .findFirst()
        .orElseThrow();
  }
}
