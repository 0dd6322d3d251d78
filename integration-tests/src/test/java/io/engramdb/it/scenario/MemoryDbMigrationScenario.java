package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SampleService;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sample service follows the manual's steps from MemoryDB, and back. */
@Tag("long")
class MemoryDbMigrationScenario {
  private static final String USER = "shop";
  private static final String PASSWORD = "sesame";
  private static final String RESTRICTED =
      "bgrewriteaof bgsave config debug migrate module psync replicaof save shutdown slaveof sync";

  /** An application's user. The service's client needs INFO. */
  private static final String NO_PAUSE = "-@dangerous +info";

  @TempDir Path temp;

  @Test
  void everyCustomerMovesInAndOutAgain() throws Exception {
    ClusterOptions options =
        ClusterOptions.plain()
            .withTls()
            .withUser(USER, PASSWORD)
            .withShards(2)
            .with("--single-node")
            .with("--set", "maxmemory-policy=noeviction");
    try (Cluster engram = Cluster.start(options);
        RestrictedValkey old = new RestrictedValkey(temp.resolve("old"), engram, NO_PAUSE);
        SampleService before = old.startService();
        CustomerLoad load = CustomerLoad.start(before)) {
      load.awaitMore(100);
      List<String> source =
          List.of(
              "rediss://" + USER + "@127.0.0.1:" + old.port, "--source-ca", "" + engram.caFile());
      List<String> in = engramImport(source, "--dir", "" + engram.directory());
      cutOver(in, load);
      assertTrue(run(in, "--verify").startsWith("equal: "));

      try (SampleService after = SampleService.start(engram);
          CustomerLoad later = CustomerLoad.start(after);
          RestrictedValkey fresh = new RestrictedValkey(temp.resolve("new"), engram, "+@all")) {
        load.switchTo(after);
        load.verifyAllAreThere();
        later.awaitMore(50);
        later.stop();
        String from = "rediss://" + USER + "@127.0.0.1:" + engram.firstPort();
        String ca = "" + engram.caFile();
        List<String> back =
            engramImport(
                List.of(from, "--source-ca", ca, "--to", "127.0.0.1:" + fresh.port),
                "--to-ca",
                ca,
                "--to-user",
                USER);
        assertTrue(run(back, "--cut-over").contains("cut over: "));
        assertTrue(run(back, "--verify").startsWith("equal: "));
        try (SampleService again = fresh.startService()) {
          for (CustomerLoad each : List.of(load, later)) {
            each.switchTo(again);
            each.verifyAllAreThere();
          }
        }
      }
    }
  }

  private static List<String> engramImport(List<String> source, String... target) {
    return concat(concat(List.of("" + Settings.launcher(), "import"), source), List.of(target));
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static Map<String, String> passwords() {
    return Map.of("ENGRAM_SOURCE_PASSWORD", PASSWORD, "ENGRAM_PASSWORD", PASSWORD);
  }

  private static String run(List<String> command, String flag) {
    List<String> all = concat(command, List.of(flag));
    String out = Command.run(Cluster.CLI_LIMIT, Settings.root(), passwords(), all).orFail().out();
    return out.lines().toList().getLast();
  }

  private void cutOver(List<String> command, CustomerLoad load) throws Exception {
    Path output = temp.resolve("import.out");
    ProcessBuilder builder =
        new ProcessBuilder(concat(command, List.of("--cut-over")))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(passwords());
    Process process = builder.start();
    try {
      Await.until(
          "the import asks to stop the writers",
          Cluster.CLI_LIMIT,
          () -> !process.isAlive() || Files.readString(output).contains("stop the writers now"));
      load.awaitMore(50);
      assertTrue(process.isAlive(), Files.readString(output));
      load.stop();
      assertTrue(process.waitFor(Cluster.CLI_LIMIT.toSeconds(), TimeUnit.SECONDS));
      assertEquals(0, process.exitValue(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }

  /** A Valkey cluster of one shard with TLS, a user, and without MemoryDB's restricted commands. */
  private static final class RestrictedValkey implements AutoCloseable {
    final int port = FreePorts.one();
    private final Path caFile;
    private final Process process;

    /** It borrows a certificate of the Engram cluster. */
    RestrictedValkey(Path directory, Cluster engram, String rule) throws IOException {
      String program = System.getenv("VALKEY_SERVER");
      Assumptions.assumeTrue(program != null, "VALKEY_SERVER does not name a Valkey 9");
      caFile = engram.caFile();
      String key;
      try (Stream<Path> files = Files.list(caFile.getParent())) {
        key =
            files
                .map(Path::toString)
                .filter(file -> file.endsWith(".key") && !file.endsWith("ca.key"))
                .findAny()
                .orElseThrow();
      }
      List<String> lines =
          new ArrayList<>(
              List.of(
                  "bind 127.0.0.1",
                  "port 0",
                  "tls-port " + port,
                  "tls-cluster yes",
                  "tls-auth-clients no",
                  "tls-ca-cert-file " + caFile,
                  "tls-key-file " + key,
                  "tls-cert-file " + key.replaceFirst("key$", "crt"),
                  "cluster-enabled yes",
                  "cluster-announce-ip 127.0.0.1",
                  "dir " + Files.createDirectories(directory),
                  "save \"\"",
                  "notify-keyspace-events AE",
                  "user " + USER + " on >" + PASSWORD + " ~* &* +@all " + rule));
      for (String command : RESTRICTED.split(" ", -1)) {
        lines.add("rename-command " + command + " \"\"");
      }
      Path file = Files.write(directory.resolve("valkey.conf"), lines);
      process =
          new ProcessBuilder(program, file.toString())
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve("log").toFile())
              .start();
      try {
        awaitSlots();
      } catch (AssertionError e) {
        close();
        throw e;
      }
    }

    private void awaitSlots() {
      Endpoint endpoint = new Endpoint("127.0.0.1", port, Endpoint.trusting(caFile), null, null);
      Await.until(
          "Valkey serves all slots",
          Cluster.UP_LIMIT,
          () -> {
            try (RespClient client = RespClient.connect(endpoint)) {
              client.call("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
              return !client.call("DEL", "probe").isError();
            }
          });
    }

    SampleService startService() {
      return SampleService.start(List.of(port), USER, PASSWORD, caFile);
    }

    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }
}
