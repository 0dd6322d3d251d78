package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.SlotClient;
import io.engramdb.it.store.S3Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two shards archive into S3 at the default interval, so only commands and stops store the tail.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@NullMarked
@Tag("long")
class ShardedRestoreScenario {
  private static final int KEYS = 100;

  @TempDir Path temp;

  private static Command.Result engram(Map<String, String> environment, String... words) {
    List<String> command = new ArrayList<>(List.of(Settings.launcher().toString()));
    command.addAll(List.of(words));
    return Command.run(Cluster.CLI_LIMIT, null, environment, command);
  }

  private static void flush(Cluster cluster, int shard) throws IOException {
    try (RespClient client = cluster.connect(cluster.dataPorts(shard).getFirst())) {
      client.call("FLUSHALL").orFail();
    }
  }

  private static void writeAll(Cluster cluster, String value) {
    try (SlotClient client = new SlotClient(cluster, Cluster.HEAL_LIMIT)) {
      for (int i = 0; i < KEYS; i++) {
        String key = "key" + i;
        Await.until(
            key + " is written",
            Cluster.HEAL_LIMIT,
            () -> {
              Reply reply = client.call("SET", key, value);
              return reply != null && reply.isOk();
            });
      }
    }
  }

  private static void assertRestores(String value, ClusterOptions options) throws IOException {
    try (Cluster cluster = Cluster.start(options);
        RespClient client = cluster.connectPrimary()) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals(value, client.call("GET", "key" + i).text());
      }
    }
  }

  @Test
  void allShardsReturnToOneMomentAndAStopLosesNothing() throws IOException {
    ClusterOptions small =
        ClusterOptions.plain().withReplicas(0).withEnvironment(S3Service.credentials());
    try (S3Service s3 = S3Service.start()) {
      String store = s3.url("shop");
      Instant archived;
      try (Cluster cluster = Cluster.start(small.withShards(2).withStore(store))) {
        flush(cluster, 0);
        writeAll(cluster, "before");
        // Longer than one broadcast may take.
        Await.passes(Duration.ofMillis(1100));
        flush(cluster, 1);
        engram(
                S3Service.credentials(),
                "snapshot",
                "archive",
                "--dir",
                cluster.directory().toString())
            .orFail();
        engram(
                S3Service.credentials(),
                "restore",
                store,
                "--before-command",
                "FLUSHALL",
                "--dry-run")
            .orFail();
        archived = Instant.now();
        writeAll(cluster, "after");
        // One shard stops by itself, the other by engram down.
        NodeProcess first = cluster.process(cluster.dataPorts(0).getFirst());
        first.terminate();
        first.awaitExit();
        cluster.down();
      }
      assertRestores("before", small.with("--restore", store, "--before-command", "FLUSHALL"));
      String plan =
          engram(S3Service.credentials(), "restore", store, "--to-time", "newest", "--dry-run")
              .orFail()
              .out();
      long shardsWithTail =
          Pattern.compile("newest write is of (\\S+)")
              .matcher(plan)
              .results()
              .filter(match -> Instant.parse(match.group(1)).isAfter(archived))
              .count();
      assertEquals(2, shardsWithTail, plan);
    }
  }

  /** Without a cached token the SDK stops before any request, but only after it loaded SSO. */
  @Test
  void anSsoProfileAsksForItsToken() throws IOException {
    Path config =
        Files.writeString(
            temp.resolve("config"),
            """
            [profile company]
            sso_start_url = http://127.0.0.1/start
            sso_region = us-east-1
            sso_account_id = 1
            sso_role_name = backup
            """);
    try (S3Service s3 = S3Service.start()) {
      Map<String, String> environment = new HashMap<>(S3Service.credentials());
      environment.putAll(
          Map.of(
              "AWS_ACCESS_KEY_ID",
              "",
              "AWS_PROFILE",
              "company",
              "AWS_CONFIG_FILE",
              config.toString(),
              "HOME",
              temp.toString(),
              "AWS_ENDPOINT_URL",
              "http://127.0.0.1:" + s3.gate().port()));
      Command.Result result = engram(environment, "snapshot", "list", s3.url("shop"));
      assertEquals(1, result.exitCode());
      assertTrue(result.err().contains("run aws sso login"), result::toString);
    }
  }
}
