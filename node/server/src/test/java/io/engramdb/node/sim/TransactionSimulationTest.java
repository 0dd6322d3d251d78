package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.sim.History.Outcome;
import io.engramdb.node.sim.TransactionSchedules.Schedule;
import io.engramdb.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions across shards in the simulator. {@code -Dseed=N} replays one run. */
@NullMarked
class TransactionSimulationTest {
  private static final long SPAN_MS = 15_000;

  /** {@link TransactionMutationTest} runs all schedules. */
  @Test
  void aDeposedPrimaryReturnsNoSlot() {
    assertEquals(List.of(), Schedule.DEPOSED_TARGET_SEES_A_RELEASE.violations());
  }

  @Test
  void aSeedDeterminesItsRun() {
    assertEquals(traceOf(4), traceOf(4));
  }

  private static List<Long> traceOf(long seed) {
    TransactionRun random = new TransactionRun(seed);
    assertEquals(List.of(), random.run(1_500));
    return random.run.cluster.shards().stream().map(SimWorld::traceHash).toList();
  }

  @Tag("long")
  @Test
  void manySeeds() {
    Long only = Seeds.chosen();
    long first = only == null ? 1 : only;
    int count = only == null ? Integer.getInteger("sim.seeds", 30) : 1;
    Map<Long, String> failures = new TreeMap<>();
    Map<Outcome, Integer> outcomes = new TreeMap<>();
    int moves = 0;
    for (long seed = first; seed < first + count; seed++) {
      TransactionRun random = new TransactionRun(seed);
      List<String> violations = random.run(SPAN_MS);
      if (!violations.isEmpty()) {
        failures.put(seed, violations.getFirst());
      }
      random.run.requests.forEach(request -> outcomes.merge(request.outcome, 1, Integer::sum));
      moves += random.run.cluster.takenMoves();
    }
    System.out.println("simulation: " + count + " seeds, " + moves + " moves, " + outcomes);
    assertEquals(Map.of(), failures, "violations by seed");
    assertTrue(only != null || moves >= count, "too few slots have moved");
    assertTrue(outcomes.getOrDefault(Outcome.DONE, 0) >= 100 * count, "too few requests are done");
  }
}
