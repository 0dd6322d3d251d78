package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which classes {@code engram test --release} repeats. A small program stands in for the runner,
 * whose own use of a plan PlanTest covers.
 */
class ReleaseClassesIT {
  /** Marks a class that may run side by side with a plus. The class $FAILS fails. */
  private static final String RUNNER =
      """
      #!/usr/bin/env python3
      import os, pathlib, sys
      from plan import Plan
      plan = Plan(pathlib.Path(sys.argv[-1].removeprefix("--plan=")))
      times = {"Busy": (9, 8), "Idle": (3, 0.1), "Timed": (5, 0.1)}
      tests = {f"long integration-tests it.{name}": name for name in times}
      for test in sorted(tests.keys() - plan.passed, key=lambda each: (plan.ranks.get(each, 0), each)):
          print(tests[test] + "+" * (test in plan.side_by_side))
          plan.record(test, tests[test] != os.getenv("FAILS"), *times[tests[test]])
      sys.exit("FAILS" in os.environ)
      """;

  private static final String PRELUDE =
      """
      export GIT_CONFIG_GLOBAL=/dev/null
      commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change; }
      release() { rm -f target/release/*/*.log; .mvn/release scenarios "$@" >&2 || true; xargs <target/release/*/*.log; }
      tests=integration-tests/src/test/java/it
      """;

  @TempDir Path worktrees;
  private Path repository;

  @BeforeEach
  void createSources(@TempDir Path directory) throws IOException {
    repository = Files.createDirectory(directory.resolve("with space"));
    Files.writeString(repository.resolve("engram"), RUNNER);
    bash(
        """
        git init -q && mkdir -p .mvn $tests/harness && chmod +x engram
        cp "$0"/.mvn/release* .mvn && cp "$0"/{.gitignore,.mvn/runner/plan.py} .
        printf 'package it;\\nimport it.harness.Cluster;\\nclass Busy { Load load; }' >$tests/Busy.java
        printf 'package it;\\nclass Idle { Load load; Await await; }' >$tests/Idle.java
        printf 'package it;\\n@Isolated\\nclass Timed {}' >$tests/Timed.java
        printf 'package it;\\nrecord Load() {}' >$tests/Load.java
        printf 'package it.harness;\\npublic class Cluster { Await await; }' >$tests/harness/Cluster.java
        printf 'package it.harness;\\nfinal class Await {}' >$tests/harness/Await.java
        commit
        """);
  }

  @ParameterizedTest
  @CsvSource({
    "$tests/Timed.java, Timed",
    "$tests/Load.java, Idle+ Busy",
    "$tests/harness/Await.java, Busy",
    "integration-tests/pom.xml, Idle+ Timed Busy",
    "Server.java, Idle+ Timed Busy"
  })
  void anEditRepeatsTheClassesThatReachItAlsoOnAnotherMachine(String file, String repeated) {
    assertEquals("Busy Idle Timed", bash("release --publish && rm -r target"));
    assertEquals(repeated, bash("echo >>" + file + " && commit && release"));
  }

  @Test
  void onlyTheFailedClassIsRepeatedUntilAPassedPartIsNamedAgain() {
    bash("FAILS=Busy release");
    assertEquals("Busy", bash("release"));
    assertEquals("Idle+ Timed Busy", bash("release"));
  }

  @Test
  void aClassThatReadsAClockRunsAlone() {
    bash("release && echo 'long began = System.nanoTime();' >>$tests/Idle.java && commit");
    assertEquals("Idle", bash("release"));
  }

  @Test
  void aFailedClassRunsFirstAndAloneOnTheNextCommit() {
    bash("release && FAILS=Idle release");
    assertEquals("Idle Timed Busy", bash("echo >Server.java && commit && FAILS=Busy release"));
    assertEquals("Busy Idle+ Timed", bash("echo >>Server.java && commit && release"));
  }

  private String bash(String script) {
    List<String> command = List.of("bash", "-ec", PRELUDE + script, Settings.root().toString());
    Map<String, String> environment = Map.of("TMPDIR", worktrees.toString());
    return Command.run(Duration.ofMinutes(5), repository, environment, command)
        .orFail()
        .out()
        .strip();
  }
}
