package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.region.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Removals of a range from a sorted set that is too large to copy for each of them. */
@NullMarked
class SweepsTest {
  private static final int MEMBERS = 2000;

  /** Each member's score is its number, or zero. */
  private static RegionPair filled(boolean scored) {
    RegionPair pair = new RegionPair();
    pair.a.run(
        IntStream.range(0, MEMBERS)
            .mapToObj(i -> (scored ? i : 0) + " m" + (1000 + i))
            .collect(Collectors.joining(" ", "ZADD k ", "")));
    pair.settle();
    return pair;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ZREMRANGEBYSCORE k 500 503",
        "ZREMRANGEBYRANK k 0 -1997",
        "ZREMRANGEBYRANK k 1996 -1",
        "ZREMRANGEBYLEX k [m1500 [m1503"
      })
  void aSmallSweepCopiesOnlyItsMembersAlsoInAConflict(String sweep) {
    RegionPair pair = filled(!sweep.contains("LEX"));
    pair.a.run("ZREM k m1000 m1500 m2999");
    pair.advance(5);
    assertEquals(":4", pair.b.run(sweep));
    pair.a.run("ZADD k 0 later");
    pair.advance(5);
    pair.a.run("ZADD k 0 last");
    pair.send(pair.a, pair.b);
    pair.send(pair.b, pair.a);
    for (RegionShard region : List.of(pair.a, pair.b)) {
      assertTrue(region.journal.stats().bytes() < 4000, region.journal.stats()::toString);
    }
    checkAgainstOneServer(pair);
  }

  /** The key is written without a pause, so its base is folded and narrowed. */
  @Test
  void sweepsOfBothRegionsConverge() {
    for (int seed = 0; seed < Integer.getInteger("seeds", 6); seed++) {
      Random random = new Random(seed);
      boolean scored = seed % 3 > 0;
      RegionPair pair = filled(scored);
      for (int step = 0; step < 400; step++) {
        RegionShard shard = random.nextBoolean() ? pair.a : pair.b;
        shard.run(request(random, scored));
        pair.advance(1);
        if (random.nextInt(15) == 0) {
          pair.send(shard, shard.equals(pair.a) ? pair.b : pair.a);
          shard.tick();
        }
        if (random.nextInt(150) == 0) {
          shard.checkReplica();
          pair.advance(10);
          shard.failOver(shard.scheduler.wallMs());
        }
      }
      checkAgainstOneServer(pair);
    }
  }

  private static String request(Random random, boolean scored) {
    int number = random.nextInt(60) + (random.nextBoolean() ? 0 : MEMBERS - 60);
    int near = random.nextInt(4);
    String member = "m" + (1000 + number);
    return switch (random.nextInt(8)) {
      case 0 -> "ZREMRANGEBYRANK k " + near + " 2";
      case 1 -> "ZREMRANGEBYRANK k -3 " + (-1 - near);
      case 2 -> "ZREMRANGEBYRANK k 0 -" + (MEMBERS - 50);
      case 3 ->
          scored
              ? "ZREMRANGEBYSCORE k " + number + " " + (number + near)
              : "ZREMRANGEBYLEX k [" + member + " [m" + (1000 + number + near);
      case 4 -> "ZREM k " + member;
      case 5 -> "ZINCRBY k " + (scored || number == 7 ? near : 0) + " " + member;
      default -> "ZADD k " + (scored ? number + near : 0) + " " + member;
    };
  }

  private static void checkAgainstOneServer(RegionPair pair) {
    pair.converge();
    List<Operation> all = new ArrayList<>(RegionPair.ownOperations(pair.a));
    all.addAll(RegionPair.ownOperations(pair.b));
    assertEquals(Data.ofOneServer(all, pair.a.primary.nowMs()), Data.of(pair.a.replica));
  }
}
