package io.engramdb.it.soak;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One machine of the soak test: a network namespace, a disk, a clock and a node process. */
final class Host {
  static final int COUNT = 3;

  private static final int FIRST_NUMBER = Network.CLIENTS + 1;
  private static final int CLIENT_PORT = 6379;
  private static final int LOG_PORT = 16379;

  private final int number;
  private final Path directory;
  private final Disk disk = new Disk();
  private final ProcessBuilder launcher;
  private Process process;
  private boolean exitExpected;

  /** Sets the host up and starts its node. */
  Host(int index, Path parent, Network network, String javaOptions) throws IOException {
    number = FIRST_NUMBER + index;
    directory = parent.resolve(name(number));
    FuseServer.mount(disk, Files.createDirectories(directory.resolve("disk")));
    network.attach(number);
    Files.writeString(directory.resolve("engram.conf"), configuration());
    setClockOffset(0);
    List<String> command =
        List.of(
            "nsenter",
            "--net=/run/netns/" + Network.namespace(number),
            Settings.launcher().toString(),
            "node",
            "engram.conf");
    launcher =
        new ProcessBuilder(new ArrayList<>(command))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve("engram.log").toFile()));
    setEnvironment(launcher.environment(), javaOptions);
    launcher.command().addAll(List.of("--log-create", "yes"));
    process = launcher.start();
    launcher.command(command);
  }

  private void setEnvironment(Map<String, String> environment, String javaOptions) {
    environment
        .keySet()
        .removeIf(name -> name.startsWith("ENGRAM_") && !name.startsWith("ENGRAM_JAVA"));
    environment.put("ENGRAM_BUILD", "no");
    environment.put("ENGRAM_HEAP", "256m");
    environment.merge("ENGRAM_JAVA_OPTS", javaOptions, (given, own) -> given + " " + own);
    environment.put("LD_PRELOAD", System.getProperty("engram.faketime"));
    environment.put("FAKETIME_TIMESTAMP_FILE", directory.resolve("clock").toString());
    environment.put("FAKETIME_CACHE_DURATION", "1");
    environment.put("FAKETIME_DONT_FAKE_MONOTONIC", "1");
    // With this workaround of libfaketime, the JVM's timed waits return at once.
    environment.put("FAKETIME_FORCE_MONOTONIC_FIX", "0");
  }

  /** Timeouts and the lease keep their defaults. */
  private String configuration() {
    StringBuilder text =
        new StringBuilder(
            """
            node-name %s
            cluster-id %s
            shard-id %s
            bind %s
            port %d
            dir disk/engram/data
            cluster-enabled yes
            protected-mode no
            enable-debug-command yes
            snapshot-log-size 8mb
            """
                .formatted(
                    name(number),
                    "c".repeat(40),
                    "d".repeat(40),
                    Network.address(number),
                    CLIENT_PORT));
    for (int each = FIRST_NUMBER; each < FIRST_NUMBER + COUNT; each++) {
      String address = Network.address(each);
      text.append(
          "shard-member %s zone=zone-%d role=data log=%s:%d client=%s:%d node-id=%s%n"
              .formatted(
                  name(each),
                  each,
                  address,
                  LOG_PORT,
                  address,
                  CLIENT_PORT,
                  Integer.toString(each).repeat(40)));
    }
    return text.toString();
  }

  int number() {
    return number;
  }

  Disk disk() {
    return disk;
  }

  NodeProcess process() {
    return NodeProcess.of(process);
  }

  RespClient connect(Duration limit) throws IOException {
    return RespClient.connect(
        new Endpoint(Network.address(number), CLIENT_PORT, null, null, null), limit);
  }

  Reply call(String... command) throws IOException {
    try (RespClient client = connect(RespClient.DEFAULT_LIMIT)) {
      return client.call(command);
    }
  }

  /** Shifts the wall clock within two seconds. The monotonic clock is unaffected. */
  void setClockOffset(long seconds) throws IOException {
    Path next = Files.writeString(directory.resolve("clock.next"), "%+d%n".formatted(seconds));
    Files.move(next, directory.resolve("clock"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Asks the node. MONITOR shows its wall clock, whereas TIME shows the steered shard clock. */
  long clockOffsetSeconds() throws IOException {
    try (RespClient monitor = connect(RespClient.DEFAULT_LIMIT)) {
      monitor.call("MONITOR").orFail();
      call("ECHO", "clock");
      String line = monitor.receive().text();
      return Long.parseLong(line.substring(0, line.indexOf('.'))) - Instant.now().getEpochSecond();
    }
  }

  /** Sends SIGKILL and returns at once. */
  void kill() {
    exitExpected = true;
    process.destroyForcibly();
  }

  /** Waits until all threads have ended, so that none still uses the disk. */
  void awaitExit() {
    exitExpected = true;
    Await.until(this + " exits", Testbed.RECOVERY_LIMIT, () -> !process.isAlive());
  }

  void restartIfStopped() throws IOException {
    if (exitExpected) {
      awaitExit();
      process = launcher.start();
      exitExpected = false;
    }
  }

  void requireNoCrash() {
    if (!exitExpected && !process.isAlive()) {
      throw new AssertionError(this + " exited with code " + process.exitValue());
    }
  }

  @Override
  public String toString() {
    return name(number);
  }

  private static String name(int number) {
    return "node-" + (char) ('a' + number - FIRST_NUMBER);
  }
}
