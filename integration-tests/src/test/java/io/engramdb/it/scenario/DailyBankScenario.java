package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.store.S3Service;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The nodes take their daily snapshots during transfers across shards, which keep a total of 0. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@NullMarked
@Tag("long")
class DailyBankScenario {
  private static final int ACCOUNTS = 12;
  private static final int CLIENTS = 4;

  @TempDir Path temp;
  private volatile boolean stopped;

  @Test
  void fromADirectoryWithoutArchive() throws Exception {
    check("file:" + temp, "--set", "archive=no", "--single-node");
  }

  @Test
  void fromADirectoryWithArchiveAndReplicasInSharedProcesses() throws Exception {
    check("file:" + temp, "--replicas", "1", "--shards-per-node", "3");
  }

  @Test
  void fromSnapshotters() throws Exception {
    check("file:" + temp, "--replicas", "0", "--snapshotter", "--shards-per-node", "3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"archive=no", "archive=yes"})
  void fromS3(String archive) throws Exception {
    try (S3Service s3 = S3Service.start()) {
      check(s3.url("bank"), "--set", archive, "--single-node");
    }
  }

  private void check(String store, String... flags) throws Exception {
    ClusterOptions base = ClusterOptions.plain().withEnvironment(S3Service.credentials());
    int port = FreePorts.consecutive(4 * Cluster.ZONES);
    ClusterOptions options =
        base.withShards(3)
            .with("--snapshot-store", store, "--set", "snapshot-window=" + openWindow())
            .with("--endpoint-port", "" + port)
            .with(flags);
    try (Cluster cluster = Cluster.start(options);
        ExecutorService threads = Executors.newCachedThreadPool()) {
      // The empty shards store their snapshots at once. Without one of them, the set is due again.
      awaitVerified(store);
      String folder = store.replaceFirst("\\?|$", "/shard-1$0");
      String listing = engram("snapshot", "list", folder).orFail().out();
      Pattern.compile("automatic/\\S+")
          .matcher(listing)
          .results()
          .forEach(path -> engram("snapshot", "delete", folder, path.group()).orFail());
      List<Future<?>> clients = new ArrayList<>();
      try {
        for (int i = 0; i < CLIENTS; i++) {
          SplittableRandom random = new SplittableRandom(i);
          clients.add(threads.submit(() -> transfer(cluster, port, random)));
        }
        awaitVerified(store);
      } finally {
        stopped = true;
      }
      for (Future<?> client : clients) {
        client.get();
      }
      // A clean stop would archive the log.
      cluster.killAll();
    }
    String plan = engram("restore", store, "--dry-run").orFail().out();
    assertFalse(plan.contains("the archive brings") || plan.contains("older snapshots"), plan);
    checkTotal(base.with("--single-node", "--restore", store));
  }

  /** The turns of all members have begun, and less than half of it has passed. */
  private static String openWindow() {
    LocalTime now = LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MINUTES);
    return now.minusMinutes(20) + "-" + now.plusHours(1);
  }

  private static void awaitVerified(String store) {
    Await.until(
        "the store has a set",
        Cluster.HEAL_LIMIT,
        () -> engram("snapshot", "verify", store).exitCode() == 0);
  }

  private boolean transfer(Cluster cluster, int port, SplittableRandom random) throws IOException {
    try (RespClient client = cluster.connect(port, Cluster.HEAL_LIMIT)) {
      while (!stopped) {
        client.call("MULTI").orFail();
        for (String amount : List.of("-3", "2", "1")) {
          client.call("INCRBY", "account" + random.nextInt(ACCOUNTS), amount);
        }
        assertEquals(3, client.call("EXEC").items().size());
      }
    }
    return true;
  }

  private static void checkTotal(ClusterOptions options) throws IOException {
    try (Cluster cluster = Cluster.start(options);
        RespClient client = cluster.connect(cluster.firstPort())) {
      List<Long> balances = new ArrayList<>();
      for (int i = 0; i < ACCOUNTS; i++) {
        balances.add(client.call("INCRBY", "account" + i, "0").number());
      }
      assertEquals(0, balances.stream().mapToLong(Long::longValue).sum(), balances::toString);
      assertTrue(balances.stream().anyMatch(balance -> balance != 0));
    }
  }

  private static Command.Result engram(String... words) {
    List<String> command = new ArrayList<>(List.of(Settings.launcher().toString()));
    command.addAll(List.of(words));
    return Command.run(Cluster.CLI_LIMIT, null, S3Service.credentials(), command);
  }
}
