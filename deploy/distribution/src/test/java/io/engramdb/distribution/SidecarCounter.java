package io.engramdb.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.testing.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Increments a counter with redis-cli, through an installation's {@code engram endpoint}. */
final class SidecarCounter implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int INCREMENTS = 300;
  private static final int BEFORE_THE_EVENT = 20;

  private final String port = String.valueOf(FreePorts.one());
  private final Endpoint login;
  private final Process sidecar;

  SidecarCounter(Path launcher, ManagedCluster cluster, Path authority, Path logs)
      throws IOException {
    login = cluster.endpoint();
    String nodes =
        cluster.members().stream()
            .filter(member -> member.port() != 0)
            .map(member -> "127.0.0.1:" + member.port())
            .collect(Collectors.joining(","));
    sidecar =
        new ProcessBuilder(
                launcher.toString(),
                "endpoint",
                "--cluster=" + nodes,
                "--port=" + port,
                "--cacert=" + authority)
            .redirectErrorStream(true)
            .redirectOutput(logs.resolve("endpoint.log").toFile())
            .start();
  }

  /** Fails unless each increment is answered and counted once, although the event intervenes. */
  void countAround(Runnable event) throws IOException {
    Await.until(
        "engram endpoint answers",
        LIMIT,
        () -> Command.run(LIMIT, cli("EXISTS", "counter")).out().strip().equals("0"));
    Process client =
        new ProcessBuilder(cli("-r", "" + INCREMENTS, "-i", "0.01", "INCR", "counter"))
            .redirectErrorStream(true)
            .start();
    try (BufferedReader replies = client.inputReader(UTF_8)) {
      for (int expected = 1; expected <= INCREMENTS; expected++) {
        assertEquals(String.valueOf(expected), replies.readLine());
        if (expected == BEFORE_THE_EVENT) {
          event.run();
        }
      }
    } finally {
      client.destroy();
    }
  }

  private String[] cli(String... words) {
    List<String> command = new ArrayList<>(List.of("timeout", "" + LIMIT.toSeconds()));
    command.addAll(List.of("redis-cli", "-p", port, "--no-auth-warning"));
    command.addAll(List.of("--user", login.user(), "--pass", login.password()));
    command.addAll(List.of(words));
    return command.toArray(String[]::new);
  }

  @Override
  public void close() {
    sidecar.destroyForcibly().onExit().join();
  }
}
