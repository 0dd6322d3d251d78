package io.engramdb.it.harness;

import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A running {@code engram endpoint} on a free port of 127.0.0.1. */
@NullMarked
public final class EndpointProcess implements AutoCloseable {
  private final int port = FreePorts.one();
  private final Path log;
  private final Process process;
  private final Thread atExit;

  private EndpointProcess(List<String> nodes, Path log) throws IOException {
    this.log = log;
    ProcessBuilder builder =
        new ProcessBuilder(
                Settings.launcher().toString(),
                "endpoint",
                "--cluster",
                String.join(",", nodes),
                "--port",
                Integer.toString(port))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("ENGRAM_BUILD", "no");
    process = builder.start();
    atExit = new Thread(process::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /** Returns once a primary answers through it. Each node is a client port, as HOST:PORT. */
  public static EndpointProcess start(List<String> nodes, Path log) throws IOException {
    EndpointProcess started = new EndpointProcess(nodes, log);
    try {
      Await.value(
          () -> "engram endpoint answers:\n" + started.output(), Cluster.HEAL_LIMIT, started::ping);
      return started;
    } catch (AssertionError failure) {
      started.close();
      throw failure;
    }
  }

  private Optional<Reply> ping() throws IOException {
    requireAlive();
    try (RespClient client = connect(RespClient.DEFAULT_LIMIT)) {
      return Optional.of(client.call("PING")).filter(reply -> !reply.isError());
    }
  }

  public int port() {
    return port;
  }

  public RespClient connect(Duration limit) throws IOException {
    return RespClient.connect(Endpoint.plain(port), limit);
  }

  public void requireAlive() {
    if (!process.isAlive()) {
      throw new AssertionError("engram endpoint has exited:\n" + output());
    }
  }

  private String output() {
    try {
      return Files.readString(log, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
