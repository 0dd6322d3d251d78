package io.engramdb.it.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** A member that the launcher runs directly, without {@code engram up}. Closing it kills it. */
@NullMarked
public final class LoneMember implements AutoCloseable {
  private final Process process;
  private final Path output;

  private LoneMember(Process process, Path output) {
    this.process = process;
    this.output = output;
  }

  /**
   * Starts {@code engram ARGUMENTS}. Of the test's own {@code ENGRAM_} variables, it inherits only
   * those that choose and configure Java.
   *
   * @param output the file for everything that it prints
   */
  public static LoneMember start(
      Path output, String heap, Map<String, String> environment, String... arguments)
      throws IOException {
    return start(Settings.launcher(), output, heap, environment, arguments);
  }

  /** The same with another build's launcher. */
  public static LoneMember start(
      Path program, Path output, String heap, Map<String, String> environment, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder launcher =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    launcher.environment().keySet().removeIf(name -> name.matches("ENGRAM_(?!JAVA).*"));
    launcher.environment().putAll(Map.of("ENGRAM_HEAP", heap, "ENGRAM_BUILD", "no"));
    launcher.environment().putAll(environment);
    return new LoneMember(launcher.start(), output);
  }

  public NodeProcess process() {
    return NodeProcess.of(process);
  }

  /** What it has printed so far, one character per byte. */
  public String output() throws IOException {
    return Files.readString(output, StandardCharsets.ISO_8859_1);
  }

  /** Waits until it ends by itself, and returns its exit code. */
  public int awaitExitCode(Duration limit) throws InterruptedException {
    if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new AssertionError("process " + process.pid() + " still runs after " + limit);
    }
    return process.exitValue();
  }

  @Override
  public void close() {
    process().kill();
  }
}
