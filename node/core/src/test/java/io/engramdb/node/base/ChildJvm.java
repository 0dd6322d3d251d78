package io.engramdb.node.base;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Runs a main class in another JVM, with this JVM's options and class path. */
@NullMarked
public final class ChildJvm {
  private final List<String> command = new ArrayList<>();

  /** The given options override the inherited ones. */
  public ChildJvm(Class<?> main, String... options) {
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of(options));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
  }

  /** Appends arguments for the main class. */
  public ChildJvm arguments(String... arguments) {
    return arguments(List.of(arguments));
  }

  public ChildJvm arguments(List<String> arguments) {
    command.addAll(arguments);
    return this;
  }

  /** Returns a builder that merges the error stream into the output. */
  public ProcessBuilder builder() {
    return new ProcessBuilder(List.copyOf(command)).redirectErrorStream(true);
  }

  /** Returns the output, and fails unless the exit code is 0. */
  public String run() throws IOException, InterruptedException {
    Process process = builder().start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
