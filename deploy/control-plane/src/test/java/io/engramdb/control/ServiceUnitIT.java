package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts the control plane with the signal that {@code engram-serve.service} prescribes. */
@Tag("long")
@NullMarked
class ServiceUnitIT {
  @Test
  void aConnectionOutlivesARestart(@TempDir Path directory) throws IOException {
    List<String> unit = Files.readAllLines(Settings.root().resolve("deploy/engram-serve.service"));
    assertTrue(unit.contains("KillMode=process"));
    assertTrue(unit.stream().noneMatch(line -> line.matches("(ExecStop|KillSignal).*")));
    try (ServeProcess serve = ServeProcess.start(directory)) {
      serve.createCluster("shop", "");
      serve.awaitCluster("shop", "available");
      try (RespClient client = RespClient.connect(serve.endpoint("shop", null, null))) {
        assertTrue(client.call("SET", "order", "1").isOk());

        int exitCode = serve.terminate();
        assertTrue(unit.contains("SuccessExitStatus=" + exitCode), "exit code " + exitCode);
        assertTrue(client.call("SET", "order", "2").isOk());

        serve.restart();
        serve.awaitCluster("shop", "available");
        assertEquals("2", client.call("GET", "order").text());
      }
    }
  }
}
