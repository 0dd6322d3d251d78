package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.orchestration.ClusterBackup;
import io.engramdb.node.orchestration.ClusterConnection;
import io.engramdb.node.orchestration.SnapshotDownload;
import io.engramdb.node.restore.RebuiltSnapshots;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.node.restore.RestoredKeys;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients transfer between accounts on three shards, and every backup keeps the total of 0. */
@Tag("long")
@NullMarked
class BankRestoreTest {
  private static final int ACCOUNTS = 12;
  private static final int CLIENTS = 6;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final AdminCredentials ANONYMOUS =
      new AdminCredentials(null, null, false, null, null, null);

  @TempDir Path root;
  private TestCluster cluster;
  private final AtomicLong transfers = new AtomicLong();
  private volatile boolean stopped;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(root, 3);
    for (int node = 0; node < 3; node++) {
      cluster.start(
          node,
          List.of(node),
          "cluster-enabled yes",
          "cluster-slots " + SlotSet.share(node, 3),
          "snapshot-store " + folder("store", node),
          "snapshot-window \"\"");
    }
    cluster.start();
    for (int node = 0; node < 3; node++) {
      cluster.await(node, "CLUSTER INFO", "cluster_known_nodes:3");
    }
    for (int account = 0; account < ACCOUNTS; account++) {
      check(cluster.endpoint(0), "SET account" + account + " 0", "+OK|");
    }
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  private StoreUrl store(String name) {
    return StoreUrl.parse("file:" + root.resolve(name));
  }

  private StoreUrl folder(String name, int node) {
    return store(name).child("shard-" + (node + 1));
  }

  @Test
  void everyRestoreKeepsTheTotal() throws Exception {
    long fromMs;
    long toMs;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> clients = new ArrayList<>();
      try {
        for (int i = 0; i < CLIENTS; i++) {
          RespSocket client = cluster.endpoint(i % 3);
          SplittableRandom random = new SplittableRandom(i);
          clients.add(threads.submit(() -> transfer(client, random)));
        }
        awaitTransfers();
        fromMs = System.currentTimeMillis();
        for (int account = 0; account < 3; account++) {
          moveAccount(account);
        }
        takeSnapshotsInTurn();
        takeManualSnapshots();
        toMs = System.currentTimeMillis();
        for (int node = 0; node < 3; node++) {
          awaitTransfers();
          check(cluster.direct(node), "ENGRAM ARCHIVE", "+OK|");
        }
        assertTrue(restore(RestoreRequest.newest(store("store"))).contains("is moved back"));
      } finally {
        stopped = true;
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 12; i++) {
      Instant time = Instant.ofEpochMilli(random.nextLong(fromMs, toMs));
      restore(RestoreRequest.at(store("store"), time));
    }
    RestoreRequest daily = RestoreRequest.of(List.of(store("store")));
    assertTrue(restore(daily).contains("so the archive brings all to"));
    RebuiltSnapshots copy =
        new RebuiltSnapshots(daily, 3, Files.createDirectory(root.resolve("scratch")));
    for (int node = 0; node < 3; node++) {
      try (SnapshotStore store = SnapshotStore.open(folder("copy", node))) {
        copy.publish(node, store);
      }
    }
    checkSetWithoutArchive("copy");
    checkSetWithoutArchive("manual");
  }

  private boolean transfer(RespSocket client, SplittableRandom random) throws IOException {
    while (!stopped) {
      String commands =
          String.format(
              Locale.ROOT,
              "MULTI; DECRBY account%d 3; INCRBY account%d 2; INCR account%d; EXEC",
              random.nextInt(ACCOUNTS),
              random.nextInt(ACCOUNTS),
              random.nextInt(ACCOUNTS));
      String reply = pipeline(client, commands);
      assertTrue(reply.contains("|*3|"), reply);
      transfers.incrementAndGet();
    }
    return true;
  }

  private void awaitTransfers() throws Exception {
    long wanted = transfers.get() + 5 * CLIENTS;
    Eventually.holds("transfers commit", () -> transfers.get() >= wanted);
  }

  private void moveAccount(int account) throws Exception {
    String key = "account" + account;
    int target = cluster.direct(0).ask("EXISTS " + key).startsWith("-MOVED") ? 0 : 1;
    cluster.move(key, target);
    awaitTransfers();
  }

  /** As the daily ones, which no shard coordinates with the others. */
  private void takeSnapshotsInTurn() throws Exception {
    for (int node = 0; node < 3; node++) {
      try (AdminClient admin =
              AdminClient.connect("127.0.0.1", cluster.node(node).port, ANONYMOUS);
          SnapshotStore store = SnapshotStore.open(folder("store", node))) {
        SnapshotDownload.publish(admin, 0, store, LIMIT);
      }
      awaitTransfers();
    }
  }

  private void takeManualSnapshots() {
    List<HostPort> seeds = List.of(new HostPort("127.0.0.1", cluster.node(0).port));
    try (ClusterConnection connection = new ClusterConnection(seeds, ANONYMOUS)) {
      assertEquals(3, new ClusterBackup(connection, LIMIT, _ -> {}).run(store("manual")).size());
    }
  }

  /** Also the keys alone, which is what exports have, keep the total. */
  private void checkSetWithoutArchive(String name) throws IOException {
    assertFalse(restore(RestoreRequest.of(List.of(store(name)))).contains("archive"));
    Map<String, Long> accounts = new TreeMap<>();
    for (int node = 0; node < 3; node++) {
      try (SnapshotStore store = SnapshotStore.open(folder(name, node))) {
        assertEquals(1, store.list().size());
        accounts.putAll(RestoredKeys.countersIn(store, store.list().getFirst()));
      }
    }
    checkTotal(accounts, name);
  }

  private String restore(RestoreRequest request) throws IOException {
    RestoredKeys restored = RestoredKeys.of(request, root);
    checkTotal(restored.counters(), restored.output());
    return restored.output();
  }

  private static void checkTotal(Map<String, Long> accounts, String context) {
    String message = accounts + "\n" + context;
    assertEquals(ACCOUNTS, accounts.size(), message);
    assertEquals(0, accounts.values().stream().mapToLong(Long::longValue).sum(), message);
    assertTrue(accounts.values().stream().anyMatch(balance -> balance != 0), message);
  }
}
