package io.engramdb.compat.clients;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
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

/** Celery, Sidekiq and BullMQ on one endpoint URL of a default cluster whose primary is killed. */
@NullMarked
@Tag("long")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class JobQueuesTest {
  private static final int JOBS_BEFORE_GATE = 5;
  private static final int MORE_JOBS = 20;

  @Test
  void allAcknowledgedJobsFinish(@TempDir Path directory) throws IOException {
    int firstEndpoint = FreePorts.consecutive(Cluster.ZONES);
    Path gate = directory.resolve("gate");
    try (Cluster cluster =
            Cluster.start(ClusterOptions.plain().with("--endpoint-port", "" + firstEndpoint));
        ClientPrograms programs = new ClientPrograms(directory)) {
      int replica = cluster.othersThan(cluster.awaitWritable()).getFirst();
      String url = "redis://127.0.0.1:" + (firstEndpoint + replica - cluster.firstPort()) + "/0";
      start(
          programs,
          "idle",
          Map.of("REDIS_URL", url, "PRODUCER_GATE", "" + gate, "WORKER_GATE", "/"));
      start(
          programs,
          "busy",
          Map.of("REDIS_URL", url, "PRODUCER_GATE", "/", "WORKER_GATE", "" + gate));
      for (String name : programs.names()) {
        programs.await(name, "finished", jobs -> jobs.size() >= JOBS_BEFORE_GATE);
        if (name.startsWith("busy")) {
          programs.await(name, "started", jobs -> jobs.size() > JOBS_BEFORE_GATE);
          programs.await(name, "queued", jobs -> jobs.size() > MORE_JOBS);
        }
      }

      if (cluster.awaitWritable() == replica) {
        // An election under load has moved the primary to the node whose URL must survive.
        cluster.cli("failover").orFail();
      }
      cluster.killPrimary();
      Files.createFile(gate);

      Map<String, Integer> before = new HashMap<>();
      programs.names().forEach(name -> before.put(name, programs.events(name, "queued").size()));
      for (String name : programs.names()) {
        List<String> queued =
            programs.await(name, "queued", jobs -> jobs.size() > before.get(name) + MORE_JOBS);
        programs.await(name, "finished", jobs -> jobs.containsAll(queued));
        System.out.printf(
            Locale.ROOT, "%s finished all %d acknowledged jobs%n", name, queued.size());
      }
    }
  }

  private static void start(ClientPrograms programs, String kind, Map<String, String> settings)
      throws IOException {
    String sidekiq = kind + "-sidekiq";
    Map<String, List<String>> commands =
        Map.of(
            kind + "-celery",
            ClientPrograms.python("celery_jobs.py"),
            kind + "-bullmq",
            ClientPrograms.node("bullmq-jobs.mjs"),
            sidekiq,
            List.of(
                "sidekiq",
                "-c",
                "1",
                "-q",
                sidekiq,
                "-q",
                "default",
                "-r",
                "" + ClientPrograms.source("sidekiq_jobs.rb")));
    for (var command : commands.entrySet()) {
      Map<String, String> environment = new HashMap<>(settings);
      environment.put("QUEUE", command.getKey());
      programs.start(command.getKey(), command.getValue(), environment);
    }
  }
}
