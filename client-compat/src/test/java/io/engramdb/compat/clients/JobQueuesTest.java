package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Celery, Sidekiq, RQ and BullMQ on one endpoint URL, while their primary is killed. */
@NullMarked
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class JobQueuesTest {
  private static final int JOBS_BEFORE_GATE = 5;
  private static final int MORE_JOBS = 20;

  /** It is on the second of three shards, and moves to a fourth. */
  private static final int DATABASE = 5;

  private static final List<String> LIBRARIES = List.of("celery", "rq", "bullmq", "sidekiq");

  private final int firstEndpoint = FreePorts.consecutive(Cluster.ZONES);
  private final ClusterOptions options =
      ClusterOptions.plain().with("--endpoint-port", "" + firstEndpoint);
  private final ClusterOptions threeShards = options.withShards(3).with("--shards-per-node", "4");

  @TempDir Path directory;

  @Test
  void allAcknowledgedJobsFinish() throws IOException {
    try (Cluster cluster = Cluster.start(options);
        ClientPrograms programs = new ClientPrograms(directory)) {
      int replica = cluster.othersThan(cluster.awaitWritable()).getFirst();
      startUpToGates(programs, replica - cluster.firstPort(), 0);
      if (cluster.awaitWritable() == replica) {
        // An election under load has moved the primary to the node whose URL must survive.
        cluster.cli("failover").orFail();
      }
      cluster.killPrimary();
      Files.createFile(gate());
      awaitMoreJobs(programs);
    }
  }

  @Test
  void aDatabaseKeepsItsJobsThroughAFailoverAndAScaleOut() throws IOException {
    try (Cluster cluster = Cluster.start(threeShards)) {
      failOverAndScaleOut(cluster, DATABASE);
      try (RespClient added = cluster.connect(cluster.dataPorts(3).get(primaryZone(cluster, 3)))) {
        assertTrue(added.call("INFO", "keyspace").text().contains("db" + DATABASE + ":keys="));
      }
    }
  }

  @Test
  void databaseZeroKeepsItsJobsThroughAFailoverAndAScaleOut() throws IOException {
    try (Cluster cluster = Cluster.start(threeShards)) {
      failOverAndScaleOut(cluster, 0);
    }
  }

  private void failOverAndScaleOut(Cluster cluster, int database) throws IOException {
    try (ClientPrograms programs = new ClientPrograms(directory)) {
      int zone = (primaryZone(cluster, 1) + 1) % Cluster.ZONES;
      startUpToGates(programs, zone, database);
      int primary = primaryZone(cluster, 1);
      assertNotEquals(zone, primary, "the primary has moved to the node whose URL must survive");
      cluster.process(cluster.dataPorts(1).get(primary)).kill();
      Files.createFile(gate());
      awaitMoreJobs(programs);

      cluster.startMissing();
      cluster.cli("scale", "--shards", "4").orFail();
      awaitMoreJobs(programs);
    }
  }

  private Path gate() {
    return directory.resolve("gate");
  }

  private static int primaryZone(Cluster cluster, int shard) {
    List<Integer> ports = cluster.dataPorts(shard);
    return Await.value(
        "a primary",
        Cluster.HEAL_LIMIT,
        () -> ports.stream().filter(cluster::isPrimary).findFirst().map(ports::indexOf));
  }

  /** Starts an idle and a busy program of each library, on the endpoint of one zone. */
  private void startUpToGates(ClientPrograms programs, int zone, int database) throws IOException {
    String url = "redis://127.0.0.1:" + (firstEndpoint + zone) + "/" + database;
    start(
        programs,
        "idle",
        Map.of("REDIS_URL", url, "PRODUCER_GATE", "" + gate(), "WORKER_GATE", "/"));
    start(
        programs,
        "busy",
        Map.of("REDIS_URL", url, "PRODUCER_GATE", "/", "WORKER_GATE", "" + gate()));
    for (String name : programs.names()) {
      programs.await(name, "finished", jobs -> jobs.size() >= JOBS_BEFORE_GATE);
      if (name.startsWith("busy")) {
        programs.await(name, "started", jobs -> jobs.size() > JOBS_BEFORE_GATE);
        programs.await(name, "queued", jobs -> jobs.size() > MORE_JOBS);
      }
    }
  }

  /** Waits until each program has queued further jobs, and finished all that it has queued. */
  private static void awaitMoreJobs(ClientPrograms programs) {
    Map<String, Integer> before = new HashMap<>();
    programs.names().forEach(name -> before.put(name, programs.events(name, "queued").size()));
    Map<String, List<String>> queued = new HashMap<>();
    for (String name : programs.names()) {
      queued.put(
          name, programs.await(name, "queued", jobs -> jobs.size() > before.get(name) + MORE_JOBS));
    }
    queued.forEach(
        (name, acknowledged) -> {
          programs.awaitEach(name, "finished", acknowledged);
          System.out.printf(
              Locale.ROOT, "%s finished all %d acknowledged jobs%n", name, acknowledged.size());
        });
  }

  private void start(ClientPrograms programs, String kind, Map<String, String> settings)
      throws IOException {
    for (String library : LIBRARIES) {
      String queue = kind + "-" + library;
      Map<String, String> environment = new HashMap<>(settings);
      environment.put("QUEUE", queue);
      programs.start(queue, ClientPrograms.jobs(library, queue, 1), environment);
    }
  }
}
