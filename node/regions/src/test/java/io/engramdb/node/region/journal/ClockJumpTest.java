package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClockJumpTest {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  @Test
  void aPromotionUnderAWrongClockDoesNotHoldBackTheRegionsWrites() {
    RegionPair pair = new RegionPair();
    pair.a.failOver(RegionPair.START_MS, DAY_MS);
    pair.a.run("INCR k");
    pair.a.scheduler.setWallOffset(0);
    pair.a.run("INCR k");
    pair.converge();
    assertEquals("2", pair.b.run("GET k"));
  }

  @Test
  void aShardWithoutRegionsTakesTheWallTimeAtItsPromotion() {
    RegionShard shard = new RegionShard(RegionPair.START_MS, false);
    shard.failOver(RegionPair.START_MS, DAY_MS);
    assertEquals(RegionPair.START_MS + DAY_MS, shard.primary.nowMs());
  }

  @Test
  void aStepBackSurvivesAFailoverAndKeepsNewKeys() {
    RegionShard shard = new RegionShard(RegionPair.START_MS + DAY_MS, false);
    shard.run("SET old 1");
    long steadyMs = shard.primary.time().steadyMs();
    shard.setClock(-DAY_MS);
    assertEquals(steadyMs, shard.primary.time().steadyMs());
    shard.run("SET session ada PXAT " + (RegionPair.START_MS + 1000));
    shard.checkReplica();

    shard.failOver(RegionPair.START_MS);

    assertEquals(":1000", shard.run("PTTL session"));
    assertEquals(RegionPair.START_MS + "-0", shard.run("XADD events * f v"));
  }

  @Test
  void aRegionThatWasFastDeliversItsWritesAndGetsItsKeysBack() {
    RegionPair pair = new RegionPair();
    pair.b.run("SET session ada EX 3600");
    pair.converge();
    pair.a.setClock(DAY_MS);
    assertEquals(":0", pair.a.run("EXISTS session"));
    pair.a.run("INCR k");
    pair.a.run("SET last old");

    pair.a.setClock(0);
    pair.a.run("INCR k");
    pair.a.run("EXPIRE k 100");
    pair.converge();
    pair.b.run("SET last new");
    pair.converge();

    assertEquals("ada", pair.a.run("GET session"));
    assertEquals("new", pair.a.run("GET last"));
    assertEquals("2", pair.b.run("GET k"));
    assertEquals(":100", pair.b.run("TTL k"));
  }

  @Test
  void aKeyThatOneFastRegionHasDroppedStaysExpiredInTheOther() {
    RegionPair pair = new RegionPair();
    pair.a.run("SET lock 1 PX 5000");
    pair.converge();
    pair.advance(6000);
    for (int round = 0; round < 2; round++) {
      pair.pass(1000);
      pair.send(pair.b, pair.a);
      pair.pass(1000);
      pair.send(pair.a, pair.b);
    }
    pair.b.tick();
    assertEquals(0, pair.b.journal.stats().journals());

    pair.a.setClock(-DAY_MS);
    pair.b.setClock(-DAY_MS);
    pair.converge();

    assertEquals(":0", pair.a.run("EXISTS lock"));
  }

  @Test
  void regionsAgreeOnExpiriesThatOneDirectionHasNotDelivered() {
    RegionPair pair = new RegionPair();
    pair.converge();
    for (int i = 0; i < 200; i++) {
      pair.b.run("SET lock:" + i + " 1 PX 5000");
    }
    for (int step = 0; step < 10; step++) {
      pair.pass(10_000);
      pair.send(pair.a, pair.b);
    }
    pair.b.failOver(pair.b.primary.nowMs());

    pair.a.setClock(-DAY_MS);
    pair.b.setClock(-DAY_MS);
    pair.converge();

    assertEquals(":0", pair.a.run("DBSIZE"));
  }

  @Test
  void aConfirmedExpirySparesAKeyThatARightRegionHasSetAgain() {
    RegionPair pair = new RegionPair();
    pair.b.run("SET lock 1 PX 500");
    pair.send(pair.b, pair.a);
    pair.pass(1000);
    pair.send(pair.b, pair.a);
    pair.b.run("SET lock 2 EX 3600");
    pair.a.setClock(DAY_MS);
    pair.a.setClock(0);
    pair.converge();
    assertEquals("2", pair.a.run("GET lock"));
  }

  @Test
  @Tag("long")
  void regionsConvergeWhenTheirClocksAreCorrectedInTurn() {
    List<String> writes =
        List.of(
            "INCR K",
            "SET K 1 PX 300",
            "PEXPIRE K 200",
            "PERSIST K",
            "GET K",
            "HSETEX hK PX 250 FIELDS 1 f v",
            "HINCRBY hK f 1");
    for (int seed = 0; seed < 640; seed++) {
      Random random = new Random(seed);
      RegionPair pair = new RegionPair();
      pair.converge();
      if (seed % 5 == 0) {
        pair.a.pageJournalsAbove(0);
      }
      long offsetMs = seed % 4 == 0 ? DAY_MS : -DAY_MS;
      int laterStep = 60 + random.nextInt(40);
      for (int step = 0; step < 110; step++) {
        // Long pauses let heartbeats acknowledge expiries.
        pair.advance(random.nextInt(seed % 3 == 0 && step % 5 == 0 ? 1500 : 40));
        RegionShard shard = random.nextBoolean() ? pair.a : pair.b;
        shard.run(writes.get(random.nextInt(writes.size())).replace("K", "k" + random.nextInt(9)));
        if (step == 60) {
          pair.a.setClock(offsetMs);
        }
        if (step == laterStep) {
          pair.b.setClock(offsetMs);
        }
        if (random.nextInt(4) == 0) {
          pair.offer(shard.equals(pair.a) ? pair.b : pair.a, shard);
          shard.tick();
          shard.commit();
        }
      }
      pair.advance(1000);
      assertDoesNotThrow(pair::converge, "seed " + seed);
    }
  }
}
