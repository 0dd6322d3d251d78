package io.engramdb.node.rehearsal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.rehearsal.ReplicaRehearsal.Plan;
import io.engramdb.node.server.ScratchHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.slf4j.LoggerFactory;

/** Real scratch shards, on a machine whose load the test decides. */
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
class ReplicaRehearsalTest {
  private static final long CPU_LIMIT_MS = 1000;

  private final Path memory = Files.createTempDirectory(Path.of("/dev/shm"), "engram-test-");
  private final ScratchDirectories directories = new ScratchDirectories(List.of(memory));
  private final RehearsalRequest request = new RehearsalRequest(System::nanoTime);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

  /** Runs before each burst, and returns whether CPUs are idle. */
  private interface Probe {
    boolean isIdle() throws IOException;
  }

  private static final class TestMachine implements Machine {
    private final ScratchHost host;
    private final Probe probe;
    private long cpuStepMs;
    private long cpuMs;

    TestMachine(ScratchHost host, Probe probe) {
      this.host = host;
      this.probe = probe;
    }

    @Override
    public boolean hasOptimizingCompiler() {
      return true;
    }

    @Override
    public void checkLimits() {}

    @Override
    public double measureIdleCpus(long durationMs) throws IOException {
      return host.ports().isEmpty() || probe.isIdle() ? 2 : 0;
    }

    @Override
    public long processCpuMs() {
      cpuMs += cpuStepMs;
      return cpuMs;
    }
  }

  ReplicaRehearsalTest() throws IOException {
    log.start();
    root.addAppender(log);
  }

  @AfterEach
  void nothingRemains() throws Exception {
    root.detachAppender(log);
    List<Path> left = files();
    ScratchDirectories.delete(memory);
    assertEquals(List.of(), left);
    Eventually.holds(
        "the scratch shard's files are closed",
        () -> {
          try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return open.noneMatch(file -> target(file).startsWith(memory.toString()));
          }
        });
  }

  private static String target(Path link) {
    try {
      return Files.readSymbolicLink(link).toString();
    } catch (IOException closed) {
      return "";
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(memory)) {
      return files.toList();
    }
  }

  private int rehearse(TestMachine machine, int steps) {
    Plan plan = new Plan(1, 1, steps, 1, CPU_LIMIT_MS, 500);
    return new ReplicaRehearsal(machine.host, request, machine, directories, plan).run();
  }

  private void assertLoggedOnly(String text) {
    List<String> lines =
        List.copyOf(log.list).stream()
            .map(event -> event.getLevel() + " " + event.getFormattedMessage())
            .filter(line -> !line.startsWith("DEBUG A round"))
            .toList();
    assertEquals(1, lines.size(), lines.toString());
    assertTrue(lines.getFirst().startsWith("INFO ") && lines.getFirst().contains(text), "" + lines);
  }

  private static boolean listens(int port) throws IOException {
    String local = String.format(Locale.ROOT, "0100007F:%04X", port);
    for (String table : List.of("/proc/self/net/tcp", "/proc/self/net/tcp6")) {
      if (Files.exists(Path.of(table))
          && Files.readAllLines(Path.of(table)).stream()
              .map(line -> line.strip().split(" ", -1))
              .anyMatch(fields -> fields[1].endsWith(local) && fields[3].equals("0A"))) {
        return true;
      }
    }
    return false;
  }

  @Test
  void onRequestItFinishesOnABusyMachine() throws Exception {
    request.accept();
    request.make();

    assertEquals(1, rehearse(new TestMachine(new ScratchHost(), () -> false), 200));
    assertLoggedOnly("Rehearsed");
  }

  @Test
  @Tag("long")
  void aRunningRehearsalHasNoPortFileOrMessage() throws Exception {
    ScratchHost host = new ScratchHost("--cluster-enabled", "yes");
    Probe sealed =
        () -> {
          assertEquals(List.of(), files());
          assertEquals(6, host.ports().size());
          for (int port : host.ports()) {
            assertFalse(listens(port), "port " + port);
          }
          return true;
        };
    int rounds = rehearse(new TestMachine(host, sealed), 50);
    assertLoggedOnly("Rehearsed");
    assertEquals(1, rounds);
  }

  @Test
  @Tag("long")
  void aWholeRoundNeedsNoFurtherFileEvenWithEncryption() throws Exception {
    ScratchHost host = new ScratchHost("--data-key-file", "never-read", "--io-threads", "4");
    int rounds = rehearse(new TestMachine(host, () -> true), Plan.STANDARD.steps());
    assertLoggedOnly("Rehearsed");
    assertEquals(1, rounds);
  }

  @Test
  @Tag("long")
  void itEndsWhenTheNodeLeads() throws Exception {
    ScratchHost host = new ScratchHost();
    Probe elected =
        () -> {
          host.lead();
          return true;
        };
    assertEquals(0, rehearse(new TestMachine(host, elected), Integer.MAX_VALUE));
    assertLoggedOnly("the node leads");
  }

  @Test
  @Tag("long")
  void itReleasesItsShardOnABusyMachine() throws Exception {
    assertEquals(0, rehearse(new TestMachine(new ScratchHost(), () -> false), 1));
    assertLoggedOnly("the machine is busy");
  }

  @Test
  @Tag("long")
  void itsCpuTimeIsBounded() throws Exception {
    TestMachine machine = new TestMachine(new ScratchHost(), () -> true);
    machine.cpuStepMs = CPU_LIMIT_MS / 3;
    assertEquals(0, rehearse(machine, Integer.MAX_VALUE));
    assertLoggedOnly("CPU time is used up");
  }

  @Test
  void withoutADirectoryInMemoryItOnlySaysSo() throws Exception {
    ScratchHost host = new ScratchHost();
    ScratchDirectories none =
        new ScratchDirectories(List.of(memory.resolve("no"), Path.of("/proc")));
    Plan plan = new Plan(1, 3, 1, 10, CPU_LIMIT_MS, 1);
    assertEquals(
        0,
        new ReplicaRehearsal(host, request, new TestMachine(host, () -> true), none, plan).run());
    assertEquals(List.of(), host.ports());
    assertLoggedOnly("tmpfs");
  }

  @Test
  void onlyTheDirectoriesOfEndedProcessesAreDeleted() throws IOException {
    Path dead = Files.createDirectories(memory.resolve("engram-scratch-999999999-1/log"));
    Path starting = Files.createDirectory(memory.resolve("engram-scratch-1-1"));
    Path other = Files.createDirectory(memory.resolve("engram-scratch-notes"));
    directories.deleteAbandoned();
    assertFalse(Files.exists(dead.getParent()));
    Files.delete(starting);
    Files.delete(other);
  }
}
