package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.Settings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member with TLS gets no CPU in the middle of the self-tests of its start. */
@Tag("long")
class SlowStartScenario {
  private static final Duration PAUSE = Duration.ofSeconds(22);

  @Test
  void aPausedStartIsOnlySlow(@TempDir Path temp) throws Exception {
    try (Cluster cluster = Cluster.start(ClusterOptions.plain().withTls().withReplicas(1))) {
      cluster.down();
      Path voter;
      try (Stream<Path> members = Files.list(cluster.directory())) {
        voter =
            members
                .filter(each -> Files.exists(each.resolve("status.json")))
                .findAny()
                .orElseThrow();
      }
      Path output = temp.resolve("output");
      ProcessBuilder launcher =
          new ProcessBuilder(Settings.launcher().toString(), "log-voter", voter + "/engram.conf")
              .redirectErrorStream(true)
              .redirectOutput(output.toFile());
      launcher
          .environment()
          .putAll(
              Map.of(
                  "ENGRAM_HEAP",
                  "128m",
                  "ENGRAM_JAVA_OPTS",
                  "-Xint -Djavax.net.debug=ssl:handshake"));
      NodeProcess process = NodeProcess.of(launcher.start());
      try {
        // The first handshake is in memory, and the second one probes the member's own port.
        for (int handshake : List.of(1, 2)) {
          awaitLine(output, "Produced ClientHello", handshake);
          process.pause();
          Await.passes(PAUSE);
          process.resume();
        }
        awaitLine(output, "Ready to vote", 1);
        assertTrue(process.isAlive());
      } finally {
        process.kill();
      }
    }
  }

  private static void awaitLine(Path output, String text, int count) {
    Await.until(
        text,
        Cluster.UP_LIMIT,
        () -> {
          String lines = Files.readString(output, StandardCharsets.ISO_8859_1);
          assertFalse(
              lines.contains("Can't start"), () -> lines.substring(lines.indexOf("Can't start")));
          return lines.split(text, -1).length > count;
        });
  }
}
