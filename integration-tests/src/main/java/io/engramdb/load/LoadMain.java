package io.engramdb.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** Command line of the load generator; see {@link LoadOptions#USAGE}. */
public final class LoadMain {
  private static final int FAILED = 1;
  private static final int WRONG_USE = 64;

  private LoadMain() {}

  /** Runs one load and prints its result, or with {@code --serve} the loads on standard input. */
  public static void main(String[] args) throws IOException {
    if (args.length == 1 && args[0].equals("--serve")) {
      LoadService.serve(
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)), System.out);
      return;
    }
    LoadOptions options;
    try {
      options = LoadOptions.parse(args);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      System.exit(WRONG_USE);
      return;
    }
    try (LoadLoop loop = new LoadLoop(options)) {
      loop.connect();
      System.out.println(loop.run());
    } catch (IOException | IllegalStateException e) {
      System.err.println("load: " + e.getMessage());
      System.exit(FAILED);
    }
  }
}
