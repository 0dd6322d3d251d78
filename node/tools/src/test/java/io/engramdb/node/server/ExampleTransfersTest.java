package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.ShardSeed;
import io.engramdb.node.example.TallyFeature;
import io.engramdb.node.feature.Features;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.restore.PointInTime;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example's data on their ways to other shards, servers, files and tools. */
@NullMarked
@Tag("long")
@Timeout(180)
class ExampleTransfersTest {
  /** A tally with this counter is larger than the collections that are sent in one piece. */
  private static final int LARGE = 200_000;

  private static final UUID LONE_SHARD =
      UUID.nameUUIDFromBytes("lone shard-id".getBytes(StandardCharsets.UTF_8));

  @TempDir Path root;

  private LoneNode start(String name, String... more) throws Exception {
    Stream<String> standalone =
        Stream.of("--cluster-enabled", "no", "--enable-debug-command", "yes");
    return Tallies.start(
        root.resolve(name), Stream.concat(standalone, Stream.of(more)).toArray(String[]::new));
  }

  @Test
  void aSlotMoveCarriesValuesAndConcurrentChanges() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 2)) {
      cluster.features = Tallies.FEATURES;
      cluster.startShards("0-8191", "8192-16383");
      Tallies.awaitFeatureVersion(cluster.direct(0));
      Tallies.awaitFeatureVersion(cluster.direct(1));
      RespSocket client = cluster.endpoint(0);
      check(client, "TALLY.ADD {b}large " + LARGE + " 9; EXPIRE {b}large 1000", ":9|:1|");
      check(client, "TALLY.SETUNIT cars; TALLY.SETNOTE b bridge", "+OK|+OK|");

      check(client, "TALLY.ADD a 3 1; TALLY.ADD b 3 2", ":1|:2|");
      check(client, "TALLY.MGET a b absent a 3", "*4|:1|:2|$-1|:1|");
      // Each node asks itself and the other shard.
      check(cluster.direct(0), "TALLY.SHARDEDITS 16383", ":1|");
      check(cluster.direct(1), "TALLY.SHARDEDITS 16383", ":1|");
      assertEquals(
          cluster.direct(0).ask("TALLY.SHARDEDITS 0"), cluster.direct(1).ask("TALLY.SHARDEDITS 0"));

      FutureTask<Boolean> move = new FutureTask<>(() -> cluster.move("b", 1));
      Thread.ofPlatform().start(move);
      int count = 0;
      do {
        count++;
        check(
            client,
            "TALLY.ADD {b}large 0 1; TALLY.ADD b 0 1",
            String.format(Locale.ROOT, ":%d|:%d|", count, count));
      } while (!move.isDone());
      assertTrue(move.get());
      check(
          cluster.direct(1),
          String.format(
                  Locale.ROOT,
                  "TALLY.GET {b}large %d; TALLY.GET {b}large 0; TALLY.GET b 0; PERSIST {b}large",
                  LARGE)
              + "; TALLY.UNIT; TALLY.NOTE b",
          String.format(Locale.ROOT, ":9|:%d|:%d|:1|$4|cars|$6|bridge|", count, count));
    }
  }

  @Test
  void replicationAndMigrateNeedTheTypeOnTheTarget() throws Exception {
    try (LoneNode source = start("source");
        LoneNode target = start("target");
        LoneNode plain = new LoneNode(root.resolve("plain"), "--cluster-enabled", "no")) {
      check(source.client, "TALLY.ADD a " + LARGE + " 1; TALLY.ADD m 0 4", ":1|:4|");
      String migrate = "MIGRATE 127.0.0.1 %d m 0 10000";
      assertTrue(source.client.ask(migrate.formatted(plain.port)).contains("Tally-eng"));
      check(source.client, migrate.formatted(target.port), "+OK|");
      check(target.client, "TALLY.GET m 0", ":4|");

      check(target.client, "REPLICAOF 127.0.0.1 " + source.port, "+OK|");
      target.await("replication", fields -> "up".equals(fields.get("master_link_status")));
      check(source.client, "TALLY.SETUNIT cars; TALLY.ADD a 0 2", "+OK|:2|");
      assertEquals("+OK|", Tallies.restore(source.client, "b", Tallies.dump(source.client, "a")));
      target.awaitReply("DEBUG DIGEST", source.client.ask("DEBUG DIGEST")::equals);

      check(plain.client, "REPLICAOF 127.0.0.1 " + source.port, "+OK|");
      plain.awaitReply("INFO replication", text -> text.contains("Tally-eng"));
    }
  }

  @Test
  void aPointInTimeAndASnapshotSeedNewServers() throws Exception {
    String url = "file:" + root.resolve("store");
    long index;
    try (LoneNode node = start("old", "--snapshot-store", url, "--archive-interval-ms", "200")) {
      check(node.client, "TALLY.ADD a 1 5; TALLY.SETUNIT cars", ":5|+OK|");
      check(node.client, "TALLY.SETNOTE a bridge", "+OK|");
      assertEquals("+OK|", Tallies.restore(node.client, "b", Tallies.dump(node.client, "a")));
      index = node.number("raft", "raft_applied_index");
      check(node.client, "TALLY.ADD a 1 1; TALLY.SETUNIT bike; SAVE", ":6|+OK|+OK|");
      long nowSeconds = System.currentTimeMillis() / 1000;
      node.await(
          "persistence", fields -> Long.parseLong(fields.get("archive_covered_time")) > nowSeconds);
    }
    Path past = root.resolve("past.rdb");
    try (SnapshotStore store = SnapshotStore.open(StoreUrl.parse(url))) {
      RestorePlan plan = new RestorePlanner(store, null).plan(new RestoreTarget.Index(index));
      PointInTime.write(store, plan, null, past, ReadWatcher.NONE, Tallies.FEATURES);
    }
    checkSeed("past", past, ":5|:5|$4|cars|$6|bridge|");
    checkSeed("newest", snapshotOf("old"), ":6|:5|$4|bike|$6|bridge|");

    IOException unknown =
        assertThrows(IOException.class, () -> plant("plain", past, Features.installed()));
    assertTrue(unknown.getMessage().contains("Tally-eng"), unknown::getMessage);
  }

  private Path snapshotOf(String name) throws IOException {
    try (Stream<Path> files = Files.list(root.resolve(name).resolve("snapshots"))) {
      return files.filter(file -> file.toString().endsWith(".rdb")).findFirst().orElseThrow();
    }
  }

  private void checkSeed(String name, Path file, String expected) throws Exception {
    plant(name, file, Tallies.FEATURES);
    try (LoneNode node = start(name)) {
      check(node.client, "TALLY.GET a 1; TALLY.GET b 1; TALLY.UNIT; TALLY.NOTE a", expected);
    }
  }

  private void plant(String name, Path file, Features features) throws IOException {
    Path snapshots = Files.createDirectories(root.resolve(name).resolve("snapshots"));
    ShardSeed.plant(
        List.of(file),
        1,
        List.of(
            new ShardSeed.Target(LONE_SHARD, UUID.randomUUID(), SlotSet.ALL, List.of(snapshots))),
        0,
        new ShardSeed.Terms(
            DataCapacity.ofMemory(Long.MAX_VALUE),
            ModulePolicy.FAIL,
            _ -> 0,
            ReadWatcher.NONE,
            features));
  }

  @Test
  void toolsFindAnInstalledFeature() throws Exception {
    try (LoneNode source = start("source");
        LoneNode target = start("target")) {
      check(source.client, "TALLY.ADD a 1 5; SAVE", ":5|+OK|");
      String file = snapshotOf("source").toString();
      assertTrue(runInstalled("rdb", "check", file).contains("1 module values"));
      assertTrue(runInstalled("rdb", "dump", file).contains("\"type\":\"Tally-eng\""));
      runInstalled(
          "import",
          "redis://127.0.0.1:" + source.port,
          "--to",
          "127.0.0.1:" + target.port,
          "--once");
      check(target.client, "TALLY.GET a 1", ":5|");
    }
  }

  /** Runs the command line in a process whose class path lists the example as a service. */
  private String runInstalled(String... arguments) throws Exception {
    String services = "/example/" + InstalledTools.SERVICES;
    try (InputStream list = TallyFeature.class.getResourceAsStream(services)) {
      String features = new String(list.readAllBytes(), StandardCharsets.UTF_8);
      return new InstalledTools(root, features, "128m").run(true, arguments);
    }
  }
}
