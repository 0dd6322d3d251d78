package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.engramdb.testing.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** A real Redis or Valkey on the loopback interface. */
@NullMarked
public final class ReferenceServer implements AutoCloseable {
  public final int port;
  private final Process process;

  /** The program that ENGRAM_ORACLE names, otherwise the machine's. */
  public static ReferenceServer redis(Path directory) throws Exception {
    return new ReferenceServer(
        Objects.requireNonNullElse(System.getenv("ENGRAM_ORACLE"), "redis-server"), directory);
  }

  /** For replies and payloads that Redis 7.2 changed. The machine's Redis may be older. */
  public static void assumeRedis72() {
    assumeNamed("ENGRAM_ORACLE", "redis-server 7.2");
  }

  static ReferenceServer valkey(Path directory) throws Exception {
    return namedBy("VALKEY_SERVER", "valkey-server 9", directory);
  }

  static ReferenceServer redis8(Path directory) throws Exception {
    return namedBy("REDIS8_SERVER", "redis-server 8.8", directory);
  }

  private static ReferenceServer namedBy(String variable, String server, Path directory)
      throws Exception {
    assumeNamed(variable, server);
    return new ReferenceServer(System.getenv(variable), directory);
  }

  private static void assumeNamed(String variable, String server) {
    assumeTrue(
        System.getenv(variable) != null,
        variable + " must name a " + server + "; ./engram test sets it");
  }

  private ReferenceServer(String program, Path directory) throws Exception {
    port = FreePorts.one();
    process =
        new ProcessBuilder(program, "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    // The rest of its short log fits into the pipe.
    assertTrue(
        process
            .inputReader(StandardCharsets.UTF_8)
            .lines()
            .anyMatch(line -> line.contains("Ready to accept connections")),
        program + " did not start");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
