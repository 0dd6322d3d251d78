package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code engram test --release} in a small repository whose checks exit with $RESULT. */
class ReleaseChecksIT {
  private static final String PRELUDE =
      """
      export GIT_CONFIG_GLOBAL=/dev/null
      commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change; }
      """;

  @TempDir Path directory;

  @BeforeEach
  void publishOneFailureAndOnePass() {
    bash("""
    git init -q && mkdir .mvn integration-tests && cp "$0/.mvn/release" .mvn
    echo target >.gitignore
    printf '#!/bin/sh\\nexit $RESULT\\n' >engram && chmod +x engram && commit
    RESULT=1 .mvn/release kafka || true
    RESULT=0 .mvn/release default --publish
    commit && rm -r target
    """)
        .orFail();
  }

  @Test
  void resultsOutlastTheMachineAndAChangeOfTheDocs() {
    String report =
        bash("echo text >README.md && commit && RESULT=0 .mvn/release kafka").orFail().out();

    assertTrue(report.matches("(?s).*: 2 of \\d+ parts have passed.*"), report);
    assertTrue(report.contains("(earlier failures: 1)"), report);
  }

  @Test
  void aChangeOfTheCodeVoidsThem() {
    assertEquals(3, bash("echo >>engram && RESULT=0 .mvn/release kafka").exitCode());

    Command.Result status = bash("commit && .mvn/release --status");

    assertEquals(1, status.exitCode());
    assertTrue(status.out().contains(": 0 of "), status::toString);
  }

  private Command.Result bash(String script) {
    List<String> command = List.of("bash", "-ec", PRELUDE + script, Settings.root().toString());
    return Command.run(Duration.ofMinutes(1), directory, Map.of(), command);
  }
}
