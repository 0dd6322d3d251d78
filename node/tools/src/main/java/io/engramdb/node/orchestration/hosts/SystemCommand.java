package io.engramdb.node.orchestration.hosts;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** The result of a system tool such as {@code systemctl}. */
record SystemCommand(int exitCode, String output) {

  static SystemCommand attempt(Object... arguments) throws IOException {
    Process process =
        new ProcessBuilder(Stream.of(arguments).map(Object::toString).toList())
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new SystemCommand(process.onExit().join().exitValue(), output.strip());
  }

  /** Returns the output, or throws it if the tool fails. */
  static String run(Object... arguments) throws IOException {
    SystemCommand result = attempt(arguments);
    if (result.exitCode != 0) {
      throw new IOException(arguments[0] + " failed: " + result.output);
    }
    return result.output;
  }
}
