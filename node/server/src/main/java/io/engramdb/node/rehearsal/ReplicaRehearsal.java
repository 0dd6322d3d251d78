package io.engramdb.node.rehearsal;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.tier.NativeHeap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the primary's write path on scratch shards, once per process.
 *
 * <p>It works in short bursts. Unless a planned failover waits for it, each needs idle CPUs. Its
 * threads keep the normal priority: one that the kernel starves would hold up every collection of
 * the heap.
 */
public final class ReplicaRehearsal {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRehearsal.class);

  /** On two CPUs, this admits one busy thread, which is usually this JVM's compiler. */
  private static final double MIN_IDLE_CPUS = 0.7;

  private static final long PROBE_MS = 100;
  private static final long BURST_MS = 200;
  private static final long START_POLL_MS = 100;

  /** The JVM keeps its compilers' free memory for five seconds. */
  private static final long TRIM_DELAY_MS = 10_000;

  /**
   * How much to rehearse.
   *
   * @param delayMs how long a replica must have followed before the first round, and after a round
   *     that did not finish
   * @param rounds Starting and closing a shard take new branches, for which the JVM discards
   *     compiled code. It is compiled again in the next round, with these branches
   * @param steps per round: more than the 5,000 calls after which the JVM optimizes a method, and
   *     few enough for one log segment
   * @param attempts the most rounds that are begun
   * @param cpuLimitMs for the whole process, while a round is open and not waiting
   * @param patienceMs how long a round waits for idle CPUs before it releases its shard
   */
  record Plan(long delayMs, int rounds, int steps, int attempts, long cpuLimitMs, long patienceMs) {
    static final Plan STANDARD = new Plan(15_000, 3, 7000, 10, 120_000, 30_000);
  }

  private final RehearsalHost host;
  private final RehearsalRequest request;
  private final Machine machine;
  private final ScratchDirectories directories;
  private final Plan plan;
  private long cpuMs;

  ReplicaRehearsal(
      RehearsalHost host,
      RehearsalRequest request,
      Machine machine,
      ScratchDirectories directories,
      Plan plan) {
    this.request = request;
    this.host = host;
    this.machine = machine;
    this.directories = directories;
    this.plan = plan;
  }

  /** Rehearses in the background, whenever the host allows it. Never throws. */
  public static void start(RehearsalHost host, RehearsalRequest request) {
    try {
      Thread.ofPlatform()
          .name("rehearsal")
          .daemon()
          .uncaughtExceptionHandler((_, e) -> LOG.info("Rehearsal has ended: {}", e.toString()))
          .start(() -> runStandard(host, request));
    } catch (OutOfMemoryError noThread) {
      LOG.info("Rehearsal cannot start: {}", noThread.toString());
    }
  }

  private static void runStandard(RehearsalHost host, RehearsalRequest request) {
    LinuxMachine machine = new LinuxMachine(Path.of("/"));
    // With one CPU, every burst would be in a client's way.
    if (!machine.exists() || Runtime.getRuntime().availableProcessors() < 2) {
      return;
    }
    ScratchDirectories directories = ScratchDirectories.standard();
    directories.deleteAbandoned();
    int rounds = 0;
    request.accept();
    try {
      rounds = new ReplicaRehearsal(host, request, machine, directories, Plan.STANDARD).run();
    } finally {
      request.end(/* rehearsed= */ rounds > 0);
    }
    if (rounds > 0) {
      pause(TRIM_DELAY_MS);
      NativeHeap.trim();
    }
  }

  private static void pause(long durationMs) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(durationMs));
  }

  /** Returns how many rounds have finished. */
  int run() {
    int finished = 0;
    String obstacle = "its CPU time is used up";
    long delayMs = plan.delayMs;
    for (int attempt = 0; attempt < plan.attempts && finished < plan.rounds; attempt++) {
      try {
        Configuration replica = awaitTurn(delayMs);
        if (!machine.hasOptimizingCompiler()) {
          return 0;
        }
        round(replica);
        finished++;
        delayMs = 0;
      } catch (ConfigException | IOException | RuntimeException e) {
        obstacle = String.valueOf(e.getMessage());
        LOG.debug("A round of the rehearsal has ended early: {}", obstacle);
        delayMs = plan.delayMs;
      }
      if (cpuMs >= plan.cpuLimitMs) {
        break;
      }
    }
    if (finished == plan.rounds) {
      LOG.info("Rehearsed the primary's write path, in {} s of CPU time", cpuMs / 1000);
    } else {
      LOG.info("Rehearsal has ended after {} of {} rounds: {}", finished, plan.rounds, obstacle);
    }
    return finished;
  }

  /** Waits until a replica has been ready for that long and CPUs are idle, or is asked. */
  private Configuration awaitTurn(long delayMs) throws IOException {
    long pollMs = Math.min(1000, plan.delayMs);
    for (long readyMs = 0; ; pause(pollMs)) {
      Configuration replica = host.replica();
      readyMs = replica == null ? 0 : readyMs + pollMs;
      if (replica != null && (request.isOpen() || (readyMs > delayMs && isIdle() && isIdle()))) {
        return replica;
      }
    }
  }

  private boolean isIdle() throws IOException {
    return machine.measureIdleCpus(PROBE_MS) >= MIN_IDLE_CPUS;
  }

  private void round(Configuration replica) throws ConfigException, IOException {
    machine.checkLimits();
    directories.deleteAbandoned();
    try (ScratchThreads threads = ScratchThreads.enter();
        ScratchShard shard = new ScratchShard(directories.create(), threads)) {
      long cpuBeforeMs = machine.processCpuMs();
      try {
        shard.start(host, replica);
        while (!shard.advanceStart()) {
          checkMayGoOn(threads);
          pause(START_POLL_MS);
        }
        shard.seal();
      } finally {
        cpuMs += machine.processCpuMs() - cpuBeforeMs;
      }
      ScratchLoad load = shard.newLoad();
      for (int left = plan.steps; left > 0; ) {
        awaitNextBurst(threads);
        left -= burst(load, left, threads);
      }
    }
  }

  /** On request, the pause of one probe remains, so the load takes two thirds of a CPU at most. */
  private void awaitNextBurst(ScratchThreads threads) throws IOException {
    for (long waitedMs = 0; !isIdle() && !request.isOpen(); waitedMs += PROBE_MS) {
      checkMayGoOn(threads);
      if (waitedMs >= plan.patienceMs) {
        throw new IOException("the machine is busy");
      }
    }
  }

  /** Returns how many steps it took. */
  private int burst(ScratchLoad load, int maxSteps, ScratchThreads threads) throws IOException {
    long cpuBeforeMs = machine.processCpuMs();
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BURST_MS);
    int steps = 0;
    try {
      for (; steps < maxSteps && System.nanoTime() - endNanos < 0; steps++) {
        checkMayGoOn(threads);
        load.step();
      }
      return steps;
    } finally {
      cpuMs += machine.processCpuMs() - cpuBeforeMs;
    }
  }

  private void checkMayGoOn(ScratchThreads threads) throws IOException {
    threads.check();
    if (host.replica() == null) {
      throw new IOException("the node leads, stops or needs its memory");
    }
    if (cpuMs >= plan.cpuLimitMs) {
      throw new IOException("its CPU time is used up");
    }
  }
}
