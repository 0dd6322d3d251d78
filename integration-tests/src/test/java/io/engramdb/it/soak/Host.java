package io.engramdb.it.soak;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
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
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** One machine of the soak test: a network namespace, a disk, a clock and a node process. */
final class Host {
  /** Three members and a spare. */
  static final int PER_SHARD = 4;

  static final int CLIENT_PORT = 6379;
  static final int ENDPOINT_PORT = 6380;

  /** On the host's disk, relative to the node's working directory. */
  static final String SETTINGS = "disk/etc/engram";

  private static final int FIRST_NUMBER = Network.CLIENTS + 1;
  private static final int LOG_PORT = 16379;

  private final int number;
  private final Path directory;
  private final String directives;
  private final Disk disk = new Disk();
  private final ProcessBuilder launcher;
  private Process process;
  private int generation = 1;
  private boolean exitExpected;

  /** Sets the host up without starting a node. */
  Host(int index, Path parent, Network network, String javaOptions, String directives)
      throws IOException {
    this.directives = directives;
    number = FIRST_NUMBER + index;
    directory = parent.resolve(name(number));
    FuseServer.mount(disk, Files.createDirectories(directory.resolve("disk")));
    network.attach(number);
    setClockOffset(0);
    launcher =
        new ProcessBuilder()
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve("engram.log").toFile()));
    setEnvironment(launcher.environment(), javaOptions);
  }

  /** Starts a new member, which creates the log or joins it. */
  void start(List<Host> members, boolean joins) throws IOException {
    install("engram.conf", configuration(members, joins));
    installKeys();
    List<String> command =
        List.of(
            "nsenter",
            "--net=/run/netns/" + Network.namespace(number),
            Settings.launcher().toString(),
            "node",
            SETTINGS + "/engram.conf");
    launcher.command(new ArrayList<>(command));
    if (!joins) {
      launcher.command().addAll(List.of("--log-create", "yes"));
    }
    process = launcher.start();
    launcher.command(command);
    exitExpected = false;
  }

  /** Copies the cluster's key file to this host, if there is one. */
  void installKeys() throws IOException {
    Path keys = directory.resolveSibling(KeyRotation.FILE);
    if (Files.exists(keys)) {
      install(KeyRotation.FILE, Files.readString(keys));
    }
  }

  /** Replaces a file as a shell does, without a sync. */
  private void install(String name, String text) throws IOException {
    Path next =
        Files.writeString(
            Files.createDirectories(directory.resolve(SETTINGS)).resolve("next"), text);
    Files.move(next, next.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Erases a removed member. The next member on this host has another name. */
  void erase() {
    kill();
    awaitExit();
    Command.run(
            Testbed.RECOVERY_LIMIT,
            "find",
            directory.resolve("disk").toString(),
            "-type",
            "f",
            "-delete")
        .orFail();
    disk.syncDirectories();
    generation++;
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
  private String configuration(List<Host> members, boolean joins) {
    StringBuilder text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                """
                node-name %s
                dir disk/%<s/data
                log-join %s
                cluster-id %s
                shard-id %s
                cluster-slots %s
                bind %s
                port %d
                endpoint-port %d
                cluster-enabled yes
                protected-mode no
                enable-debug-command yes
                snapshot-log-size 8mb
                """,
                this,
                joins ? "yes" : "no",
                Character.toString('c' + region()).repeat(40),
                Integer.toString(shard() + 1).repeat(40),
                shard() == 1 ? "\"\"" : "0-16383",
                Network.address(number),
                CLIENT_PORT,
                ENDPOINT_PORT));
    text.append(directives);
    if (region() == 0) {
      text.append(Backups.directives(directory.getParent(), shard()));
    }
    members.forEach(member -> text.append(member.memberLine()));
    for (int i = 0; i < PER_SHARD && region() == 0; i++) {
      String peer = Network.address(FIRST_NUMBER + (1 - shard()) * PER_SHARD + i);
      text.append(String.format(Locale.ROOT, "cluster-peers %s:%d%n", peer, LOG_PORT));
    }
    return text.toString();
  }

  private String memberLine() {
    String address = Network.address(number);
    return String.format(
        Locale.ROOT,
        "shard-member %s zone=zone-%d role=data log=%s:%d client=%s:%d node-id=%020d%020d%n",
        this,
        number,
        address,
        LOG_PORT,
        address,
        CLIENT_PORT,
        number,
        generation);
  }

  int shard() {
    return (number - FIRST_NUMBER) / PER_SHARD;
  }

  /** Shards 0 and 1 form the first region. Each further shard is a region of its own. */
  int region() {
    return Math.max(0, shard() - 1);
  }

  static List<Host> inRegion(int region, List<Host> hosts) {
    return hosts.stream().filter(host -> host.region() == region).toList();
  }

  /** Returns every address that a host may have in a testbed with this many regions. */
  static List<String> addresses(int regions) {
    return IntStream.range(0, (regions + 1) * PER_SHARD)
        .mapToObj(index -> Network.address(FIRST_NUMBER + index))
        .toList();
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
    return connect(CLIENT_PORT, limit);
  }

  RespClient connect(int port, Duration limit) throws IOException {
    return RespClient.connect(new Endpoint(Network.address(number), port, null, null, null), limit);
  }

  Reply call(String... command) throws IOException {
    try (RespClient client = connect(RespClient.DEFAULT_LIMIT)) {
      return client.call(command);
    }
  }

  /** Shifts the wall clock within two seconds. The monotonic clock is unaffected. */
  void setClockOffset(long seconds) throws IOException {
    Path next =
        Files.writeString(
            directory.resolve("clock.next"), String.format(Locale.ROOT, "%+d%n", seconds));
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

  /** Returns a field of {@code INFO raft}, or nothing if the node lacks it. */
  String raftField(String name) throws IOException {
    return field("raft", name);
  }

  String field(String section, String name) throws IOException {
    return call("INFO", section)
        .text()
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1))
        .findAny()
        .orElse("");
  }

  void expectExit() {
    exitExpected = true;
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
      CpuShare.raise(process);
    }
  }

  void endRecovery() {
    CpuShare.reset(process);
  }

  void requireNoCrash() {
    if (!exitExpected && !process.isAlive()) {
      throw new AssertionError(this + " exited with code " + process.exitValue());
    }
  }

  @Override
  public String toString() {
    return name(number) + generation;
  }

  private static String name(int number) {
    return "node-" + (char) ('a' + number - FIRST_NUMBER);
  }
}
