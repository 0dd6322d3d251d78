package io.engramdb.it.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.TestWorker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code engram test} selects in this repository. */
class TestSelectionTest {
  private static final Path RUNNER = Settings.root().resolve(".mvn/runner");

  @ParameterizedTest
  @CsvSource({
    "node/search/src/main/java/Deleted.java, node/search:*",
    "node/core/pom.xml txlog/src/test/resources/a.txt, node/core:* txlog:*",
    "docs/internals/search.md, node/tools:TidyTest",
    "deploy/helm/engram/values.yaml, deploy/operator:*",
    "deploy/console/src/main.tsx, ''"
  })
  void aChangeSelectsOnlyItsModules(String files, String expected) {
    String program =
        """
        import pathlib, selection, sys
        chosen = selection.by_changes([pathlib.Path(name) for name in sys.argv[1].split()])
        print(*(f"{module.path}:{'+'.join(names)}" for module, names in chosen.tests.items()))
        """;
    assertEquals(expected, python("-c", program, files).orFail().out().strip());
  }

  @ParameterizedTest
  @CsvSource({"MigrateTest, ''", "KafkaConnectIT, kafka", "ManualIT, install", "client-compat, ''"})
  void aNameInstallsOnlyTheToolsOfItsPart(String name, String parts) {
    assertEquals(parts, python("main.py", "--print-long-parts", name).orFail().out().strip());
  }

  @Test
  void theMethodsOfAParameterizedClassAreListed(@TempDir Path directory) throws Exception {
    Class<?> example = WrongArgumentTest.class;
    Path classes = Path.of(example.getProtectionDomain().getCodeSource().getLocation().toURI());
    Files.writeString(directory.resolve("requests"), "list\t" + classes + "\n");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    Command.run(
            Duration.ofMinutes(1),
            directory,
            Map.of("CLASSPATH", System.getProperty("java.class.path")),
            List.of(java, TestWorker.class.getName(), "requests", "events", "!long"))
        .orFail();

    String events = Files.readString(directory.resolve("events"));
    assertTrue(events.contains(example.getName() + "\tisRefusedBeforeTheBuild\n"), events);
  }

  static Command.Result python(String... arguments) {
    List<String> command = Stream.concat(Stream.of("python3"), Stream.of(arguments)).toList();
    return Command.run(Duration.ofMinutes(1), RUNNER, Map.of(), command);
  }
}
