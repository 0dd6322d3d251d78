package io.engramdb.compat.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Random commands of all families to a cluster: its replicas then hold exactly what the primary
 * holds, and so do all after kill -9 of every process.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("long")
class ReplicaDigestTest {
  private static final long SEED = Seeds.or(20_250_101L);
  private static final int COMMANDS = Settings.size("digestCommands", 10_000);
  private static final int BATCH = 50;
  private static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(30);

  @Test
  void replicasAndARestartHoldWhatThePrimaryHeld() throws IOException {
    ClusterOptions options =
        ClusterOptions.plain().withoutClusterMode().with("--set", "enable-debug-command=yes");
    try (Cluster cluster = Cluster.start(options)) {
      cluster.awaitHealthy();
      load(cluster);
      // Whoever looks for the primary writes a key: it has to be there from now on.
      String digest = digest(cluster, cluster.awaitWritable());
      awaitEverywhere(cluster, digest);

      cluster.killAll();
      cluster.up();
      cluster.awaitHealthy();
      assertEquals(digest, digest(cluster, cluster.awaitWritable()), "after a restart, " + SEED);
      awaitEverywhere(cluster, digest);
    }
  }

  private static void load(Cluster cluster) throws IOException {
    Set<Family> families = EnumSet.complementOf(EnumSet.of(Family.SERVER));
    CommandGenerator generator = new CommandGenerator(SEED, families, families);
    try (RespClient client = cluster.connectPrimary()) {
      for (int done = 0; done < COMMANDS; done += BATCH) {
        for (int i = 0; i < BATCH; i++) {
          client.send(generator.next().toArray(String[]::new));
        }
        client.flush();
        for (int i = 0; i < BATCH; i++) {
          client.receive();
        }
      }
    }
  }

  private static void awaitEverywhere(Cluster cluster, String digest) {
    Await.until(
        "every data node has digest " + digest + ", seed " + SEED,
        CATCH_UP_LIMIT,
        () -> {
          Set<String> digests = new HashSet<>();
          for (int port : cluster.dataPorts()) {
            digests.add(digest(cluster, port));
          }
          return digests.equals(Set.of(digest));
        });
  }

  private static String digest(Cluster cluster, int port) throws IOException {
    try (RespClient client = cluster.connect(port)) {
      String digest = client.call("DEBUG", "DIGEST").text();
      if (!digest.matches("[0-9a-f]{40}")) {
        throw new IOException("no digest: " + digest);
      }
      return digest;
    }
  }
}
