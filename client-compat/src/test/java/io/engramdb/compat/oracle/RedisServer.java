package io.engramdb.compat.oracle;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A stock redis-server on a free port, without persistence. It looks 500 times a second whose wait
 * is over: a command that waits for a millisecond would else take a tenth of a second.
 */
public final class RedisServer implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(20);

  /** Another one than the machine's, for example of another version. */
  private static final String PROGRAM =
      Objects.requireNonNullElse(System.getenv("ENGRAM_ORACLE"), "redis-server");

  private final Process process;
  private final int port;

  private RedisServer(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Its version's first two numbers; fails with one line if there is none on this machine. */
  private static final class Version {
    static final Pattern WORDS = Pattern.compile("v=([0-9]+)\\.([0-9]+)");
    static final int MAJOR;
    static final int MINOR;

    static {
      try {
        Process asked = new ProcessBuilder(PROGRAM, "--version").start();
        String said = new String(asked.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        Matcher version = WORDS.matcher(said);
        if (!version.find()) {
          throw new AssertionError("no version in what redis-server says: " + said);
        }
        MAJOR = Integer.parseInt(version.group(1));
        MINOR = Integer.parseInt(version.group(2));
      } catch (IOException missing) {
        throw new AssertionError("missing on this machine: apt-get install redis-server", missing);
      }
    }
  }

  /** True if the machine's redis-server is older than the version whose behaviour Engram has. */
  static boolean isBefore72() {
    return Version.MAJOR < 7 || (Version.MAJOR == 7 && Version.MINOR < 2);
  }

  /** Starts it; fails with one line if there is none on this machine. */
  public static RedisServer start(String... flags) {
    int port = FreePorts.consecutive(1);
    List<String> command =
        new ArrayList<>(List.of(PROGRAM, "--port", "" + port, "--bind", "127.0.0.1", "--save", ""));
    command.addAll(
        List.of(
            "--hz", "500", "--appendonly", "no", "--dir", System.getProperty("java.io.tmpdir")));
    command.addAll(List.of(flags));
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(new File("/dev/null"))
              .start();
      RedisServer server = new RedisServer(process, port);
      Await.until("redis-server answers", START_LIMIT, server::answers);
      return server;
    } catch (IOException e) {
      throw new AssertionError("cannot start redis-server", e);
    }
  }

  private boolean answers() throws IOException {
    try (RespClient client = connect()) {
      return client.call("PING").text().equals("PONG");
    }
  }

  public int port() {
    return port;
  }

  public RespClient connect() throws IOException {
    return RespClient.connect(Endpoint.plain(port));
  }

  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }
}
