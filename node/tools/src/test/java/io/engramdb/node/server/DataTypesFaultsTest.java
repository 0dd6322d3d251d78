package io.engramdb.node.server;

import static io.engramdb.node.server.DataTypesWorkload.LARGE_SAMPLES;
import static io.engramdb.node.server.DataTypesWorkload.LARGE_TAG;
import static io.engramdb.node.server.DataTypesWorkload.assertSameDigests;
import static io.engramdb.node.server.DataTypesWorkload.digests;
import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.SearchReplies.number;
import static io.engramdb.node.server.SearchReplies.strings;
import static io.engramdb.node.server.SearchReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.restore.Restore;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.node.restore.SeedFile;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Time series, sketches, vector sets and arrays keep their content whatever happens to a node. */
@NullMarked
@Tag("long")
@Timeout(300)
class DataTypesFaultsTest {
  private static final long SEED = Seeds.or(1);
  private static final String DEBUG = "enable-debug-command yes";
  private static final String FEATURES = "feature_version:" + FeatureVersion.LATEST.number();

  /** The workload changes neither answer. */
  private static final List<String> LABEL_QUERIES =
      List.of(
          "TS.QUERYINDEX all=yes",
          "TS.MRANGE 0 " + (LARGE_SAMPLES - 1) + " AGGREGATION count 10000 FILTER size=large");

  @TempDir Path root;
  private LoneNode reference;

  @BeforeEach
  void startReference() throws Exception {
    reference = startAlone("reference", "");
  }

  @AfterEach
  void stopReference() throws IOException {
    reference.close();
  }

  private LoneNode startAlone(String name, String options) throws Exception {
    String arguments = "--cluster-enabled no --" + DEBUG + options;
    LoneNode node = new LoneNode(root.resolve(name), arguments.split(" ", -1));
    node.awaitReply("INFO catalog", reply -> reply.contains(FEATURES));
    return node;
  }

  @Test
  void threeShardsSurviveFailoversMovesARestartAndARestore() throws Exception {
    String store = "file:" + root.resolve("store");
    DataTypesWorkload workload;
    Instant beforeFlush;
    try (SearchCluster cluster =
        new SearchCluster(
            root.resolve("cluster"),
            shard ->
                List.of(
                    DEBUG,
                    "snapshot-store " + store + "/shard-" + (shard + 1),
                    "snapshot-window \"\""))) {
      start(cluster);
      workload = new DataTypesWorkload(SEED, reference.client, cluster.nodes.endpoint(0));
      workload.createKeys();
      workload.createLargeKeys();
      workload.steps(100);
      for (int shard = 0; shard < SearchCluster.SHARDS; shard++) {
        failOver(cluster, workload, shard);
      }
      RespSocket target = move(cluster, workload, LARGE_TAG);
      for (String commandOfParts : List.of("ts._load", "vset.load", "armset")) {
        checkContains(target, "INFO commandstats", "cmdstat_" + commandOfParts + ":");
      }
      for (String tag : DataTypesWorkload.TAGS.subList(1, 3)) {
        move(cluster, workload, tag);
      }
      restartAll(cluster, workload);

      beforeFlush = Instant.now();
      for (int shard = 0; shard < SearchCluster.SHARDS; shard++) {
        flushAfter(beforeFlush, cluster.nodes.direct(cluster.primary(shard)));
      }
    }
    restore(RestoreRequest.at(StoreUrl.parse(store), beforeFlush), workload);
  }

  private static void start(SearchCluster cluster) throws Exception {
    cluster.start();
    for (TestNode node : cluster.nodes.nodes()) {
      node.await("INFO catalog", FEATURES);
      node.await("CLUSTER INFO", "cluster_state:ok");
    }
  }

  /** The old primary returns from a snapshot, while the other members have never loaded one. */
  private void failOver(SearchCluster cluster, DataTypesWorkload workload, int shard)
      throws Exception {
    int primary = cluster.primary(shard);
    save(cluster.nodes.node(primary));
    workload.steps(20);
    cluster.stop(primary);
    workload.use(cluster.nodes.endpoint((primary + 1) % SearchCluster.NODES));
    workDuring(
        cluster,
        workload,
        () -> {
          cluster.restart(primary);
          return true;
        });
  }

  /** Moves the slot of a tag to the next shard, and returns a connection to its primary. */
  private RespSocket move(SearchCluster cluster, DataTypesWorkload workload, String tag)
      throws Exception {
    int owner = 0;
    while (!cluster.nodes.node(cluster.primary(owner)).ask("EXISTS " + tag).equals(":1|")) {
      owner++;
    }
    int target = cluster.primary((owner + 1) % SearchCluster.SHARDS);
    workDuring(cluster, workload, () -> cluster.nodes.move(tag, target));
    return cluster.nodes.direct(target);
  }

  private static void restartAll(SearchCluster cluster, DataTypesWorkload workload)
      throws Exception {
    for (TestNode node : cluster.nodes.nodes()) {
      save(node);
    }
    workload.steps(20);
    cluster.nodes.close();
    start(cluster);
    workload.use(cluster.nodes.endpoint(0));
    checkAll(workload, shardsOf(cluster));
    workload.steps(50);
    checkAll(workload, shardsOf(cluster));
  }

  private static void flushAfter(Instant time, RespSocket primary) throws Exception {
    Eventually.holds(
        "the shard's clock passes " + time,
        () -> Long.parseLong(strings(primary.ask("TIME")).getFirst()) > time.getEpochSecond() + 1);
    check(primary, "FLUSHALL; ENGRAM ARCHIVE", "+OK|+OK|");
  }

  /** Restores into two shards, so that the keys are divided anew. */
  private void restore(RestoreRequest request, DataTypesWorkload workload) throws Exception {
    List<Path> files =
        new Restore(request).fetch(Files.createDirectory(root.resolve("files")), _ -> {});
    try (TestCluster cluster = new TestCluster(root.resolve("restored"))) {
      List<List<TestNode>> shards = new ArrayList<>();
      List<SeedFile.Shard> seeds = new ArrayList<>();
      for (String slots : List.of("0-8191", "8192-16383")) {
        List<TestNode> members = cluster.addShard(slots, 2);
        List<Path> directories = members.stream().map(node -> node.directory).toList();
        shards.add(members);
        seeds.add(
            new SeedFile.Shard(members.getFirst().shardId, SlotSet.parse(slots), directories));
      }
      SeedFile.plant(
          files, seeds, 1, DataCapacity.ofMemory(64 << 20), ModulePolicy.FAIL, ReadWatcher.NONE);
      cluster.node(0).start(DEBUG, "endpoint-port " + cluster.endpointPort(0));
      cluster.start(DEBUG);
      workload.use(cluster.endpoint(0));
      checkAll(workload, shards);
      workload.steps(50);
      checkAll(workload, shards);
    }
  }

  private static void save(TestNode node) {
    node.await("SAVE", "+OK|");
  }

  /** Runs the workload and, on any nodes, label queries until the event is over. */
  private void workDuring(SearchCluster cluster, DataTypesWorkload workload, Callable<?> event)
      throws Exception {
    List<String> answers = new ArrayList<>();
    for (String query : LABEL_QUERIES) {
      answers.add(reference.client.ask(query));
    }
    SearchCluster.Client client = cluster.new Client(SEED);
    FutureTask<?> task = inBackground(event);
    FutureTask<?> queries =
        inBackground(
            () -> {
              for (int i = 0; !task.isDone(); i = (i + 1) % answers.size()) {
                Object[] query = LABEL_QUERIES.get(i).split(" ", -1);
                assertEquals(answers.get(i), client.read(words(query)));
                Eventually.pause();
              }
              return true;
            });
    while (!task.isDone()) {
      workload.steps(1);
    }
    task.get();
    queries.get();
    workload.steps(20);
    checkAll(workload, shardsOf(cluster));
  }

  private static FutureTask<?> inBackground(Callable<?> work) {
    FutureTask<?> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static List<List<TestNode>> shardsOf(SearchCluster cluster) {
    return IntStream.range(0, SearchCluster.SHARDS)
        .mapToObj(
            shard -> SearchCluster.membersOf(shard).stream().map(cluster.nodes::node).toList())
        .toList();
  }

  /** Compares the primaries with the reference, and each replica with its primary. */
  private static void checkAll(DataTypesWorkload workload, List<List<TestNode>> shards)
      throws Exception {
    List<RespSocket> primaries = new ArrayList<>();
    for (List<TestNode> shard : shards) {
      RespSocket primary = TestCluster.awaitPrimary(shard).connect();
      primaries.add(primary);
      Map<String, String> expected = digests(primary);
      long index = appliedIndex(primary);
      for (TestNode node : TestCluster.awaitReplicas(shard)) {
        RespSocket replica = node.connect("READONLY");
        Eventually.holds(node.name + " catches up", () -> appliedIndex(replica) >= index);
        assertSameDigests(expected, digests(replica), node.name);
      }
    }
    workload.check(primaries);
  }

  private static long appliedIndex(RespSocket node) throws IOException {
    return number(node.ask("INFO raft"), "raft_applied_index:(\\d+)");
  }

  @Test
  void valuesOnFlashAnswerAlikeAndSurviveARestart() throws Exception {
    String flash = " --flash-size 64mb --flash-spill-all yes";
    DataTypesWorkload workload;
    try (LoneNode node = startAlone("flash", flash)) {
      workload = new DataTypesWorkload(SEED, reference.client, node.client);
      workload.createKeys();
      workload.steps(150);
      node.awaitReply("SAVE", "+OK|"::equals);
      workload.steps(50);
      workload.check(List.of(node.client));
      assertEquals(node.client.ask("DBSIZE"), ":" + node.number("flash", "tier_flash_items") + "|");
    }
    try (LoneNode node = startAlone("flash", flash)) {
      workload.use(node.client);
      workload.steps(50);
      workload.check(List.of(node.client));
    }
  }

  @Test
  void evictionRemovesWholeKeysAndReplayAgrees() throws Exception {
    Map<String, String> survivors;
    try (LoneNode node = startAlone("cache", "")) {
      RespSocket client = node.client;
      DataTypesWorkload workload = new DataTypesWorkload(SEED, reference.client, client);
      workload.createKeys();
      workload.steps(150);
      Map<String, String> before = digests(client);

      long limit = node.number("memory", "used_memory") + 100_000;
      check(client, "CONFIG SET maxmemory-policy allkeys-lru", "+OK|");
      survivors = before;
      for (int i = 0; survivors.size() > before.size() / 4; i++) {
        assertTrue(i < 1000, "never evicted: " + survivors.keySet());
        check(client, "CONFIG SET maxmemory " + limit, "+OK|");
        check(client, "SET filler" + i + " " + "x".repeat(20_000), "+OK|");
        // Otherwise a key could be evicted between two of the following reads.
        check(client, "CONFIG SET maxmemory 0", "+OK|");
        survivors = digests(client);
        survivors.keySet().retainAll(before.keySet());
        survivors.forEach((key, digest) -> assertEquals(before.get(key), digest, key));
        assertEquals(
            survivors.keySet().stream().filter(key -> key.matches(".*}\\d?")).sorted().toList(),
            strings(client.ask("TS.QUERYINDEX all=yes")));
      }
      survivors = digests(client);
    }
    try (LoneNode node = startAlone("cache", "")) {
      assertSameDigests(survivors, digests(node.client), "after the replay");
    }
  }
}
