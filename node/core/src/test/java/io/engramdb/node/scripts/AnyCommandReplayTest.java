package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Every command that changes keys, at random and often wrong: on keys of other types, with words
 * that are missing, doubled or nonsense, alone, in transactions and in scripts. Whatever becomes of
 * a request, the shard lives on, and a replica with other limits of packed values has the same
 * data.
 */
class AnyCommandReplayTest {

  private static final int RUNS = 12;
  private static final int COMMANDS = 3000;

  private final long seed = Seeds.orRandom();
  private final Random random = new Random(seed);
  private final RandomRequests requests = new RandomRequests(random, List.of());

  @Test
  void aReplicaEndsWithTheDataOfThePrimary() {
    for (int run = 0; run < RUNS; run++) {
      TestShard shard = new TestShard(2 + random.nextInt(2), 1_000_000, random.nextLong());
      requests.drawLimits(shard.limits());
      List<String> history = new ArrayList<>();
      String where = "run " + run + ", -Dseed=" + seed;
      try {
        for (int i = 0; i < COMMANDS; i++) {
          step(shard, history);
        }
        shard.execute(TestShard.args(List.of("DISCARD")));
        shard.commit();
        KeyspaceValidator.validate(shard.keyspaces());
        ValueLimits others = new ValueLimits();
        requests.drawLimits(others);
        assertEquals(
            KeyspaceText.of(shard.keyspaces()), KeyspaceText.of(shard.replayed(others, random)));
      } catch (RuntimeException | AssertionError | Invariant.InvariantViolation e) {
        throw new AssertionError(where + ", after " + last(history), e);
      }
    }
  }

  private static List<String> last(List<String> history) {
    return history.subList(Math.max(0, history.size() - 20), history.size());
  }

  private void step(TestShard shard, List<String> history) {
    List<String> request = requests.next(shard::dump);
    history.add(String.join(" ", request));
    shard.run(TestShard.args(request));
    if (random.nextInt(10) == 0) {
      shard.advance(random.nextInt(5));
      switch (random.nextInt(3)) {
        case 0 -> shard.endTurn();
        case 1 -> shard.cycle();
        default -> shard.commit();
      }
    }
  }
}
