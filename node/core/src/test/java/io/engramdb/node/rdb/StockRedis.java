package io.engramdb.node.rdb;

import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A redis-server on a free port, and a client of it. */
public final class StockRedis implements AutoCloseable {

  private static final long START_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Process process;
  private final int port;
  private final TextClient client;

  private StockRedis(Process process, int port, TextClient client) {
    this.process = process;
    this.port = port;
    this.client = client;
  }

  /** Starts one; its files are in that directory. */
  public static StockRedis start(Path directory, String... flags) throws Exception {
    return start("redis-server", directory, flags);
  }

  /** Starts another build of Redis, or Valkey. */
  public static StockRedis start(String program, Path directory, String... flags) throws Exception {
    int port = FreePorts.one();
    List<String> command =
        new ArrayList<>(
            List.of(
                program,
                "--port",
                "" + port,
                "--bind",
                "127.0.0.1",
                "--save",
                "",
                "--dir",
                directory.toString(),
                "--sanitize-dump-payload",
                "yes",
                "--enable-debug-command",
                "yes"));
    command.addAll(List.of(flags));
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("redis-" + port + ".log").toFile())
            .start();
    long endNanos = System.nanoTime() + START_LIMIT_NANOS;
    while (true) {
      try {
        return new StockRedis(process, port, new TextClient(port));
      } catch (IOException notYet) {
        if (!process.isAlive() || System.nanoTime() > endNanos) {
          process.destroy();
          throw notYet;
        }
        // Until it listens; bounded by the limit above.
        process.waitFor(20, TimeUnit.MILLISECONDS);
      }
    }
  }

  public int port() {
    return port;
  }

  /** Sends a command whose words are text, and returns the reply as text; errors fail. */
  public String call(String... words) throws IOException {
    return client.call(words);
  }

  /** As {@link #call}, in bytes. */
  byte[] callBytes(byte[]... words) throws IOException {
    return client.callBytes(words);
  }

  @Override
  public void close() throws IOException {
    client.close();
    process.destroyForcibly();
    try {
      process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
