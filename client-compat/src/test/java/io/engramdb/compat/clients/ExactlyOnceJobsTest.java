package io.engramdb.compat.clients;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Builds;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.EndpointProcess;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sidekiq and Celery use {@code engram endpoint} while both primaries are killed again and again,
 * and then every node is upgraded. Neither library keeps a copy of a job that it is fetching, and
 * both repeat a push whose connection breaks.
 */
@NullMarked
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ExactlyOnceJobsTest {
  private static final int JOBS = Settings.size("jobs", 10_000);
  private static final int KILLS = Settings.size("kills", 10);

  /** The remaining fifth of the jobs runs during the upgrade. */
  private static final int JOBS_PER_KILL = JOBS * 4 / 5 / KILLS;

  private static final Duration UPGRADE_PACE = Duration.ofMillis(40);
  private static final Duration UPGRADE_LIMIT = Duration.ofMinutes(5);

  /** In database 0, Sidekiq's transactions span both shards. */
  private static final Map<String, Integer> DATABASES = Map.of("sidekiq", 0, "celery", 1);

  @TempDir Path directory;

  private int ordered;

  @Test
  void everyJobRunsOnce() throws IOException {
    try (TwoShards shards = new TwoShards();
        EndpointProcess endpoint = shards.startEndpoint(directory);
        ClientPrograms programs = new ClientPrograms(directory)) {
      start(programs, endpoint.port());
      for (int kill = 0; kill < KILLS; kill++) {
        killDuringJobs(programs, shards.leadFrom(kill % Cluster.ZONES));
        shards.cluster.startMissing();
        awaitAll(programs);
        System.out.printf(
            Locale.ROOT, "%d jobs of each library after %d kills%n", ordered, kill + 1);
      }
      try {
        upgradeDuringJobs(programs, shards.cluster);
        // A job that was queued twice would precede these.
        order(programs, Math.max(JOBS - ordered, 10));
        awaitAll(programs);
        programs.names().forEach(name -> requireEachOnce(programs, name));
      } finally {
        // The harness does not know the upgraded processes.
        shards.cluster.down();
      }
    }
  }

  private static void start(ClientPrograms programs, int port) throws IOException {
    for (String library : DATABASES.keySet()) {
      String url = "redis://127.0.0.1:" + port + "/" + DATABASES.get(library);
      programs.start(
          library,
          ClientPrograms.jobs(library, library, 4),
          Map.of("REDIS_URL", url, "QUEUE", library, "ON_DEMAND", "yes", "WORKER_GATE", "/"));
    }
  }

  /** Both libraries are pushing and fetching when the kill comes. */
  private void killDuringJobs(ClientPrograms programs, NodeProcess primaries) throws IOException {
    order(programs, JOBS_PER_KILL / 10);
    awaitAll(programs);
    int before = ordered;
    order(programs, JOBS_PER_KILL - JOBS_PER_KILL / 10);
    for (String name : programs.names()) {
      programs.await(name, "finished", jobs -> jobs.size() > before);
    }
    primaries.kill();
  }

  private void upgradeDuringJobs(ClientPrograms programs, Cluster cluster) throws IOException {
    Path other =
        Builds.modified(
            directory.resolve("other-build"),
            jar -> Files.writeString(jar.resolve("marker"), "another build"));
    String[] command = {other.toString(), "upgrade", "--dir", cluster.directory().toString()};
    CompletableFuture<Command.Result> upgrade =
        CompletableFuture.supplyAsync(() -> Command.run(UPGRADE_LIMIT, command));
    int before = ordered;
    while (!upgrade.isDone()) {
      order(programs, 1);
      Await.pause(UPGRADE_PACE.toNanos());
    }
    upgrade.join().orFail();
    assertTrue(cluster.processes().stream().noneMatch(NodeProcess::isAlive), "an old process runs");
    System.out.printf(
        Locale.ROOT, "%d jobs of each library during the upgrade%n", ordered - before);
  }

  private void order(ClientPrograms programs, int count) throws IOException {
    for (String name : programs.names()) {
      programs.send(name, numbers(ordered, ordered + count));
    }
    ordered += count;
  }

  private void awaitAll(ClientPrograms programs) {
    for (String name : programs.names()) {
      programs.awaitEach(name, "finished", numbers(0, ordered));
      programs.awaitEach(name, "queued", numbers(0, ordered));
    }
  }

  private void requireEachOnce(ClientPrograms programs, String name) {
    for (String event : List.of("queued", "started", "finished")) {
      Map<String, Long> counts =
          programs.events(name, event).stream().collect(groupingBy(identity(), counting()));
      List<String> wrong =
          numbers(0, ordered).stream().filter(job -> counts.getOrDefault(job, 0L) != 1).toList();
      assertEquals(List.of(), wrong, "jobs of " + name + " that were not " + event + " once");
    }
    System.out.printf(Locale.ROOT, "%s ran each of %d jobs once%n", name, ordered);
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }
}
