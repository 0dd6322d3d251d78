package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.FollowingClient;
import io.engramdb.it.harness.FollowingClient.Outcome;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A replica takes over when a limit stops a script on much data. Prints how long other clients
 * could not write.
 *
 * <p>Full run: {@code -Dengram.test.rollbackKeys=8000000}.
 */
@NullMarked
@Tag("long")
class RollbackScenario {
  private static final int KEYS_PER_BATCH = 50_000;
  private static final int BATCHES = Settings.size("rollbackKeys", 4_000_000) / KEYS_PER_BATCH;
  private static final String WRITES = "redis.call('set', KEYS[1], 1) redis.call('del', KEYS[2]) ";

  private record Limit(String name, String script, String error) {}

  private static final List<Limit> LIMITS =
      List.of(
          new Limit("Lua memory", "return string.rep('v', 2e9)", "OOM"),
          new Limit(
              "size of the writes",
              "local v = string.rep('v', 1e6) while true do redis.pcall('set', KEYS[1], v) end",
              "OOM"),
          new Limit("running time", "while true do end", "ERR Script killed"));

  private final int firstEndpoint = FreePorts.consecutive(Cluster.ZONES);

  @Test
  void otherClientsWriteWhileTheFormerPrimaryRebuilds() throws IOException {
    String heap = (512 + BATCHES * 8) + "m";
    ClusterOptions options =
        ClusterOptions.plain()
            .with("--heap", heap, "--set", "enable-debug-command=yes")
            .with("--endpoint-port", "" + firstEndpoint);
    try (Cluster cluster = Cluster.start(options)) {
      fill(cluster);
      for (Limit limit : LIMITS) {
        cluster.awaitHealthy();
        abortScript(cluster, limit);
      }
      cluster.awaitHealthy();
      for (int port : cluster.dataPorts()) {
        assertNothingAborted(cluster, port);
      }
    }
  }

  private static void fill(Cluster cluster) {
    try (FollowingClient client = new FollowingClient(cluster, Cluster.HEAL_LIMIT)) {
      for (int batch = 0; batch < BATCHES; batch++) {
        awaitOk(client, "DEBUG", "POPULATE", "" + KEYS_PER_BATCH, "key" + batch);
      }
      awaitOk(client, "MSET", "{t}kept", "1", "{t}other", "1");
    }
  }

  private void abortScript(Cluster cluster, Limit limit) throws IOException {
    int former = cluster.awaitWritable();
    try (RespClient script = cluster.connect(former, Cluster.HEAL_LIMIT);
        RespClient viaEndpoint = cluster.connect(firstEndpoint + former - cluster.firstPort());
        FollowingClient other = new FollowingClient(cluster, Cluster.HEAL_LIMIT)) {
      awaitOk(other, "SET", "{t}other", "before");
      Reply reply = script.call("EVAL", WRITES + limit.script(), "2", "{t}aborted", "{t}kept");
      long abortedNs = System.nanoTime();
      assertTrue(reply.isError() && reply.text().startsWith(limit.error()), reply::toString);
      viaEndpoint.send("GET", "{t}kept");
      viaEndpoint.flush();

      awaitOk(other, "SET", "{t}other", "after");
      Duration outage = Duration.ofNanos(System.nanoTime() - abortedNs);
      assertNotEquals(former, other.port());
      assertEquals("1", viaEndpoint.receive().text());
      assertNothingAborted(cluster, other.port());
      cluster.awaitHealthy();
      System.out.printf(
          Locale.ROOT,
          "%d keys, %s: writes resumed after %d ms, the rebuild ended after %d ms%n",
          BATCHES * KEYS_PER_BATCH,
          limit.name(),
          outage.toMillis(),
          Duration.ofNanos(System.nanoTime() - abortedNs).toMillis());
    }
  }

  private static void assertNothingAborted(Cluster cluster, int port) throws IOException {
    try (RespClient client = cluster.connect(port)) {
      client.call("READONLY");
      assertEquals(0, client.call("EXISTS", "{t}aborted").number());
      assertEquals(1, client.call("EXISTS", "{t}kept").number());
      // The two tagged keys and the probe of the harness.
      assertEquals((long) BATCHES * KEYS_PER_BATCH + 3, client.call("DBSIZE").number());
    }
  }

  private static void awaitOk(FollowingClient client, String... command) {
    Await.until(
        String.join(" ", command),
        Cluster.HEAL_LIMIT,
        () -> client.call(command) instanceof Outcome.Answered answer && answer.reply().isOk());
  }
}
