package io.engramdb.load;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs the Python tests of the benchmark's rounds, warm-up, statistics, meter and resumption. */
class MethodTest {
  @Test
  void thePythonTestsPass() {
    Path bench = Settings.root().resolve("integration-tests/bench");
    List<String> command =
        List.of("python3", "-B", "-m", "unittest", "discover", "-s", "suite", "-t", ".");
    Command.run(Duration.ofMinutes(1), bench, Map.of(), command).orFail();
  }
}
