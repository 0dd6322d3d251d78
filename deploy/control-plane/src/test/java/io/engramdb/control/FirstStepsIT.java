package io.engramdb.control;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pastes the commands that {@code engram serve} prints into a shell. */
@Tag("long")
class FirstStepsIT {
  @Test
  void thePrintedCommandsCreateAClusterAndConnectToIt(@TempDir Path directory) throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory.resolve("my plane"))) {
      String[] steps =
          PlaneClient.poll(serve::output, text -> text.contains("--output text"))
              .split("When describe-clusters", 2);
      shell(serve, commands(steps[0]));
      serve.awaitCluster("demo", "available");
      assertEquals("OK\n", shell(serve, commands(steps[1]) + " set greeting hello"));
    }
  }

  private static String commands(String text) {
    return text.lines().filter(line -> line.startsWith("  ")).collect(joining("\n"));
  }

  private static String shell(ServeProcess serve, String script) {
    return serve.run(PlaneClient.LIMIT, List.of("sh", "-ec", script)).orFail().out();
  }
}
