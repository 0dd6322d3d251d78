package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real servers whose machines' clocks are wrong for a while. */
@Tag("long")
class ClockScenario {
  private static final long HOUR = 3600;
  private static final Duration RECOVERY = Duration.ofSeconds(15);

  @TempDir Path temp;
  private FakeClocks clocks;

  private ClusterOptions options() throws IOException {
    clocks = new FakeClocks(temp.resolve("clocks"));
    return ClusterOptions.plain().withoutClusterMode().withEnvironment(clocks.environment());
  }

  private String store() {
    return "file:" + temp.resolve("store");
  }

  @Test
  void oneWrongClockOfThreeIsReportedAndChangesNothing() throws IOException {
    try (Cluster cluster = Cluster.start(options())) {
      call(cluster, "SET session ada EX 3600");
      clocks.set(cluster.process(cluster.awaitPrimary()).pid(), 8 * HOUR);
      Await.until(
          "the skew is reported",
          RECOVERY,
          () -> call(cluster, "INFO clock").matches("(?s).*skew_seconds:28[78].*"));
      assertTrue(cluster.cli("doctor").out().contains("clocks differ"));
      assertEquals(0, offsetSeconds(cluster), 2);

      clocks.setAtStart(8 * HOUR);
      int wrong = cluster.killPrimary();
      cluster.startMissing();
      cluster.awaitHealthy();
      try (RespClient replica = cluster.connect(wrong)) {
        assertEquals("ada", replica.call("GET", "session").text());
      }
      cluster.killPrimary();

      assertEquals(0, offsetSeconds(cluster), 2);
      assertEquals("ada", call(cluster, "GET session"));
    }
  }

  @Test
  void everythingFollowsClocksThatWereFastAtTheStart() throws IOException {
    ClusterOptions options = options().withReplicas(1).withStore(store());
    clocks.setAtStart(8 * HOUR);
    try (Cluster cluster = Cluster.start(options)) {
      call(cluster, "SET session early");
      snapshot(cluster);
      cluster.down();
      clocks.setAll(0);
      cluster.startMissing();

      long beforeMs = moment();
      call(cluster, "SET session ada PXAT " + (beforeMs + 1000 * HOUR));
      assertEquals("ada", call(cluster, "GET session"));
      long afterMs = moment();
      call(cluster, "SET session late");
      snapshot(cluster);

      String cursor = call(cluster, "CHANGES START AT " + beforeMs);
      String events = call(cluster, "CHANGES READ " + cursor);
      assertTrue(events.contains("ada") && !events.contains("early"), events);
      String history = cluster.cli("history", "session").orFail().out();
      assertTrue(history.matches("(?s).*early.*ada.*late.*"), history);
      assertEquals("ada", restored("--to-time", "" + afterMs));
      assertEquals("late", restored());
    }
  }

  @Test
  void aTimeThatOccurredTwiceNeedsAChoice() throws IOException {
    ClusterOptions options = options().withReplicas(1).withStore(store());
    clocks.setAtStart(15);
    try (Cluster cluster = Cluster.start(options)) {
      call(cluster, "SET session first");
      long twiceMs = moment() + 15_000;
      clocks.setAll(0);
      awaitOffset(cluster, 0);
      call(cluster, "SET session second");
      Await.until("the time comes again", RECOVERY.multipliedBy(2), () -> moment() > twiceMs);

      String at = "--at=" + twiceMs;
      String answer = call(cluster, "CHANGES START AT " + twiceMs);
      assertTrue(answer.contains("more than once"), answer);
      assertTrue(cluster.cli("get", "session", at).err().contains("more than once"));
      assertTrue(cluster.cli("get", "session", at, "--occurrence=last").out().contains("second"));
      Command.Result refusal =
          engram(
              "restore",
              store(),
              "--to-time=" + twiceMs,
              "--dry-run",
              "--dir=" + temp.resolve("none"));
      assertTrue(
          refusal.exitCode() != 0 && refusal.err().contains("--occurrence"), refusal::toString);
      assertEquals("first", restored("--to-time=" + twiceMs, "--occurrence=first"));
    }
  }

  @Test
  void stepsNeitherEndNorProlongATimeout() throws IOException {
    try (Cluster cluster = Cluster.start(options());
        RespClient worker = cluster.connect(cluster.awaitPrimary(), RECOVERY)) {
      worker.send("BLPOP", "jobs", "600");
      worker.flush();
      clocks.setAll(2 * HOUR);
      awaitOffset(cluster, 2 * HOUR);
      call(cluster, "RPUSH jobs one");
      assertEquals(List.of("jobs", "one"), worker.receive().texts());

      worker.send("BLPOP", "jobs", "4");
      worker.flush();
      call(cluster, "CLIENT PAUSE 4000 WRITE");
      clocks.setAll(0);
      awaitOffset(cluster, 0);
      assertFalse(worker.receive().isError());
      assertEquals("OK", worker.call("SET", "session", "ada").text());
    }
  }

  private void snapshot(Cluster cluster) {
    engram("snapshot", "create", store(), "--dir=" + cluster.directory()).orFail();
  }

  private String restored(String... flags) throws IOException {
    ClusterOptions options =
        ClusterOptions.plain()
            .withoutClusterMode()
            .withReplicas(0)
            .with("--restore", store())
            .with(flags);
    try (Cluster copy = Cluster.start(options)) {
      return call(copy, "GET session");
    }
  }

  private static Command.Result engram(String... words) {
    return Command.run(
        Cluster.CLI_LIMIT,
        Stream.concat(Stream.of(Settings.launcher().toString()), Stream.of(words))
            .toArray(String[]::new));
  }

  /** Returns a time that lies clearly between the previous command and the next. */
  private static long moment() {
    Await.passes(Duration.ofMillis(200));
    long nowMs = System.currentTimeMillis();
    Await.passes(Duration.ofMillis(200));
    return nowMs;
  }

  private static void awaitOffset(Cluster cluster, long seconds) {
    Await.until(
        "the shard's time follows",
        RECOVERY,
        () -> Math.abs(offsetSeconds(cluster) - seconds) <= 2);
  }

  private static double offsetSeconds(Cluster cluster) throws IOException {
    try (RespClient client = cluster.connect(cluster.awaitPrimary())) {
      return Double.parseDouble(client.call("TIME").texts().getFirst())
          - System.currentTimeMillis() / 1e3;
    }
  }

  private static String call(Cluster cluster, String command) throws IOException {
    try (RespClient client = cluster.connect(cluster.awaitPrimary())) {
      Reply reply = client.call(command.split(" ", -1));
      return command.matches("(CHANGES READ|RPUSH).*") ? reply.toString() : reply.text();
    }
  }
}
