package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.LoneMember;
import io.engramdb.it.harness.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A member with TLS gets no CPU in the middle of the self-tests of its start. */
@Tag("long")
@Isolated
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
      Map<String, String> slow =
          Map.of("ENGRAM_JAVA_OPTS", "-Xint -Djavax.net.debug=ssl:handshake");
      try (LoneMember member =
          LoneMember.start(output, "128m", slow, "log-voter", voter + "/engram.conf")) {
        NodeProcess process = member.process();
        // The first handshake is in memory, and the second one probes the member's own port.
        for (int handshake : List.of(1, 2)) {
          awaitLine(member, "Produced ClientHello", handshake);
          process.pause();
          Await.passes(PAUSE);
          process.resume();
        }
        awaitLine(member, "Ready to vote", 1);
        assertTrue(process.isAlive());
      }
    }
  }

  private static void awaitLine(LoneMember member, String text, int count) {
    Await.until(
        text,
        Cluster.UP_LIMIT,
        () -> {
          String lines = member.output();
          assertFalse(
              lines.contains("Can't start"), () -> lines.substring(lines.indexOf("Can't start")));
          return lines.split(text, -1).length > count;
        });
  }
}
