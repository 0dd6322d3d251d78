package io.engramdb.it.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SkipTest {
  @Tag("specimen")
  static class LacksATool {
    @Test
    void isSkipped() {
      abort("no such tool");
    }
  }

  @ParameterizedTest
  @CsvSource({"--unit, 0, SKIPPED", "--ci, 1, FAILED"})
  void aSkippedTestFailsOnlyTheFullRun(String mode, int exitCode, String mark, @TempDir Path logs) {
    String program =
        """
        import os, pathlib, sys, modules
        modules.LOGS = pathlib.Path(os.environ["LOGS"])
        modules.Module.class_path = lambda _: os.environ["CLASSPATH"]
        import main, phases, selection
        phases.Build._run_maven = lambda _: True
        tests = {modules.Module(pathlib.Path("integration-tests")): ["SkipTest$*"]}
        main.select = lambda _: selection.Selection([selection.Tier("unit", "specimen")], tests)
        sys.exit(main.main())
        """;
    Map<String, String> environment =
        Map.of(
            "PYTHONPATH", ".mvn/runner",
            "LOGS", logs.resolve("logs").toString(),
            "CLASSPATH", System.getProperty("java.class.path"));

    Command.Result result =
        Command.run(
            Duration.ofMinutes(5),
            Settings.root(),
            environment,
            List.of("python3", "-c", program, mode));

    assertEquals(exitCode, result.exitCode(), result::toString);
    assertTrue(
        result.out().lines().anyMatch(line -> line.matches(mark + " .*#isSkipped.*no such tool")),
        result::toString);
  }
}
