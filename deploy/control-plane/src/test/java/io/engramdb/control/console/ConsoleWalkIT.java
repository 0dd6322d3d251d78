package io.engramdb.control.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.control.ServeProcess;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs deploy/console/walk in Chromium against {@code engram serve} and real clusters.
 *
 * <p>{@code -Dwalk=FILE[:STEP],...} runs only those parts, on one small cluster. {@code
 * -Dwalk.screenshots=DIR} saves every page in light, dark and phone width.
 */
@Tag("long")
class ConsoleWalkIT {
  private static final int WALK_MINUTES = 25;
  private static final String CLIENT_SECRET = "a secret: with % and +";

  // walk/provider.mjs listens on both, for one step.
  private final String issuer = "http://127.0.0.1:" + FreePorts.consecutive(1);
  private final String publicUrl = "http://127.0.0.1:" + FreePorts.consecutive(1);

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void managesClustersFromCreationToRestore(@TempDir Path directory, @TempDir Path secrets)
      throws Exception {
    String[] flags = {
      "--oidc-issuer=" + issuer,
      "--public-url=" + publicUrl,
      "--oidc-client-id=engram",
      "--oidc-client-secret-file=" + Files.writeString(secrets.resolve("client"), CLIENT_SECRET),
      "--oidc-admin-group=db-admins",
      "--oidc-read-only-group=staff"
    };
    try (ServeProcess serve = ServeProcess.start(directory, flags)) {
      Process walk = startWalk(serve);
      CompletableFuture.delayedExecutor(WALK_MINUTES, TimeUnit.MINUTES).execute(walk::destroy);
      try {
        String output = answerRequests(walk, serve);
        assertEquals(0, walk.waitFor(), output);
      } finally {
        walk.destroy();
      }
    }
  }

  private Process startWalk(ServeProcess serve) throws IOException {
    String screenshots = System.getProperty("walk.screenshots");
    ProcessBuilder builder =
        new ProcessBuilder("node", "walk/main.mjs")
            .directory(Settings.root().resolve("deploy/console").toFile())
            .redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.put("CONSOLE_URL", serve.url());
    environment.put("SERVE_DIRECTORY", serve.directory().toString());
    environment.put("ACCESS_KEY_ID", serve.keyId());
    environment.put("SECRET_ACCESS_KEY", serve.secret());
    environment.put("SSO_ISSUER", issuer);
    environment.put("SSO_PUBLIC_URL", publicUrl);
    environment.put("SSO_CLIENT_SECRET", CLIENT_SECRET);
    environment.put("PARTS", System.getProperty("walk", ""));
    environment.put("SAVE_VIEWS", Boolean.toString(screenshots != null));
    environment.put(
        "SCREENSHOTS",
        screenshots == null ? Settings.target().resolve("screenshots").toString() : screenshots);
    return builder.start();
  }

  /** Serves the requests of walk/faults.mjs until the walk ends, and returns its output. */
  private static String answerRequests(Process walk, ServeProcess serve) throws IOException {
    StringBuilder output = new StringBuilder();
    try (BufferedReader lines = walk.inputReader();
        Writer answers = walk.outputWriter()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        System.out.println(line);
        output.append(line).append('\n');
        switch (line) {
          case "harness: kill serve" -> serve.kill();
          case "harness: start serve" -> serve.restart();
          default -> {
            continue;
          }
        }
        answers.append("done\n").flush();
      }
    }
    return output.toString();
  }
}
