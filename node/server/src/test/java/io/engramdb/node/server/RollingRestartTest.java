package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Planned stops and failovers under load. The tag {b} is on the first shard, {a} on the second. */
@NullMarked
@Tag("long")
class RollingRestartTest {
  private static final List<Integer> SHARD = List.of(0, 1, 2);
  private static final int OTHER = 3;
  private static final List<String> WRITES =
      List.of(
          "INCR #",
          "MULTI; LPUSH #l x; INCR #; EXEC",
          "EVAL \"return redis.call('incr', KEYS[1])\" 1 #");
  private static final List<String> ACROSS_SHARDS =
      List.of("MULTI; INCR {a}#; INCR #; EXEC", "MULTI; LPUSH #l x; INCR {a}#; INCR #; EXEC");

  @TempDir Path root;
  private int keys;

  private static void start(TestCluster cluster, int node) throws Exception {
    cluster.start(
        node,
        node == OTHER ? List.of(OTHER) : SHARD,
        "cluster-enabled yes",
        node == OTHER ? "cluster-slots 8192-16383" : "cluster-slots 0-8191",
        "io-threads " + (1 + node % 2));
  }

  private static List<TestNode> startAll(TestCluster cluster) throws Exception {
    for (int node = 0; node <= OTHER; node++) {
      start(cluster, node);
    }
    cluster.awaitLatestVersion();
    return cluster.nodes().subList(0, OTHER);
  }

  private List<CountingClient> count(Callable<RespSocket> connect, List<String> kinds)
      throws Exception {
    List<CountingClient> clients = new ArrayList<>();
    for (String kind : kinds) {
      clients.add(new CountingClient(connect.call(), "{b}" + keys++, kind));
    }
    return clients;
  }

  @Test
  void nothingRunsUnansweredWhenAReplicaOrThePrimaryStops() throws Exception {
    try (TestCluster cluster = new TestCluster(root, OTHER + 1)) {
      List<TestNode> shard = startAll(cluster);
      List<CountingClient> surviving = count(() -> cluster.endpoint(OTHER), WRITES);
      surviving.addAll(count(() -> cluster.endpoint(OTHER), ACROSS_SHARDS));
      for (boolean primary : List.of(false, true, true)) {
        TestNode replica = TestCluster.awaitReplicas(shard).getFirst();
        int node = shard.indexOf(primary ? TestCluster.awaitPrimary(shard) : replica);
        stopUnderLoad(cluster, node, primary);
        for (CountingClient client : surviving) {
          client.checkProgress();
        }
        start(cluster, node);
        String early = cluster.node(node).ask("INCR b");
        assertTrue(early.startsWith("-MOVED"), early);
      }
    }
  }

  private void stopUnderLoad(TestCluster cluster, int node, boolean primary) throws Exception {
    List<CountingClient> ending = count(() -> cluster.endpoint(node), WRITES);
    ending.addAll(count(() -> cluster.endpoint(node), ACROSS_SHARDS));
    if (primary) {
      ending.addAll(count(() -> cluster.direct(node), WRITES));
    }
    RespSocket reader = cluster.endpoint(OTHER);
    List<FutureTask<Integer>> workers = new ArrayList<>();
    for (String lists : List.of("{b}jobs", "{a}none {b}jobs", "{b}none", "{b}none {a}none")) {
      RespSocket worker = cluster.endpoint(node);
      check(worker, "PING", "+PONG|");
      workers.add(inBackground(() -> popUntilClosed(worker, lists)));
    }

    CompletableFuture<?> stop = CompletableFuture.runAsync(cluster.node(node)::stopAsPlanned);
    int jobs = 0;
    for (; !stop.isDone(); jobs++) {
      assertTrue(reader.ask("RPUSH {b}jobs x").startsWith(":"));
    }
    stop.join();

    for (FutureTask<Integer> worker : workers) {
      jobs -= worker.get();
    }
    check(reader, "LLEN {b}jobs; LTRIM {b}jobs 1 0", ":" + jobs + "|+OK|");
    for (CountingClient client : ending) {
      client.checkNothingRanUnanswered(reader);
    }
  }

  private static FutureTask<Integer> inBackground(Callable<Integer> work) {
    FutureTask<Integer> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static int popUntilClosed(RespSocket worker, String lists) throws Exception {
    try (worker) {
      for (int popped = 0; ; popped++) {
        worker.send("BLPOP " + lists + " 0\r\n");
        if (worker.isAtEnd()) {
          return popped;
        }
        assertEquals("*2|$7|{b}jobs|$1|x|", worker.reply());
      }
    }
  }

  @Test
  void noNodeAnswersClusterDownInAPlannedFailover() throws Exception {
    try (TestCluster cluster = new TestCluster(root, OTHER + 1)) {
      List<TestNode> shard = startAll(cluster);
      AtomicBoolean over = new AtomicBoolean();
      List<FutureTask<Integer>> clients = new ArrayList<>();
      for (TestNode node : cluster.nodes()) {
        node.await("CLUSTER INFO", "cluster_state:ok");
        for (String command : List.of("INCR b", "STRLEN b", "SPUBLISH b x")) {
          clients.add(inBackground(() -> askUntil(over, node, command)));
        }
      }
      for (int round = 0; round < 5; round++) {
        TestNode successor = TestCluster.awaitReplicas(shard).get(round % 2);
        TestNode primary = TestCluster.awaitPrimary(shard);
        List<CountingClient> redirected = count(primary::connect, WRITES);
        primary.run("FAILOVER TO 127.0.0.1 " + successor.port);
        Eventually.holds("a new primary", successor::isPrimary);
        for (CountingClient client : redirected) {
          client.checkNothingRanUnanswered(successor.connect());
        }
      }
      over.set(true);
      for (FutureTask<Integer> client : clients) {
        assertTrue(client.get() > 0);
      }
    }
  }

  private static int askUntil(AtomicBoolean over, TestNode node, String command) {
    int asked = 0;
    for (; !over.get(); asked++) {
      String reply = node.ask(command);
      assertTrue(reply.startsWith(":") || reply.startsWith("-MOVED"), command + ": " + reply);
      Eventually.pause();
    }
    return asked;
  }

  @ParameterizedTest
  @CsvSource({"TLSv1.2, 1", "TLSv1.3, 2"})
  void aPrimaryWithoutSuccessorDrainsItsClientsAndLinksOverTls(String protocol, int threads)
      throws Exception {
    TestAuthority authority = new TestAuthority(root.resolve("authority"));
    TxLogConfig.Tls files = authority.issue("node", "/CN=node", 9, "subjectAltName=IP:127.0.0.1");
    Files.writeString(root.resolve("secret"), "s".repeat(32));
    try (TestCluster cluster = new TestCluster(root, 2)) {
      for (int node = 0; node < 2; node++) {
        startWithTls(cluster, node, authority, files, threads);
      }
      List<Callable<RespSocket>> paths = new ArrayList<>();
      for (int port :
          List.of(cluster.endpointPort(1), cluster.endpointPort(0), cluster.node(0).port)) {
        paths.add(() -> new RespSocket(TestAuthority.connect(files, port, protocol)));
      }
      List<CountingClient> surviving = count(paths.get(0), WRITES);
      try (RespSocket worker = paths.get(0).call()) {
        worker.send("BLPOP b 0\r\n");
        List<CountingClient> ending = count(paths.get(1), WRITES);
        ending.addAll(count(paths.get(2), WRITES));

        cluster.node(0).stopAsPlanned();
        startWithTls(cluster, 0, authority, files, threads);

        for (CountingClient client : surviving) {
          client.checkProgress();
        }
        try (RespSocket producer = paths.get(0).call()) {
          check(producer, "RPUSH b x", ":1|");
        }
        assertEquals("*2|$1|b|$1|x|", worker.reply());
        for (CountingClient client : ending) {
          client.checkNothingRanUnanswered(worker);
        }
      }
    }
  }

  private void startWithTls(
      TestCluster cluster, int node, TestAuthority authority, TxLogConfig.Tls files, int threads)
      throws Exception {
    cluster.start(
        node,
        List.of(node),
        "cluster-enabled yes",
        node == 0 ? "cluster-slots 0-8191" : "cluster-slots 8192-16383",
        "io-threads " + threads,
        "port 0",
        "tls-port " + cluster.node(node).port,
        "tls-cluster yes",
        "tls-cert-file " + files.certificate(),
        "tls-key-file " + files.key(),
        "tls-ca-cert-file " + authority.certificate(),
        "cluster-secret-file " + root.resolve("secret"));
  }
}
