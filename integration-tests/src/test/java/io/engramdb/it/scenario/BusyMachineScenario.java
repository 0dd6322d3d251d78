package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.BusyLoops;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.SlotClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands with their default limits succeed beside 16 busy loops. */
@Tag("long")
class BusyMachineScenario {
  private static final int KEYS = 100;

  @TempDir Path temp;
  private Path directory;
  private ManagedCluster cluster;

  @BeforeEach
  void prepare() {
    directory = temp.resolve("cluster");
    cluster = new ManagedCluster(directory);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void up() {
    runBusy("up", "--port", "" + cluster.port());
    write(cluster);
    assertKeys();
  }

  @Test
  void restartOfTwoShards() {
    cluster.run("up --shards 2 --port " + cluster.port());
    write(cluster);
    cluster.run("down");
    runBusy("up");
    assertKeys();
  }

  @Test
  void scale() throws IOException {
    cluster.run("up --port " + cluster.port());
    write(cluster);
    runBusy("scale", "--shards", "2");
    assertKeys();
    try (RespClient client = RespClient.connect(cluster.endpoint())) {
      assertEquals(2, client.call("CLUSTER", "SLOTS").items().size());
    }
  }

  @Test
  void restore() {
    String store = "file:" + temp.resolve("store");
    try (ManagedCluster source = new ManagedCluster(temp.resolve("source"))) {
      source.run("up --port " + source.port());
      write(source);
      Command.run(
              Cluster.CLI_LIMIT,
              Settings.launcher().toString(),
              "snapshot",
              "create",
              store,
              "--dir=" + temp.resolve("source"))
          .orFail();
    }
    runBusy("restore", store, "--port", "" + cluster.port());
    assertKeys();
  }

  private void runBusy(String... arguments) {
    List<String> words = new ArrayList<>(List.of(Settings.launcher().toString()));
    words.addAll(List.of(arguments));
    words.add("--dir=" + directory);
    try (BusyLoops _ = BusyLoops.start()) {
      System.out.println(Command.run(BusyLoops.LIMIT, null, Map.of(), words).orFail());
    }
  }

  private static void write(ManagedCluster target) {
    try (SlotClient client = connect(target)) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals("OK", call(client, "SET", "key:" + i, "value:" + i).text());
      }
    }
  }

  private void assertKeys() {
    try (SlotClient client = connect(cluster)) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals("value:" + i, call(client, "GET", "key:" + i).text());
      }
    }
  }

  private static SlotClient connect(ManagedCluster target) {
    return new SlotClient(target.endpoint(), List.of(target.port()), RespClient.DEFAULT_LIMIT);
  }

  private static Reply call(SlotClient client, String... words) {
    return Await.value(
        "an answer to " + List.of(words),
        Cluster.HEAL_LIMIT,
        () -> Optional.ofNullable(client.call(words)));
  }
}
