package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Builds;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.DataKeyFile;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.ManagedRegions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.SlotClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Search, change capture and regions of releases 0.3 and 0.4 keep working through an upgrade. */
@NullMarked
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FeatureUpgradeScenario {
  @TempDir static Path releases;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path temp;

  enum Release {
    V0_3,
    V0_4;

    Path launcher() throws IOException {
      return this == V0_3 ? Builds.withFeatures(releases) : Builds.withTransactions(releases);
    }
  }

  @ParameterizedTest
  @EnumSource
  void anIndexAndACursorFollowEveryWriteOfARollingUpgrade(Release release) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(temp.resolve("cluster"))) {
      cluster.useLauncher(release.launcher());
      cluster.up("--shards 2 --replicas 1 --heap 192m");
      cluster.useLauncher(Settings.launcher());
      assertEquals("ok", cluster.json("status").path("state").asText());
      try (SlotClient client = client(cluster.port(), 4);
          CheckedLoad load = new CheckedLoad(cluster)) {
        ask(client, "FT.CREATE docs ON JSON PREFIX 1 doc: SCHEMA $.n AS n NUMERIC").orFail();
        Documents documents = new Documents(client);
        try (Worker writer = Worker.start("documents", 1, _ -> documents.add())) {
          documents.awaitMore(writer);
          assertEquals(4, cluster.json("upgrade --wait-seconds 60").get("featureVersion").asInt());
          documents.awaitMore(writer);
          writer.stop();
        }
        load.finish(cluster);
      }
    }
  }

  /** Checks after each new document that a search and a change cursor find all of them. */
  private static final class Documents {
    private final SlotClient client;
    private final AtomicInteger count = new AtomicInteger();
    private final Set<String> captured = new HashSet<>();
    private final String firstCursor;
    private String cursor;

    Documents(SlotClient client) {
      this.client = client;
      firstCursor = ask(client, "CHANGES START NOW MATCH doc:*").text();
      cursor = firstCursor;
    }

    /** Makes the next check read all changes again. */
    void rewind() {
      cursor = firstCursor;
      captured.clear();
    }

    void add() {
      int number = count.get() + 1;
      String document = "{\"n\":@,\"t\":\"kept\",\"v\":[@]}".replace("@", "" + number);
      ask(client, "JSON.SET doc:" + number + " $ " + document).orFail();
      assertEquals(number, ask(client, "FT.SEARCH docs * LIMIT 0 0").items().getFirst().number());
      Await.until("the cursor has doc:" + number, Cluster.HEAL_LIMIT, () -> read() == number);
      count.set(number);
      Await.pause(Duration.ofMillis(50).toNanos());
    }

    private int read() {
      List<Reply> page = ask(client, "CHANGES READ " + cursor).items();
      cursor = page.getFirst().text();
      for (Reply event : page.get(1).items()) {
        List<Reply> fields = event.items();
        for (int i = 0; i < fields.size(); i += 2) {
          if (fields.get(i).text().equals("keys")) {
            captured.addAll(fields.get(i + 1).texts());
          }
        }
      }
      return captured.size();
    }

    void awaitMore(Worker writer) {
      int goal = count.get() + 20;
      Await.until(
          "documents are added",
          Cluster.HEAL_LIMIT,
          () -> {
            writer.checkHealthy();
            return count.get() >= goal;
          });
    }
  }

  @ParameterizedTest
  @EnumSource
  void regionsAgreeWhileOnlyOneIsUpgraded(Release release) throws IOException {
    try (ManagedRegions regions = new ManagedRegions(temp.resolve("regions"))) {
      regions.all().useLauncher(release.launcher());
      regions.all().run(regions.up("--regions 2 --single-node"));
      regions.all().useLauncher(Settings.launcher());
      writeInBoth(regions, 1);
      regions.region(1).run("upgrade --wait-seconds 60");
      writeInBoth(regions, 2);
      regions.region(2).run("upgrade --wait-seconds 60");
      writeInBoth(regions, 3);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aStoppedEncryptedClusterOpensWithItsIndexAndCursor(Release release) throws IOException {
    DataKeyFile key = DataKeyFile.create(temp.resolve("key"));
    try (ManagedCluster cluster = new ManagedCluster(temp.resolve("cluster"))) {
      cluster.useLauncher(release.launcher());
      cluster.up("--single-node --heap 256m --data-key-file " + key.path());
      try (SlotClient client = client(cluster.port(), 1)) {
        ask(
            client,
            "FT.CREATE docs ON JSON PREFIX 1 doc: SCHEMA $.n AS n NUMERIC $.t AS t TEXT"
                + " $.v AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
        Documents documents = new Documents(client);
        for (String place : List.of("snapshot", "log")) {
          IntStream.range(0, 10).forEach(_ -> documents.add());
          ask(client, "BF.ADD filter " + place);
          if (place.equals("snapshot")) {
            call(cluster, "SAVE").orFail();
          }
        }
        cluster.run("down");

        cluster.useLauncher(Settings.launcher());
        cluster.run("up");
        documents.rewind();
        documents.add();
        assertEquals(21, ask(client, "FT.SEARCH docs kept LIMIT 0 0").items().getFirst().number());
        // These four bytes are the vector [12.08], and each document's vector is its number.
        String query = "*=>[KNN 1 @v $q]";
        List<Reply> nearest =
            call(
                    cluster,
                    "FT.SEARCH",
                    "docs",
                    query,
                    "PARAMS",
                    "2",
                    "q",
                    "AAAA",
                    "NOCONTENT",
                    "DIALECT",
                    "2")
                .items();
        assertEquals("doc:12", nearest.getLast().text());
        assertEquals(
            List.of(1L, 1L, 0L),
            ask(client, "BF.MEXISTS filter snapshot log other").items().stream()
                .map(Reply::number)
                .toList());
      }
    }
  }

  private static Reply call(ManagedCluster cluster, String... command) throws IOException {
    try (RespClient client = RespClient.connect(cluster.endpoint())) {
      return client.call(command);
    }
  }

  @ParameterizedTest
  @EnumSource
  void stoppedRegionsDeliverWhatTheyHadNotSent(Release release) throws IOException {
    try (ManagedRegions regions = new ManagedRegions(temp.resolve("regions"))) {
      Path earlier = release.launcher();
      regions.all().useLauncher(earlier);
      regions.all().run(regions.up("--regions 2 --single-node"));
      writeInBoth(regions, 1);
      regions.all().run("down");
      for (int region : List.of(1, 2)) {
        regions.region(region).useLauncher(earlier);
        regions.region(region).run("up");
        try (SlotClient client = client(regions.port(region), 1)) {
          write(client, 2);
        }
        regions.region(region).run("down");
      }
      regions.all().useLauncher(Settings.launcher());
      regions.all().run("up");
      writeInBoth(regions, 3);
    }
  }

  @ParameterizedTest
  @EnumSource
  void theEarlierReleaseStartsFromExportedSnapshots(Release release) throws IOException {
    List<String> files = new ArrayList<>();
    String store = "file:" + temp.resolve("store");
    try (ManagedCluster cluster = new ManagedCluster(temp.resolve("cluster"))) {
      int endpointPort = cluster.port() + 20;
      cluster.up("--single-node --heap 192m --endpoint-port " + endpointPort);
      try (SlotClient endpoint = client(endpointPort, 1)) {
        // Is answered once the feature version has risen.
        ask(endpoint, "CMS.INITBYDIM sketch 1 1");
        ask(endpoint, "DEL sketch");
        ask(endpoint, "MSET a 1 b 2");
      }
      cluster.run("scale --shards 2");
      cluster.run("snapshot create " + store);
      for (String shard : List.of("shard-1", "shard-2")) {
        files.add(temp.resolve(shard + ".rdb").toString());
        cluster
            .engram("snapshot export %s/%s newest file:%s".formatted(store, shard, files.getLast()))
            .orFail();
      }
    }
    try (ManagedCluster restored = new ManagedCluster(temp.resolve("restored"))) {
      restored.useLauncher(release.launcher());
      restored.up("--single-node --heap 192m --from-rdb " + String.join(",", files));
      try (SlotClient client = client(restored.port(), 1)) {
        assertEquals("12", ask(client, "GET a").text() + ask(client, "GET b").text());
      }
    }
  }

  private static void write(SlotClient client, int round) {
    // Finds the primary, so that each write is sent once.
    ask(client, "EXISTS n");
    List.of(
            "INCR n",
            "RPUSH list a b c",
            "LTRIM list 1 -1",
            "SADD set a b c d" + round,
            "SPOP set 2",
            "XADD stream * field value",
            "BF.ADD filter item" + round,
            "JSON.SET doc $ {\"list\":[]}",
            "JSON.ARRAPPEND doc $.list 1",
            "SET brief value PX 50")
        .forEach(command -> ask(client, command));
  }

  private static void writeInBoth(ManagedRegions regions, int round) {
    try (SlotClient first = client(regions.port(1), 1);
        SlotClient second = client(regions.port(2), 1)) {
      write(first, round);
      write(second, round);
      for (SlotClient client : List.of(first, second)) {
        Await.until(
            "both increments have arrived",
            Cluster.HEAL_LIMIT,
            () -> ask(client, "GET n").number() == 2L * round);
      }
    }
    regions.awaitAgreement(Cluster.HEAL_LIMIT);
  }

  private static SlotClient client(int firstPort, int nodes) {
    List<Integer> ports = IntStream.range(firstPort, firstPort + nodes).boxed().toList();
    return new SlotClient(Endpoint.plain(firstPort), ports, Cluster.HEAL_LIMIT);
  }

  /** Repeats the command until a node answers it without an error. */
  private static Reply ask(SlotClient client, String command) {
    return Await.value(
        () -> command + " is answered",
        Cluster.HEAL_LIMIT,
        () -> Optional.ofNullable(client.call(command.split(" ", -1))));
  }
}
