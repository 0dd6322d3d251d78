package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.DataKeyFile;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.Worker;
import io.engramdb.it.scenario.PlaintextSearch.Form;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches all files of a cluster for known values, with and without a data key. */
@NullMarked
@Tag("long")
class EncryptionScenario {
  /** Within the cluster's reserved ports. */
  private static final int ENDPOINT_OFFSET = 20;

  private static final String OPTIONS =
      "--shards-per-node 2 --heap 192m --flash-size 64m --set flash-spill-all=yes";

  private final KnownValues values = new KnownValues();
  private final Path temp;
  private final Path directory;
  private final DataKeyFile key;

  EncryptionScenario(@TempDir Path temp) throws IOException {
    this.temp = temp.toRealPath();
    directory = this.temp.resolve("cluster");
    key = DataKeyFile.create(this.temp.resolve("data.key"));
  }

  @Test
  void withAKeyNoFileEverHoldsAKnownValue() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory)) {
      create(cluster, "--single-node --data-key-file " + key.path());
      assertEquals(Set.of(), searchWhileUsingEveryForm(cluster));
      assertTrue(cluster.attempt("doctor").out().contains("PASS     encryption"));
      refusesOtherKeys(cluster);
      cluster.run("down --snapshot");
      refusesOtherKeys(cluster);
      aServerWithAnotherKeyChangesNothing();
      assertEquals(Set.of(), newSearch(directory).searchDirectory().hits());
    }
    Path copy = temp.resolve("restored");
    try (ManagedCluster restored = new ManagedCluster(copy)) {
      PlaintextSearch search = newSearch(copy);
      try (Worker _ = Worker.start("search", 1, _ -> searchAndPause(search))) {
        restored.up(
            "--single-node --heap 256m --restore %s --to-time newest --data-key-file %s"
                    .formatted(store(), key.path())
                + endpoint(restored));
      }
      verify(restored);
      assertEquals(Set.of(), search.searchDirectory().hits());
    }
  }

  @Test
  void plaintextIsFoundUntilEncryptionIsSwitchedOnAndTheKeyRotates() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory)) {
      create(cluster, "--replicas 1");
      Set<String> missed = expectedWithoutKey();
      missed.removeAll(searchWhileUsingEveryForm(cluster));
      assertEquals(Set.of(), missed);
      awaitSpreadPrimaries(cluster);
      assertEquals("off", encryption(cluster).path("state").asText());

      try (CheckedLoad load = new CheckedLoad(cluster)) {
        cluster.run("up --data-key-file " + key.path());
        awaitSpreadPrimaries(cluster);
        String first = awaitKeyOtherThan(cluster, "");
        assertEquals(Set.of(), newSearch(directory).searchDirectory().hits());
        load.awaitWrites();
        key.addKey();
        awaitKeyOtherThan(cluster, first);
        key.dropOldKeys();
        load.finish(cluster);
        cluster.servers().forEach(ProcessHandle::destroyForcibly);
        Await.until(
            "the servers have ended", Cluster.HEAL_LIMIT, () -> cluster.servers().isEmpty());
        cluster.run("up");
        load.verify(cluster);
      }
      verify(cluster);
      assertEquals(Set.of(), newSearch(directory).searchDirectory().hits());
    }
  }

  /** Spools are always encrypted. */
  private static Set<String> expectedWithoutKey() {
    Set<String> expected = new TreeSet<>(List.of("INDEX graph", "MESSAGES key", "MESSAGES number"));
    for (Form form : List.of(Form.LOG, Form.SNAPSHOT, Form.EXPORT, Form.STORE)) {
      KnownValues.KINDS.forEach(kind -> expected.add(form + " " + kind));
    }
    List.of("string", "json", "text", "vector", "stream")
        .forEach(kind -> expected.add(Form.FLASH + " " + kind));
    return expected;
  }

  private void create(ManagedCluster cluster, String options) {
    cluster.up(String.join(" ", OPTIONS, options, "--snapshot-store", store()) + endpoint(cluster));
  }

  private String store() {
    return "file:" + directory.resolve("store");
  }

  private static String endpoint(ManagedCluster cluster) {
    return " --endpoint-port " + (cluster.port() + ENDPOINT_OFFSET);
  }

  /** Also looks for the key itself. */
  private PlaintextSearch newSearch(Path root) throws IOException {
    Map<String, String> needles = new HashMap<>(values.byKind());
    needles.put("data key", key.keys().getFirst());
    return new PlaintextSearch(root, needles);
  }

  private static void searchAndPause(PlaintextSearch search) {
    search.searchDirectory();
    Await.pause();
  }

  private Set<String> searchWhileUsingEveryForm(ManagedCluster cluster) throws IOException {
    PlaintextSearch search = newSearch(directory);
    try (RespClient client = connect(cluster)) {
      values.write(client);
    }
    int primary = cluster.primary(1).orElseThrow().port();
    try (RespClient replica = RespClient.connect(cluster.endpoint().withPort(primary))) {
      // It reads nothing, so its full sync stays in progress.
      replica.send("PSYNC", "?", "-1");
      replica.flush();
      Await.until(
          "a snapshot, flash tables and a graph are written",
          Cluster.HEAL_LIMIT,
          () ->
              search
                  .searchDirectory()
                  .searched()
                  .containsAll(List.of(Form.SNAPSHOT, Form.FLASH, Form.INDEX)));
      cluster.run("snapshot create " + store());
      search.searchDirectory().searchUnlinked(cluster.servers(), _ -> true);
    }
    // Spools last only a moment, so their search does not wait for that of other files.
    try (Worker _ =
        Worker.start(
            "search",
            2,
            worker -> {
              search.searchUnlinked(
                  cluster.servers(), form -> (form == Form.SPOOL) == (worker == 0));
              Await.pause();
            })) {
      cluster.run("scale --shards 2");
    }
    verify(cluster);
    assertEquals(EnumSet.allOf(Form.class), search.searchDirectory().searched());
    return search.hits();
  }

  private void refusesOtherKeys(ManagedCluster cluster) throws IOException {
    String description = Files.readString(directory.resolve("cluster.json"));
    List<ProcessHandle> servers = cluster.servers();
    Path other = DataKeyFile.create(temp.resolve("other.key")).path();
    assertRefused(cluster, "up --shards 3 --data-key-file " + other, "is encrypted with key");
    Path aside = Files.move(key.path(), temp.resolve("aside.key"));
    assertRefused(cluster, "scale --replicas 1", "there is no key file");
    Files.move(other, key.path());
    assertRefused(cluster, "up", "is encrypted with key");
    Files.delete(key.path());
    Files.move(aside, key.path());
    assertEquals(description, Files.readString(directory.resolve("cluster.json")));
    assertEquals(servers, cluster.servers());
  }

  private void aServerWithAnotherKeyChangesNothing() throws IOException {
    Path member = directory.resolve("node-a");
    Path other = DataKeyFile.create(temp.resolve("other.key")).path();
    Map<Path, Integer> before = checksums(member);
    Command.Result result =
        Command.run(
            Cluster.CLI_LIMIT,
            Settings.launcher().toString(),
            "node",
            member.resolve("engram.conf").toString(),
            "--logfile=",
            "--data-key-file=" + other);
    assertTrue(result.toString().contains("is encrypted with key"), result::toString);
    assertTrue(before.keySet().stream().anyMatch(file -> file.toString().endsWith(".graph")));
    assertEquals(before, checksums(member));
  }

  private static Map<Path, Integer> checksums(Path directory) throws IOException {
    Map<Path, Integer> checksums = new HashMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        checksums.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return checksums;
  }

  private static void assertRefused(ManagedCluster cluster, String command, String cause) {
    Command.Result result = cluster.attempt(command);
    assertEquals(1, result.exitCode(), result::toString);
    assertTrue(result.err().contains(cause), result::toString);
  }

  /**
   * Scaling or a rolling restart can leave both primaries in one process. One then moves, and
   * {@code status} fails in the moment in which its shard has no primary.
   */
  private static void awaitSpreadPrimaries(ManagedCluster cluster) {
    Await.until(
        "the primaries are in different processes",
        Cluster.HEAL_LIMIT,
        () -> {
          String first = cluster.primary(1).orElseThrow().process();
          return !first.equals(cluster.primary(2).orElseThrow().process());
        });
  }

  private static JsonNode encryption(ManagedCluster cluster) throws IOException {
    return cluster.json("status").path("encryption");
  }

  private static String awaitKeyOtherThan(ManagedCluster cluster, String earlier) {
    return Await.value(
        "all files have the new key",
        Cluster.HEAL_LIMIT,
        () ->
            Optional.of(encryption(cluster))
                .filter(status -> status.path("state").asText().equals("on"))
                .map(status -> status.path("key").asText())
                .filter(id -> !id.equals(earlier)));
  }

  private void verify(ManagedCluster cluster) throws IOException {
    try (RespClient client = connect(cluster)) {
      values.verify(client);
    }
  }

  private static RespClient connect(ManagedCluster cluster) throws IOException {
    return RespClient.connect(
        cluster.endpoint().withPort(cluster.port() + ENDPOINT_OFFSET), Cluster.HEAL_LIMIT);
  }
}
