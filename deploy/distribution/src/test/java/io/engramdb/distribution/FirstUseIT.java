package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A user without privileges, Java or Maven runs a cluster from the tarball and from a clone. */
@NullMarked
@Tag("long")
@Tag("install")
class FirstUseIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void tarball() throws IOException {
    BareAccount user = new BareAccount(directory);
    Path tarball = Artifacts.build("--format=tarball", "--output=" + directory);
    user.run("tar", "-xzf", tarball.toString());
    user.run("mv", Artifacts.topDirectory(tarball), "my database");
    user.run("ln", "-s", "my database/bin/engram", "engram");
    user.run("chmod", "-R", "a-w", "my database");

    failOverAndRestore(user, user.home().resolve("engram"));
  }

  /** Clones the committed state, and downloads a JDK, Maven and the libraries. */
  @Test
  void gitClone() throws IOException {
    BareAccount user = new BareAccount(directory);
    Path clone = user.home().resolve("my clone");
    Artifacts.run("git", "clone", "-q", "--depth=1", "file://" + Settings.root(), clone.toString());
    Artifacts.run("chown", "-R", "--reference=" + user.home(), clone.toString());
    // Installs and builds, which may take longer than the harness allows a command.
    user.run("my clone/engram", "up", "--help");
    user.run("my clone/.mvn/aot-cache");

    failOverAndRestore(user, clone.resolve("engram"));
  }

  private static void failOverAndRestore(BareAccount user, Path program) throws IOException {
    Path launcher = user.wrap(program);
    String store = "file:" + user.home().resolve("backups");
    try (ManagedCluster cluster = new ManagedCluster(user.home().resolve("first"))) {
      cluster.useLauncher(launcher);
      cluster.up("--heap 128m --tls");
      assertEquals("OK", call(cluster, "EVAL", "return redis.call('SET', KEYS[1], 'a')", "1", "k"));
      assertLoadsFrom(user.home(), cluster.servers().getFirst());

      ManagedCluster.Member before = primary(cluster);
      cluster.run("failover");
      assertNotEquals(before, primary(cluster));
      assertEquals("a", call(cluster, "GETSET", "k", "b"));
      cluster.run("snapshot create " + store);
    }
    try (ManagedCluster restored = new ManagedCluster(user.home().resolve("second"))) {
      restored.useLauncher(launcher);
      restored.up("--heap 128m --single-node --restore " + store);
      assertEquals("b", call(restored, "GET", "k"));
    }
  }

  private static void assertLoadsFrom(Path home, ProcessHandle server) throws IOException {
    List<String> mapped = Files.readAllLines(Path.of("/proc/" + server.pid() + "/maps"));
    for (String file : List.of("libjvm.so", "engram.aot", "libnetty_transport_native_epoll")) {
      assertTrue(
          mapped.stream().anyMatch(line -> line.contains(home + "/") && line.contains(file)), file);
    }
  }

  private static ManagedCluster.Member primary(ManagedCluster cluster) {
    return Await.value("a primary", Duration.ofMinutes(1), () -> cluster.primary(1));
  }

  private static String call(ManagedCluster cluster, String... command) throws IOException {
    try (RespClient client =
        RespClient.connect(cluster.endpoint().withPort(primary(cluster).port()))) {
      return client.call(command).text();
    }
  }
}
