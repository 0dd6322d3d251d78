package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.Seeds;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random runs of a whole shard; those with an even seed mix sync and async clients. A seed that
 * fails is printed with the command that replays it.
 */
class SimulationTest {

  private static final long SPAN_MS = 5_000;
  private static final long DEFAULT_SECONDS = 8;
  private static final long LONG_SECONDS = 60;
  private static final int MAX_THREADS = 8;
  private static final long FIRST_SEED = Seeds.or(1);

  @Test
  void nothingAcknowledgedIsLostAndNothingReadIsStale() throws Throwable {
    runSeeds(DEFAULT_SECONDS);
  }

  @Tag("long")
  @Test
  void manySeeds() throws Throwable {
    runSeeds(LONG_SECONDS);
  }

  private static void runSeeds(long seconds) throws Throwable {
    if (Seeds.chosen() != null && System.getProperty("sim.seconds") == null) {
      run(FIRST_SEED);
      return;
    }
    long endNanos = System.nanoTime() + Long.getLong("sim.seconds", seconds) * 1_000_000_000;
    AtomicLong next = new AtomicLong(FIRST_SEED);
    LongAdder events = new LongAdder();
    LongAdder fetches = new LongAdder();
    LongAdder operations = new LongAdder();
    LongAdder lostWrites = new LongAdder();
    Callable<Void> runs =
        () -> {
          while (System.nanoTime() < endNanos) {
            SimWorld world = run(next.getAndIncrement());
            events.add(world.events());
            fetches.add(world.begunAnew());
            operations.add(world.history().doneCount());
            lostWrites.add(world.losses() == null ? 0 : world.losses().lostWrites());
          }
          return null;
        };
    // Worlds share nothing, so each core has its own.
    int threads = Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors());
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      for (Future<Void> done : pool.invokeAll(Collections.nCopies(threads, runs))) {
        done.get();
      }
    } catch (ExecutionException failed) {
      throw failed.getCause();
    }
    System.out.printf(
        "simulation: seeds %d..%d, %d events, %d operations, %d times behind the cut,"
            + " %d async writes lost%n",
        FIRST_SEED,
        next.get() - 1,
        events.sum(),
        operations.sum(),
        fetches.sum(),
        lostWrites.sum());
  }

  /** For {@link Mutation}: the first violation in runs with mixed clients, or null. */
  static String firstMixedViolation(int runs) {
    for (long seed = 2; seed <= 2L * runs; seed += 2) {
      List<String> found = new SimRun(seed, SPAN_MS, (_, log) -> log).withAsyncClients().run();
      if (!found.isEmpty()) {
        return "seed " + seed + ": " + found.getFirst();
      }
    }
    return null;
  }

  private static SimWorld run(long seed) {
    SimRun run = new SimRun(seed, SPAN_MS, (node, log) -> log);
    List<String> violations = (seed % 2 == 0 ? run.withAsyncClients() : run).run();
    assertTrue(
        violations.isEmpty(),
        () ->
            violations.get(0)
                + "\n"
                + violations.size()
                + " violations after "
                + run.world().events()
                + " events; replay with: ./engram test --unit SimulationTest"
                + " -Dseed="
                + seed);
    return run.world();
  }

  @Test
  @Tag("long")
  void theSameSeedGivesTheSameRun() {
    for (long seed = 101; seed <= 103; seed++) {
      SimWorld first = run(seed);
      SimWorld second = run(seed);
      assertEquals(first.traceHash(), second.traceHash(), "seed " + seed);
      assertEquals(first.events(), second.events(), "seed " + seed);
    }
  }
}
