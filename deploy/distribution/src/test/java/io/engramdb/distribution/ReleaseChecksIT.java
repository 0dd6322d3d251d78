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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code engram test --release} in a small repository whose checks exit with $RESULT. */
class ReleaseChecksIT {
  private static final String PRELUDE =
      """
      export GIT_CONFIG_GLOBAL=/dev/null
      commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change; }
      """;

  @TempDir Path directory;
  @TempDir Path worktrees;

  @BeforeEach
  void publishOneFailureAndOnePass() {
    bash("""
    git init -q && mkdir .ci .mvn integration-tests && cp "$0"/.mvn/release* .mvn
    printf 'target\\n__pycache__\\n' >.gitignore
    printf '#!/bin/sh\\neval "$DURING"; exit $RESULT\\n' >engram && chmod +x engram
    mkdir -p client-compat/upstream
    for copy in .ci/run client-compat/upstream/run integration-tests/soak; do cp engram $copy; done
    commit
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
    Command.Result status = bash("echo >>engram && commit && .mvn/release --status");

    assertEquals(1, status.exitCode());
    assertTrue(status.out().contains(": 0 of "), status::toString);
  }

  @Test
  void aNamedCommitIsTestedWhileTheCheckoutMovesOn() {
    String script =
        """
        git tag candidate && echo 'exit 1' >engram && commit
        DURING="echo edit >>$PWD/engram" RESULT=0 .mvn/release candidate kafka
        test "$(git worktree list | wc -l)" -eq 2 # Only the earlier failure has left one.
        """;
    bash(script).orFail();
    assertEquals("default kafka", passedParts("candidate"));
    assertEquals("", passedParts("HEAD"));
  }

  @Test
  void partsThatDifferFromThoseOfTheCommitAreRefused() {
    assertEquals(3, bash("echo >>.mvn/release_parts.py && RESULT=0 .mvn/release kafka").exitCode());
  }

  @Test
  void aPartThatChangesItsSourcesDoesNotCount() {
    assertEquals(3, bash("DURING='touch new' RESULT=0 .mvn/release kafka").exitCode());
    assertEquals("default", passedParts("HEAD"));
  }

  @ParameterizedTest
  @CsvSource({
    "README.md, default flash kafka",
    "docs/tutorial.md, default flash kafka",
    "docs/search.md, default flash kafka install",
    "deploy/console/src/style.css, flash kafka",
    "deploy/kafka-connect/pom.xml, flash",
    "node/search/src/test/java/ATest.java, kafka install",
    "node/search/src/main/java/A.java, ''"
  })
  void aCommitVoidsOnlyThePartsThatUseItsFiles(String file, String remaining) {
    bash("RESULT=0 .mvn/release flash kafka install").orFail();
    bash("mkdir -p $(dirname %1$s) && touch %1$s && commit".formatted(file)).orFail();
    assertEquals(remaining, passedParts("HEAD"));
  }

  @Test
  void failuresAndShortPartsComeFirstAndSoaksLast() {
    String script =
        """
        RESULT=1 .mvn/release install >/dev/null || echo >>engram && commit
        RESULT=0 .mvn/release soak-regions scenarios-r install arm64 | grep -oP 'running \\K[^;]+'
        """;
    assertEquals("install\narm64\nscenarios\nsoak-regions\n", bash(script).orFail().out());
  }

  @Test
  void modesOfTheRedisSuiteRunSideBySideInTheirOwnWorktrees() {
    String script =
        """
        export DURING='touch "$TMPDIR/mode-$(pwd | cksum)"
          until [ "$(ls "$TMPDIR" | grep -c ^mode-)" -eq 2 ]; do sleep 0.1; done'
        RESULT=0 timeout 240 .mvn/release upstream upstream-spawn
        """;
    bash(script).orFail();
  }

  @Test
  void theSharesOfTwoMachinesMergeIntoAWholeRelease() {
    String script =
        """
        echo 'provide_test_tools() { :; }' >.mvn/tools.sh && cp engram "$TMPDIR/mvn" && commit
        export RESULT=0 PATH=$TMPDIR:$PATH
        git clone -q . "$TMPDIR/other"
        "$TMPDIR/other/.mvn/release" --share 2/2 --publish
        .mvn/release --share 1/2
        .mvn/release --status >/dev/null && exit 1
        .mvn/release --status --merge "$TMPDIR/other/integration-tests/release.json"
        """;
    List<String> started =
        bash(script).orFail().out().lines().filter(line -> line.contains(" running ")).toList();

    assertEquals(
        started.size(), started.stream().map(line -> line.split(";", 2)[0]).distinct().count());
  }

  @ParameterizedTest
  @CsvSource({"--share 3/2, 64", "--share 1/2 kafka, 64", "--merge engram, 3", "--merge none, 3"})
  void aWrongShareOrRecordIsRefused(String arguments, int exitCode) {
    assertEquals(exitCode, bash(".mvn/release " + arguments).exitCode());
  }

  private String passedParts(String commit) {
    return bash(".mvn/release --status " + commit + " | awk '/passed in/ {print $1}' | xargs")
        .out()
        .strip();
  }

  private Command.Result bash(String script) {
    List<String> command = List.of("bash", "-ec", PRELUDE + script, Settings.root().toString());
    return Command.run(
        Duration.ofMinutes(5), directory, Map.of("TMPDIR", worktrees.toString()), command);
  }
}
