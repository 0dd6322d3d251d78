package io.engramdb.it.runner;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benchmarks' embedding program is no module of the build, because its model is large. */
@Tag("long")
class EmbedLintTest {
  private static final String DIRECTORY = "integration-tests/bench/embed";

  @Test
  void itCompilesAndPassesErrorProne(@TempDir Path temp) throws IOException {
    Path libraries = temp.resolve("classpath");
    run(
        "mvn",
        "-q",
        "-f",
        DIRECTORY,
        "dependency:build-classpath",
        "-Dmdep.outputFile=" + libraries);
    run(Settings.root() + "/.mvn/lint/check.py", "java", DIRECTORY, Files.readString(libraries));
  }

  private static void run(String... command) {
    Command.run(Duration.ofMinutes(10), Settings.root(), Map.of(), List.of(command)).orFail();
  }
}
