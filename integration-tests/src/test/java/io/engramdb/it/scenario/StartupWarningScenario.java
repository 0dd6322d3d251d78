package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Warnings that depend on the environment of a server process. */
@NullMarked
@Tag("cluster")
class StartupWarningScenario {
  @TempDir Path temp;

  @Test
  void aNodeWarnsThatItIgnoresThePasswordVariable() {
    // TLS without a certificate ends the start after the warning.
    Command.Result result =
        Command.run(
            Cluster.CLI_LIMIT,
            temp,
            Map.of("ENGRAM_PASSWORD", "sesame"),
            List.of(
                Settings.launcher().toString(),
                "node",
                "--dir",
                temp.toString(),
                "--bind",
                "127.0.0.1",
                "--tls-cluster",
                "yes"));
    String output = result.out() + result.err();
    assertTrue(output.contains("ENGRAM_PASSWORD is ignored"), output);
    assertFalse(output.contains("sesame"), output);
  }
}
