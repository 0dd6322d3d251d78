package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.cli.EngramMain;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the command line in a process whose class path lists further features as services.
 *
 * @param features the names of their classes, one per line
 */
@NullMarked
record InstalledTools(Path root, String features, String heap) {
  static final String SERVICES = "META-INF/services/io.engramdb.node.feature.Feature";

  /** Checks whether the command succeeds, and returns its output. */
  String run(boolean succeeds, String... arguments) throws Exception {
    Path installed = root.resolve("installed");
    Files.createDirectories(installed.resolve(SERVICES).getParent());
    Files.writeString(installed.resolve(SERVICES), features);
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx" + heap, "-cp"));
    command.addAll(List.of(installed + File.pathSeparator + classPath, EngramMain.class.getName()));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(succeeds, process.waitFor() == 0, output);
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
