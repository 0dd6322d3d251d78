package io.engramdb.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;

/**
 * Runs one load after another in the same JVM, so that the generator's own code is compiled once
 * and not during each measurement.
 *
 * <p>The caller sends a line of tab-separated arguments and receives {@code connected}. It then
 * sends any line to start the load, and receives the result as JSON. Between the two it can read
 * the server's CPU time, which thus excludes handshakes. Either answer may be {@code error: ...}.
 */
final class LoadService {
  private LoadService() {}

  /** Returns at the end of the input. */
  static void serve(BufferedReader in, PrintStream out) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      try (LoadLoop loop = new LoadLoop(LoadOptions.parse(line.split("\t", -1)))) {
        loop.connect();
        // Frees the previous load's buffers now, so that no collection interrupts this one.
        System.gc();
        out.println("connected");
        if (in.readLine() != null) {
          out.println(loop.run());
        }
      } catch (IOException | IllegalArgumentException | IllegalStateException e) {
        out.println("error: " + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      }
    }
  }
}
