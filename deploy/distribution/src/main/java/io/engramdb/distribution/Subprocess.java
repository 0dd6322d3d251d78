package io.engramdb.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/** The result of a program that has ended; {@code output} includes its standard error. */
record Subprocess(String program, int exitCode, String output) {
  /** Engram's own programs begin the lines that name their steps with this. */
  private static final String STEP_PREFIX = "engram: ";

  static Subprocess run(String... command) throws IOException {
    return run(new ProcessBuilder(command));
  }

  static Subprocess run(ProcessBuilder builder) throws IOException {
    String program = builder.command().getFirst();
    builder.environment().keySet().removeAll(Set.of("LD_LIBRARY_PATH", "LD_PRELOAD"));
    Path log = Files.createTempFile("engram-package-", ".log");
    try {
      Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      long startNanos = System.nanoTime();
      ProcessWatchdog.DEFAULT.await(process, program, () -> report(program, startNanos, log));
      return new Subprocess(program, process.exitValue(), read(log));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for " + program, e);
    } finally {
      Files.delete(log);
    }
  }

  private static void report(String program, long startNanos, Path log) {
    String step;
    try {
      step =
          read(log)
              .lines()
              .filter(line -> line.startsWith(STEP_PREFIX))
              .map(line -> ", " + line.substring(STEP_PREFIX.length()))
              .reduce("", (_, later) -> later);
    } catch (IOException unreadable) {
      step = "";
    }
    System.err.printf(
        "engram: waiting for %s ... %s s%s%n",
        Path.of(program).getFileName(),
        Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
        step);
  }

  private static String read(Path log) throws IOException {
    return new String(Files.readAllBytes(log), UTF_8);
  }

  /** Returns the output of a program that succeeded. */
  String orThrow() throws IOException {
    if (exitCode != 0) {
      throw new IOException(program + " exited with " + exitCode + ":\n" + output.strip());
    }
    return output;
  }
}
