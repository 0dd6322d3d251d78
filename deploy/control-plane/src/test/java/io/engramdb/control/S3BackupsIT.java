package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.Json;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.testing.FreePorts;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;

/** RDB files, daily snapshots, copies, exports and point-in-time restores in a real S3 server. */
@Tag("long")
@SharedFixture
class S3BackupsIT {
  private static final String CREATE =
      "create-cluster --node-type db.t4g.small --acl-name open-access --no-tls-enabled"
          + " --num-replicas-per-shard 0 --cluster-name ";

  @TempDir static Path directory;
  static Seaweed s3;
  static ServeProcess serve;

  @BeforeAll
  static void start() throws IOException {
    s3 = new Seaweed(directory.resolve("s3"));
    serve =
        ServeProcess.start(
            directory.resolve("plane"),
            "--s3-endpoint",
            s3.url,
            "--backup-store",
            "s3://data/backups");
    s3.createBucket("data");
    byte[] rdb = rdbOfRedis();
    s3.client.putObject(
        put -> put.bucket("data").key("my dumps/redis (1).rdb"), RequestBody.fromBytes(rdb));
    rdb[rdb.length - 1] ^= 1;
    s3.client.putObject(put -> put.bucket("data").key("bad.rdb"), RequestBody.fromBytes(rdb));
  }

  @AfterAll
  static void stop() throws IOException {
    try {
      serve.close();
    } finally {
      s3.close();
    }
  }

  @Test
  void aClusterStartsFromAnRdbOfRedis() {
    serve
        .aws(CREATE + "seeded --snapshot-arns", "arn:aws:s3:::data/my dumps/redis (1).rdb")
        .orFail();
    expectAndDelete("seeded", "from Redis");
  }

  @Test
  void aBadOrMissingRdbFailsWithItsCause() {
    serve.aws(CREATE + "bad --snapshot-arns arn:aws:s3:::data/bad.rdb").orFail();
    serve.awaitCluster("bad", "restore-failed");
    String events =
        serve.aws("describe-events --source-name bad --source-type cluster").orFail().out();
    assertTrue(events.contains("bad.rdb") && events.contains("checksum"), events);

    serve.createCluster("missing", "SnapshotArns:['arn:aws:s3:::data/none.rdb']");
    assertTrue(serve.awaitEvent("missing", "ClusterRestoreFailed").contains("none.rdb"));
  }

  @Test
  void dailySnapshotsAndTheArchiveRestore() {
    DateTimeFormatter minute =
        DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);
    String window =
        minute.format(Instant.now().minusSeconds(3600))
            + "-"
            + minute.format(Instant.now().plusSeconds(3600));
    serve.createCluster(
        "shop",
        "NumShards:2, SnapshotRetentionLimit:7, SnapshotArns:['arn:aws:s3:::data/my dumps'],"
            + " SnapshotWindow:'"
            + window
            + "'");
    serve.awaitEvent("shop", "SnapshotComplete");
    String daily =
        serve.call("DescribeSnapshots", "{Source:'system'}").at("/Snapshots/0/Name").asText();
    try (var client = serve.connect("shop")) {
      client.set("a", "wanted");
      client.set("b", "wanted");
      Instant moment = Instant.now().plusMillis(250);
      Await.passes(Duration.ofMillis(500));
      client.set("a", "too late");
      serve.createCluster(
          "past", "NumShards:1, RestoreFrom:{ClusterName:'shop', Time:" + Json.write(moment) + "}");
    }
    expectAndDelete("past", "wanted");
    serve.createCluster("daily", "NumShards:1, SnapshotName:'" + daily + "'");
    expectAndDelete("daily", "from Redis");

    serve.call("CreateBackupKey", "{KeyId:'vault'}");
    serve
        .aws(
            "copy-snapshot --target-snapshot-name copy --kms-key-id vault --source-snapshot-name "
                + daily)
        .orFail();
    serve.awaitSnapshot("copy", "available");
    exportAndRestore();
    serve.call("DeleteCluster", "{ClusterName:'shop'}");
    serve.call("DeleteSnapshot", "{SnapshotName:'copy'}");
    serve.awaitDeletion("shop");
    PlaneClient.poll(
        () -> serve.call("DescribeSnapshots", "{}").get("Snapshots"), JsonNode::isEmpty);
    assertEquals(List.of(), s3.keys("data", "backups/"));
  }

  @Test
  void anExportWithAnArrayHasVersion14AndEveryType() {
    serve.createCluster("types", "");
    serve.awaitCluster("types", "available");
    try (var client = serve.connect("types")) {
      client.eval(
          """
          redis.call('ARSET', '{t}array', 1000, 'element')
          redis.call('TS.ADD', '{t}series', 7, 1.5)
          redis.call('VADD', '{t}vectors', 'VALUES', 2, 1, 0, 'name')
          redis.call('CF.ADD', '{t}cuckoo', 'item')
          redis.call('CMS.INITBYDIM', '{t}counts', 20, 3)
          redis.call('TOPK.RESERVE', '{t}top', 3)
          redis.call('TDIGEST.CREATE', '{t}digest')
          """,
          1,
          "{t}");
    }
    serve.call("CreateSnapshot", "{ClusterName:'types', SnapshotName:'types'}");
    serve.awaitSnapshot("types", "available");
    serve.call(
        "CopySnapshot",
        "{SourceSnapshotName:'types', TargetSnapshotName:'types', TargetBucket:'data'}");
    serve.awaitEvent("types", "SnapshotExportComplete");
    byte[] file =
        s3.client.getObjectAsBytes(get -> get.bucket("data").key("types-0001.rdb")).asByteArray();
    assertEquals("REDIS0014", new String(file, 0, 9, StandardCharsets.US_ASCII));

    serve.createCluster("imported", "SnapshotArns:['arn:aws:s3:::data/types-0001.rdb']");
    serve.awaitCluster("imported", "available");
    try (var client = serve.connect("imported")) {
      assertEquals(
          List.of(7L, "element"),
          client.eval(
              "return {redis.call('DBSIZE'), redis.call('ARGET', KEYS[1], 1000)}", 1, "{t}array"));
    }
    for (String cluster : List.of("types", "imported")) {
      serve.call("DeleteCluster", "{ClusterName:'" + cluster + "'}");
      serve.awaitDeletion(cluster);
    }
    serve.call("DeleteSnapshot", "{SnapshotName:'types'}");
  }

  private static void exportAndRestore() {
    String export = "{SourceSnapshotName:'copy', TargetSnapshotName:'out', TargetBucket:'data'}";
    serve.call("CopySnapshot", export);
    serve.awaitSnapshot("copy", "available");
    assertEquals(List.of("out-0001.rdb", "out-0002.rdb"), s3.keys("data", "out"));
    serve.call("CopySnapshot", export);
    assertTrue(serve.awaitEvent("shop", "SnapshotExportFailed").contains("already exists"));
    serve.createCluster(
        "exported",
        "SnapshotArns:['arn:aws:s3:::data/out-0001.rdb', 'arn:aws:s3:::data/out-0002.rdb']");
    expectAndDelete("exported", "from Redis");
  }

  /** With two shards, the keys a and b are on different ones. */
  private static void expectAndDelete(String cluster, String value) {
    serve.awaitCluster(cluster, "available");
    try (var client = serve.connect(cluster)) {
      assertEquals(value, client.get("a"));
      assertEquals(value, client.get("b"));
    }
    serve.call("DeleteCluster", "{ClusterName:'" + cluster + "'}");
    serve.awaitDeletion(cluster);
  }

  private static byte[] rdbOfRedis() throws IOException {
    String port = Integer.toString(FreePorts.consecutive(1));
    Process redis =
        new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", port)
            .directory(directory.toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      PlaneClient.poll(
          () ->
              Command.run(
                  PlaneClient.LIMIT,
                  "redis-cli",
                  "-p",
                  port,
                  "mset",
                  "a",
                  "from Redis",
                  "b",
                  "from Redis"),
          result -> result.out().contains("OK"));
      Command.run(PlaneClient.LIMIT, "redis-cli", "-p", port, "save").orFail();
      return Files.readAllBytes(directory.resolve("dump.rdb"));
    } finally {
      redis.destroyForcibly();
    }
  }
}
