package io.engramdb.it.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runner reports every kind of failure, and none of them affects another test. */
class FailureIsolationTest {
  /** No tier includes these; only the run below selects them. */
  private static final String SPECIMEN = "specimen";

  @Tag(SPECIMEN)
  @SharedFixture
  static class BreaksItsFixture {
    private static Path file;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
      file = Files.createFile(directory.resolve("state"));
    }

    @RepeatedTest(2)
    void failsTheFirstTime(RepetitionInfo repetition) throws IOException {
      assertEquals("", Files.readString(file));
      Files.writeString(file, "unread reply");
      System.setProperty("leftover", "true");
      assertEquals(2, repetition.getCurrentRepetition());
    }
  }

  @Tag(SPECIMEN)
  static class ChecksForLeftovers {
    @Test
    void findsNone() {
      assertFalse(Boolean.getBoolean("leftover"));
    }
  }

  @Tag(SPECIMEN)
  static class EndsItsJvm {
    @Test
    void halts() {
      Runtime.getRuntime().halt(0);
    }
  }

  @Tag(SPECIMEN)
  static class FailsToStart {
    @BeforeAll
    static void start() {
      fail("no server");
    }

    @Test
    void neverRuns() {
      throw new AssertionError("ran without its server");
    }
  }

  @Test
  void eachFailureIsCountedOnce(@TempDir Path logs) {
    String program =
        """
        import pathlib, sys, modules
        modules.LOGS = pathlib.Path(sys.argv[1])
        modules.Module.class_path = lambda _: sys.argv[2]
        import report, selection, suites
        results = report.Report()
        module = modules.Module(pathlib.Path("integration-tests"))
        tier = selection.Tier("unit", "specimen")
        suites.Suite(module, tier, ["FailureIsolationTest$*"], [], results, False).run()
        sys.exit(results.finish())
        """;
    List<String> command =
        List.of("python3", "-c", program, logs.toString(), System.getProperty("java.class.path"));
    Command.Result result =
        Command.run(
            Duration.ofMinutes(3), Settings.root(), Map.of("PYTHONPATH", ".mvn/runner"), command);
    assertEquals(1, result.exitCode(), result::toString);
    assertTrue(result.out().endsWith("\n2 passed, 3 failed, 0 skipped\n"), result::toString);
    assertTrue(result.out().contains("its JVM has ended with exit code 0"), result::toString);
    assertTrue(result.out().contains("AssertionFailedError: no server"), result::toString);
  }
}
