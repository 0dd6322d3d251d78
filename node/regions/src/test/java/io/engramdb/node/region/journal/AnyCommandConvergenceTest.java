package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.region.Operation;
import io.engramdb.node.scripts.RandomRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two regions that run every kind of write, often malformed, end as one server would. */
@NullMarked
class AnyCommandConvergenceTest {

  @Test
  void conflictingWritesConverge() {
    run(0, 1);
  }

  @Test
  @Tag("long")
  void theyDoSoWithManySeeds() {
    run(1, 100);
  }

  private static void run(long firstSeed, long endSeed) {
    for (long seed = firstSeed; seed < endSeed; seed++) {
      try {
        run(new Random(seed * 0x9E3779B97F4A7C15L));
      } catch (AssertionError | RuntimeException | Invariant.InvariantViolation e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  private static void run(Random random) {
    RandomRequests requests = new RandomRequests(random, RandomRequests.MODULE_REQUESTS);
    RegionPair pair = new RegionPair();
    for (int round = 0; round < 8; round++) {
      for (int step = 0; step < 250; step++) {
        RegionShard shard = random.nextBoolean() ? pair.a : pair.b;
        List<String> words = requests.next(key -> dump(shard, key));
        shard.run(Args.of(words.stream().map(w -> w.getBytes(ISO_8859_1)).toArray(byte[][]::new)));
        pair.advance(random.nextInt(4) == 0 ? 1 : 0);
        if (random.nextInt(40) == 0) {
          pair.send(shard, shard.equals(pair.a) ? pair.b : pair.a);
          shard.tick();
        }
      }
      pair.advance(60_000);
      pair.converge();
      List<Operation> all = new ArrayList<>(RegionPair.ownOperations(pair.a));
      all.addAll(RegionPair.ownOperations(pair.b));
      Map<String, String> expected = Data.ofOneServer(all, pair.a.primary.nowMs());
      assertEquals(expected, Data.of(pair.a.replica), "round " + round);
    }
  }

  private static String dump(RegionShard shard, String key) {
    Entry entry = shard.primary.keyspaces().database(0).inspect(key.getBytes(ISO_8859_1));
    return entry == null ? "" : new String(ValueDump.encode(entry.peekValue()), ISO_8859_1);
  }
}
