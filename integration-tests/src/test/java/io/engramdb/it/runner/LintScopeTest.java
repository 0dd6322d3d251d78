package io.engramdb.it.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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

/** Runs the real scripts in a repository without modules, whose release has a faulty script. */
class LintScopeTest {
  private static final String ALL = "eslint format javac mypy prettier rubocop ruff shellcheck tsc";
  private static final String PRELUDE =
      """
      export GIT_CONFIG_GLOBAL=/dev/null
      commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change; }
      faulty() { printf '#!/bin/sh\\necho $1\\n' >"$1"; }
      """;

  private Path repository;

  @BeforeEach
  void release(@TempDir Path directory) throws IOException {
    repository = Files.createDirectory(directory.resolve("with space"));
    bash("""
    git init -q && cp -r "$0"/{.ci,.mvn,.gitignore} . && mkdir -p deploy/console
    cp "$0"/deploy/console/{package.json,tsconfig.json,eslint.config.js} deploy/console
    sed '/<module>/d' "$0"/pom.xml >pom.xml
    printf '#!/bin/sh\\nshift; exec .mvn/test "$@"\\n' >engram && chmod +x engram
    echo 'provide_test_tools() { :; }; prepare_build() { :; }' >>.mvn/tools.sh
    faulty exempt.sh && git add -A && git ls-files >.mvn/lint/exempt.txt
    faulty released.sh && commit
    git rev-parse HEAD >.mvn/last-release && commit
    """)
        .orFail();
  }

  @ParameterizedTest
  @CsvSource({
    "faulty new.sh, new.sh",
    "faulty new.sh && commit, new.sh",
    "sed -i /^exempt.sh/d .mvn/lint/exempt.txt, exempt.sh"
  })
  void aFaultInAChangedFileFailsTheDefaultRun(String change, String file) {
    assumeShellCheck();
    Command.Result result = bash(change + " && ./engram test");

    assertEquals(1, result.exitCode(), result::toString);
    assertTrue(result.out().contains("In " + file + " line 2"), result::toString);
    assertFalse(result.out().contains("released.sh"), result::toString);
  }

  @Test
  void aFaultInAnUnchangedFileFailsOnlyTheFullRun() {
    assumeShellCheck();
    bash("./engram test").orFail();
    Command.Result result = bash(".ci/run");

    assertEquals(1, result.exitCode(), result::toString);
    assertEquals(1, result.out().lines().filter("In released.sh line 2:"::equals).count());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          s/<netty.version>/&1/              | pom.xml                     | ''
          s/^def main/#\\n&/                 | .mvn/lint/check.py          | ''
          s/"vite": "/&1/                    | deploy/console/package.json | ''
          s/<nullaway.version>/&1/           | pom.xml                     | javac
          s/<google-java-format.version>/&1/ | pom.xml                     | format
          s/DefaultCharset/Other/            | .mvn/lint/check.py          | javac
          /--strict/d                        | .mvn/lint/check.py          | mypy
          s/shellcheck==/&1/                 | .mvn/tools.sh               | shellcheck
          s/100/80/                          | .mvn/lint/ruff.toml         | ruff
          s/"printWidth": /&1/               | deploy/console/package.json | prettier
          s/"typescript": "/&1/              | deploy/console/package.json | eslint tsc
          """)
  void onlyALinterWhoseSettingsChangedTakesAllFiles(String edit, String file, String linters) {
    bash("sed -i '%s' %s && ! git diff --quiet".formatted(edit, file)).orFail();
    assertEquals(linters, lintersOfAllFiles("true"));
  }

  @Test
  void aCloneWithoutTheReleaseLintsAllFiles() {
    assertEquals(ALL, lintersOfAllFiles("git clone -q --depth=1 \"file://$PWD\" copy && cd copy"));
  }

  @Test
  void aSourceArchiveLintsAllFiles() {
    assertEquals(ALL, lintersOfAllFiles("git archive --prefix=copy/ HEAD | tar -x && cd copy"));
  }

  private String lintersOfAllFiles(String preparation) {
    String script =
        """
        PYTHONPATH=.mvn/lint python3 -c 'from changes import *
        print(*(each for each in sorted(SETTINGS) if since_release(each, [Path("released.sh")])))'
        """;
    return bash(preparation + " && " + script).orFail().out().strip();
  }

  private void assumeShellCheck() {
    assumeTrue(bash("command -v shellcheck").exitCode() == 0, "./engram test installs ShellCheck");
  }

  private Command.Result bash(String script) {
    List<String> command = List.of("bash", "-ec", PRELUDE + script, Settings.root().toString());
    return Command.run(Duration.ofMinutes(5), repository, Map.of(), command);
  }
}
