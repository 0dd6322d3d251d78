package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SampleService;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A user without privileges, Java or Maven runs Engram from the tarball, the Debian package and a
 * clone: a Redis client and the sample service through failovers, and restores.
 */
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

    use(user, user.home().resolve("engram"), user.home());
  }

  @Test
  void debianPackage() throws IOException {
    Path file = Artifacts.build("--format=deb", "--output=" + directory);
    try (InstalledPackage installed = new InstalledPackage(file, directory.resolve("overlays"))) {
      BareAccount user = new BareAccount(directory, installed.enter());

      use(user, Path.of("/usr/bin/engram"), Path.of("/opt/engram"));
    }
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

    use(user, clone.resolve("engram"), user.home());
  }

  private void use(BareAccount user, Path program, Path installation) throws IOException {
    Path launcher = user.wrap(program, RdbInBucket.ENVIRONMENT);
    String store = "file:" + user.home().resolve("backups");
    Path first = user.home().resolve("first");
    try (ManagedCluster cluster = cluster(launcher, first)) {
      cluster.up("--heap 128m --tls");
      assertEquals("OK", call(cluster, "EVAL", "return redis.call('SET', KEYS[1], 'a')", "1", "k"));
      assertLoadsFrom(installation, cluster.servers().getFirst());

      Path authority = first.resolve("tls/ca.crt");
      serveCustomersThroughAFailover(cluster, authority);
      try (SidecarCounter counter = new SidecarCounter(launcher, cluster, authority, directory)) {
        counter.countAround(() -> cluster.kill(primary(cluster)));
      }
      cluster.run("up");
      assertEquals("a", call(cluster, "GETSET", "k", "b"));
      cluster.run("snapshot create " + store);
    }
    try (ManagedCluster restored = cluster(launcher, user.home().resolve("second"))) {
      restored.up("--heap 128m --single-node --restore " + store);
      assertEquals("b", call(restored, "GET", "k"));
    }
    try (RdbInBucket file = new RdbInBucket(directory.resolve("s3"), "greeting", "from Redis");
        ManagedCluster restored = cluster(launcher, user.home().resolve("third"))) {
      restored.up("--heap 128m --restore " + file.url());
      assertEquals("from Redis", call(restored, "GET", "greeting"));
    }
  }

  private static void serveCustomersThroughAFailover(ManagedCluster cluster, Path authority)
      throws IOException {
    List<Integer> ports =
        cluster.members().stream().map(ManagedCluster.Member::port).filter(p -> p != 0).toList();
    try (SampleService service =
        SampleService.start(
            ports, cluster.endpoint().user(), cluster.endpoint().password(), authority)) {
      SampleService.Answer created = service.post(Map.of("name", "Ada", "email", "a@example.org"));
      assertEquals(201, created.status(), created::toString);

      ManagedCluster.Member before = primary(cluster);
      cluster.run("failover");
      assertNotEquals(before, primary(cluster));

      SampleService.Answer read = service.get("/customers/" + created.body().path("id").asText());
      assertEquals(created.body(), read.body());
    }
  }

  private static ManagedCluster cluster(Path launcher, Path directory) {
    ManagedCluster cluster = new ManagedCluster(directory);
    cluster.useLauncher(launcher);
    return cluster;
  }

  private static void assertLoadsFrom(Path root, ProcessHandle server) throws IOException {
    List<String> mapped = Files.readAllLines(Path.of("/proc/" + server.pid() + "/maps"));
    for (String file : List.of("libjvm.so", "engram.aot", "libnetty_transport_native_epoll")) {
      assertTrue(
          mapped.stream().anyMatch(line -> line.contains(root + "/") && line.contains(file)), file);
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
