package io.engramdb.it.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runner follows the plan of a release, and records each class. */
class PlanTest {
  private static final String SPECIMEN = "specimen";

  @TempDir Path directory;

  @Tag(SPECIMEN)
  static class AlreadyPassed {
    @Test
    void isNotRepeated() {
      fail("repeated");
    }
  }

  @Tag(SPECIMEN)
  static class BreaksTheExit {
    @Test
    void passes() {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> Runtime.getRuntime().halt(1)));
    }
  }

  @Tag(SPECIMEN)
  static class FailedBefore {
    @Test
    void failsAgain() {
      fail("again");
    }
  }

  @Tag(SPECIMEN)
  static class Left {
    @Test
    void meetsRight() throws IOException {
      meet("left", "right");
    }
  }

  @Tag(SPECIMEN)
  static class Right {
    @Test
    void meetsLeft() throws IOException {
      meet("right", "left");
    }
  }

  private static void meet(String self, String other) throws IOException {
    Path place = Path.of(System.getenv("MEETING_PLACE"));
    Files.createFile(place.resolve(self));
    Await.until(other, Duration.ofMinutes(3), () -> Files.exists(place.resolve(other)));
  }

  @Test
  void classesAreSkippedOrderedAndOverlapped() throws IOException {
    String plan =
        """
        {"passed": ["@AlreadyPassed"], "side_by_side": ["@Left", "@Right"],
         "ranks": {"@FailedBefore": -1, "@BreaksTheExit": 5}}
        """;
    String prefix = "unit integration-tests " + PlanTest.class.getName() + "$";
    Files.writeString(directory.resolve("run.plan"), plan.replace("@", prefix));

    Command.Result run = runSpecimens();

    assertTrue(run.out().endsWith("\n3 passed, 2 failed, 0 skipped\n"), run::toString);
    List<String> results = new ArrayList<>();
    for (String line : Files.readAllLines(directory.resolve("run.classes"))) {
      JsonNode result = new ObjectMapper().readTree(line);
      results.add(
          result.get("test").asText().replace(prefix, "")
              + (result.get("exit_code").asInt() == 0 ? " passed" : " failed")
              + (result.get("cpu_seconds").isNull() ? "" : " with CPU time"));
    }
    assertEquals(
        List.of(
            "FailedBefore failed with CPU time",
            "BreaksTheExit passed with CPU time",
            "BreaksTheExit failed"),
        results.subList(0, 3));
    assertEquals(
        Set.of("Left passed", "Right passed"), Set.copyOf(results.subList(3, results.size())));
  }

  private Command.Result runSpecimens() {
    String program =
        """
        import pathlib, sys, modules
        modules.LOGS = pathlib.Path(sys.argv[1])
        modules.Module.class_path = lambda _: sys.argv[2]
        import plan, report, selection, suites
        results = report.Report()
        module = modules.Module(pathlib.Path("integration-tests"))
        tier = selection.Tier("unit", "specimen")
        planned = plan.Plan(modules.LOGS / "run.plan")
        suites.Suite(module, tier, ["PlanTest$*"], [], results, False, plan=planned, is_alone=True).run()
        sys.exit(results.finish())
        """;
    String classPath = System.getProperty("java.class.path");
    return Command.run(
        Duration.ofMinutes(10),
        Settings.root(),
        Map.of("PYTHONPATH", ".mvn/runner", "MEETING_PLACE", directory.toString()),
        List.of("python3", "-c", program, directory.toString(), classPath));
  }
}
