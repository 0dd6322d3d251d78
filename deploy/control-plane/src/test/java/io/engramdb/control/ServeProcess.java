package io.engramdb.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** {@code engram serve} as a process. Closing it stops its clusters too. */
public final class ServeProcess implements PlaneClient, AutoCloseable {
  static final String SERVICE_KEY = "testkey";
  static final String SERVICE_SECRET = "testsecret";

  private final Path directory;
  private final String url;
  private final ProcessBuilder builder;
  private final Path log;
  private Process process;

  private ServeProcess(Path launcher, Path directory, List<String> flags) throws IOException {
    int port = FreePorts.consecutive(2);
    this.directory = directory;
    url = (flags.contains("--tls-cert") ? "https" : "http") + "://127.0.0.1:" + port;
    log = Files.createTempFile(Settings.target(), "serve-", ".log");
    builder =
        new ProcessBuilder(
                launcher.toString(),
                "serve",
                "--dir=" + directory,
                "--port=" + port,
                "--cluster-port=" + (port + 1))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.command().addAll(flags);
    builder.environment().putAll(environment(SERVICE_KEY, SERVICE_SECRET));
    restart();
  }

  public static ServeProcess start(Path directory, String... flags) throws IOException {
    return new ServeProcess(Settings.launcher(), directory, List.of(flags));
  }

  static ServeProcess startRelease(Path launcher, Path directory) throws IOException {
    return new ServeProcess(launcher, directory, List.of());
  }

  /** Continues with this build. The clusters keep running. */
  void upgrade() throws IOException {
    kill();
    builder.command().set(0, Settings.launcher().toString());
    restart();
  }

  public void restart() throws IOException {
    int earlier = output().length();
    process = builder.start();
    PlaneClient.poll(
        this::output, text -> text.indexOf("aws memorydb", earlier) >= 0 || !process.isAlive());
    assertTrue(process.isAlive(), this::output);
  }

  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** Sends SIGTERM to the control plane alone, and returns its exit code. */
  int terminate() {
    process.destroy();
    return process.onExit().join().exitValue();
  }

  String output() {
    try {
      return new String(Files.readAllBytes(log), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a client program in the environment that the server prints. */
  Command.Result run(Duration limit, List<String> command) {
    Map<String, String> environment = new HashMap<>(environment("", ""));
    environment.put("AWS_SHARED_CREDENTIALS_FILE", directory.resolve("credentials").toString());
    return Command.run(limit, directory, environment, command);
  }

  /** Runs {@code aws memorydb} with blank-separated arguments, followed by literal ones. */
  Command.Result aws(String arguments, String... literal) {
    return run(
        LIMIT,
        Stream.concat(
                Stream.of(("aws --output json memorydb " + arguments).split(" ", -1)),
                Stream.of(literal))
            .toList());
  }

  Command.Result engram(String... arguments) {
    return run(
        LIMIT,
        Stream.concat(Stream.of(Settings.launcher().toString()), Stream.of(arguments)).toList());
  }

  /** Keeps every AWS client on loopback and away from the user's configuration. */
  private Map<String, String> environment(String key, String secret) {
    return Map.of(
        "ENGRAM_BUILD",
        "no",
        "ENGRAM_JAVA_OPTS",
        "-XX:TieredStopAtLevel=1",
        "AWS_EC2_METADATA_DISABLED",
        "true",
        "CHECKPOINT_DISABLE",
        "1",
        "AWS_CONFIG_FILE",
        "/dev/null",
        "AWS_REGION",
        "us-east-1",
        "AWS_ENDPOINT_URL",
        url,
        "AWS_ENDPOINT_URL_MEMORYDB",
        url,
        "AWS_ACCESS_KEY_ID",
        key,
        "AWS_SECRET_ACCESS_KEY",
        secret);
  }

  @Override
  public String url() {
    return url;
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public void close() throws IOException {
    kill();
    stopClusters();
  }
}
