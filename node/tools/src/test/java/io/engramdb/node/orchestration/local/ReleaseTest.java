package io.engramdb.node.orchestration.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.WaitLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** An installation of version 1.9.0 meets a member of another build. */
class ReleaseTest {
  private static final String HOME = "engram.home";
  private static final long FEATURES = BuildInfo.FEATURE_VERSION;

  @TempDir Path root;
  private final String previousHome = System.getProperty(HOME);
  private ClusterDirectory files;
  private LocalCluster cluster;

  @BeforeEach
  void install() throws IOException {
    Path target = Files.createDirectories(root.resolve("node/target/lib")).getParent();
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, "1.9.0");
    new JarOutputStream(Files.newOutputStream(target.resolve("node-1.9.0.jar")), manifest).close();
    System.setProperty(HOME, root.toString());
    files = new ClusterDirectory(root.resolve("cluster"));
    files.write(ClusterPlan.create(Samples.settings(2)));
    cluster = new LocalCluster(root.resolve("cluster"), _ -> {});
  }

  @AfterEach
  void uninstall() {
    if (previousHome == null) {
      System.clearProperty(HOME);
    } else {
      System.setProperty(HOME, previousHome);
    }
  }

  @Test
  void olderAndEqualReleasesAreOutdated() throws Exception {
    for (String version : List.of("1.8.12", "1.9.0-SNAPSHOT", "1.9.0")) {
      withMember(new Release(version, FEATURES), () -> assertTrue(cluster.outdated(), version));
    }
  }

  @Test
  void newerReleasesAreNotRestarted() throws Exception {
    for (Release newer :
        List.of(new Release("1.10.0", FEATURES), new Release("1.9.0", FEATURES + 1))) {
      withMember(
          newer,
          () -> {
            assertFalse(cluster.outdated());
            assertRefused(cluster::planUpgrade);
            assertRefused(() -> cluster.upgrade(WaitLimit.fixed(Duration.ZERO)));
            assertRefused(() -> cluster.update(cluster.settings()));
            assertEquals(Operation.NONE, files.operation());
          });
    }
  }

  private static void assertRefused(Executable action) {
    String message = assertThrows(AdminException.class, action).getMessage();
    assertTrue(message.contains("newer than the installed 1.9.0"), message);
  }

  /** Runs a check while a shell with a member's command line waits for its input. */
  private void withMember(Release release, Runnable check) throws Exception {
    ClusterMember member = files.read().members().getFirst();
    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                "read line",
                "sh",
                "-Dengram.build=other",
                release.flag(),
                "cli.EngramMain",
                "node",
                files.configFile(member).toString())
            .start();
    try {
      assertTrue(
          Poll.until(
              Duration.ofSeconds(10), () -> new MemberProcess(files, member).find().isPresent()));
      check.run();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
