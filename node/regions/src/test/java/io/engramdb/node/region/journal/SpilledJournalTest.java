package io.engramdb.node.region.journal;

import static io.engramdb.node.region.journal.RegionPair.SLICE;
import static io.engramdb.node.region.journal.RegionPair.START_MS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.feature.Features;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.Reread.Slice;
import io.engramdb.testing.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Region 1 runs here. Region 2 is away, and region 3, if there is one, is present. */
class SpilledJournalTest {
  private static final int ALLOWANCE_BYTES = 4000;
  private static final int GRACE_MS = 50;

  private final RegionShard shard = new RegionShard(START_MS, false);
  private final List<Operation> log = new ArrayList<>();
  private final SimRereads rereads = new SimRereads(new Random(1));

  private void switchOn(Integer... peers) {
    shard.switchOn(1, Set.of(peers), SLICE);
    shard.limitJournals(ALLOWANCE_BYTES, GRACE_MS);
    shard.onCommit =
        batch ->
            batch.stream()
                .map(effect -> Args.of(effect.words()))
                .filter(JournalEffects::isOperation)
                .forEach(effect -> log.add(JournalEffects.operation(effect, 0)));
    shard.advance(100);
  }

  private Spiller spiller() {
    return shard.journal.spiller();
  }

  /** Runs requests, separated by "; ", each millisecond. Returns the journals' largest size. */
  private long write(int rounds, IntFunction<String> requests) {
    long peakBytes = 0;
    for (int round = 0; round < rounds; round++) {
      for (String request : requests.apply(round).split("; ", -1)) {
        assertFalse(shard.run(request).startsWith("-"), request);
      }
      peakBytes = Math.max(peakBytes, shard.journal.stats().bytes());
      shard.advance(1);
      shard.tick();
      shard.commit();
    }
    return peakBytes;
  }

  private void receive(int origin, long ms, String... requests) {
    List<Operation> operations = new ArrayList<>();
    for (String request : requests) {
      Stamp stamp = new Stamp(ms, operations.size(), origin);
      operations.add(Operation.of(stamp, 0, Args.of(request.split(" "))));
    }
    Stamp mark = new Stamp(ms, requests.length, origin);
    assertEquals(
        RegionJournal.Applied.DONE,
        shard.journal.apply(origin, SlotSet.ALL, Stamp.ZERO, operations, mark));
    shard.commit();
  }

  /** The peers catch up. Then the shard has the result of one server, and no journal. */
  private void converge() {
    for (int round = 0; round < 3; round++) {
      shard.advance(100);
      shard.primary.beginTurn();
      shard.journal.peers().forEach(peer -> receive(peer, shard.primary.nowMs() - 1));
      rereads.finish(shard, log);
      shard.tick();
    }
    shard.checkReplica();
    assertEquals(0, shard.journal.stats().bytes());
    assertEquals(Long.MAX_VALUE, spiller().neededFromMs());
    assertEquals(Data.ofOneServer(log, shard.primary.nowMs()), Data.of(shard.replica));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INCR k",
        "HINCRBY k f 1; HINCRBY k g 1",
        "ZINCRBY k 1 m",
        "RPUSH k job#; LPOP k",
        "ZADD k 1e9 last; ZADD k # job#; ZPOPMIN k",
        "XADD k MAXLEN 3 * f #"
      })
  void memoryDoesNotGrowWithTheOperations(String requests) {
    switchOn(2);
    long early = write(300, round -> requests.replace("#", "" + round));
    long late = write(700, round -> requests.replace("#", "" + (300 + round)));
    assertTrue(late < early * 5 / 4, early + " bytes, then " + late);
    assertEquals(1, spiller().spilledKeys());
    converge();
    assertEquals(0, rereads.foldedOperations, "without a conflict the log is not read");
  }

  @Test
  void aConflictIsMergedFromTheLog() {
    switchOn(2);
    write(300, round -> "APPEND k " + round % 10);
    receive(2, START_MS + 103, "APPEND k x");
    assertEquals(1, spiller().waitingKeys());
    assertEquals(START_MS + 100, spiller().neededFromMs());
    shard.failOver(START_MS + 500);
    assertEquals(":301", shard.run("APPEND k y"));
    converge();
    assertEquals("0123x45", shard.run("GETRANGE k 0 6"));
    assertEquals(":302", shard.run("STRLEN k"));
  }

  @Test
  void aShardThatLeavesWaitsForTheLogUnlessThatIsGone() {
    switchOn(2);
    write(300, _ -> "INCR k");
    receive(2, START_MS + 103, "INCRBY k 1000");
    shard.journal.switchOff();
    write(3, _ -> "GET k");
    assertEquals(1, shard.journal.mergingKeys());
    assertEquals(1, spiller().waitingKeys());

    shard.journal.noteLostKeys(1);
    write(3, _ -> "GET k");
    assertEquals("300", shard.run("GET k"));
    assertEquals(List.of(), RegionShard.stateOf(shard.replica).saveRows());
    assertEquals("+OK", shard.run("FLUSHALL"));
  }

  @Test
  void thePresentRegionsKeepConvergingWithoutTheLog() {
    switchOn(2, 3);
    for (int round = 1; round <= 500; round++) {
      assertTrue(write(1, _ -> "INCR k") < 5 * ALLOWANCE_BYTES);
      receive(3, shard.primary.nowMs() - 20, "INCRBY k 1000");
      assertEquals("" + 1001 * round, shard.run("GET k"));
    }
    assertEquals(1, spiller().spilledKeys());
    assertEquals(0, spiller().deferredOperations());
    receive(2, START_MS, "INCRBY k 7");
    converge();
    assertEquals("500507", shard.run("GET k"));
  }

  @Test
  void aGapClosesWhileAnotherRegionIsStillAway() {
    switchOn(2, 3);
    write(300, _ -> "INCR k");
    receive(3, START_MS + 150, "INCRBY k 1000");
    rereads.finish(shard, log);
    shard.tick();
    assertEquals("1300", shard.run("GET k"));
    receive(2, START_MS + 110, "INCRBY k 20000");
    converge();
    assertEquals("21300", shard.run("GET k"));
  }

  @Test
  void anOperationThatArrivesDuringAPassIsNotSkipped() {
    switchOn(2, 3);
    write(300, round -> "APPEND k " + round % 10);
    receive(2, START_MS + 150, "APPEND k x");
    Reread reread = spiller().reread(0);
    assertTrue(reread.prepare());
    ArrayDeque<Slice> slices = SimRereads.read(reread, log, 10);
    assertTrue(reread.fold(List.of(slices.remove(), slices.remove())));
    receive(2, START_MS + 200, "APPEND k y");
    assertTrue(reread.fold(List.copyOf(slices)));
    assertEquals(1, spiller().waitingKeys());
    assertEquals(52, reread.foldedOperations());

    reread = spiller().reread(START_MS);
    shard.commit();
    assertTrue(reread.prepare());
    assertEquals(START_MS + 150, reread.fromMs());
    converge();
  }

  @Test
  void aPassDoesNotContinueOnABaseThatWentBack() {
    switchOn(2, 3);
    write(300, round -> "APPEND k " + round % 10);
    receive(3, START_MS + 250, "APPEND k x");
    receive(2, START_MS + 200);
    Reread reread = spiller().reread(0);
    assertTrue(reread.prepare());
    ArrayDeque<Slice> slices = SimRereads.read(reread, log, 10);
    for (int i = 0; i < 12; i++) {
      assertTrue(reread.fold(List.of(slices.remove())));
    }
    receive(2, START_MS + 205, "APPEND k y");
    // The old mark does not exclude this slice.
    assertTrue(reread.fold(List.copyOf(SimRereads.read(reread, log, 10)).subList(1, 2)));
    assertEquals(120, reread.foldedOperations());
    converge();
  }

  @Test
  void aLargeCollectionIsNotCopied() {
    StringBuilder request = new StringBuilder("ZADD k");
    for (int i = 0; i < 5000; i++) {
      request.append(' ').append(i).append(" m").append(i);
    }
    shard.run(request.toString());
    switchOn(2);
    assertTrue(write(300, round -> "ZINCRBY k 1 m" + round % 3) < 5 * ALLOWANCE_BYTES);
    receive(2, START_MS + 50, "ZINCRBY k 5 m1", "ZINCRBY k 5 m4000");
    rereads.finish(shard, log);
    assertTrue(shard.journal.stats().bytes() < 5 * ALLOWANCE_BYTES);
    shard.tick();
    assertEquals("100 106 4005 4999", shard.run("ZMSCORE k m0 m1 m4000 m4999"));
  }

  @Test
  void overwritingAKeyEndsItsWait() {
    switchOn(2);
    write(200, _ -> "INCR k");
    receive(2, START_MS + 110, "INCR k");
    Reread reread = spiller().reread(START_MS + 200);
    assertTrue(reread.prepare() && reread.isEmpty());
    assertEquals(1, reread.omittedKeys());
    shard.run("SET k 5");
    assertEquals(0, spiller().spilledKeys());
    converge();
  }

  @Test
  void aNewRegionNeverMergesFromALogThatLacksTheOperations() {
    switchOn(2);
    write(200, _ -> "INCR k");
    RegionShard newcomer = new RegionShard(START_MS + 400, false);
    assertTrue(newcomer.journal.importRows(SlotSet.ALL, rows()));
    newcomer.switchOn(3, Set.of(1, 2), SLICE);
    newcomer.advance(1);
    Operation late = Operation.of(new Stamp(START_MS + 110, 0, 2), 0, Args.of("INCR", "k"));
    newcomer.journal.apply(2, SlotSet.ALL, Stamp.ZERO, List.of(late), late.stamp());
    Reread reread = newcomer.journal.spiller().reread(0);
    newcomer.commit();
    assertTrue(reread.prepare() && reread.isEmpty());
    assertEquals(1, reread.omittedKeys());

    receive(2, START_MS + 110, "INCR k");
    List<byte[]> waiting = rows();
    assertThrows(
        IllegalArgumentException.class, () -> newcomer.journal.importRows(SlotSet.ALL, waiting));
  }

  @Test
  void aNewRegionKeepsCopiedOperationsUntilTheyAreStable() {
    switchOn(2);
    write(20, _ -> "INCR k");
    RegionShard newcomer = new RegionShard(START_MS + 400, false);
    assertTrue(newcomer.journal.importRows(SlotSet.ALL, rows()));
    newcomer.switchOn(3, Set.of(1, 2), SLICE);
    newcomer.limitJournals(1, 0);
    newcomer.commit();
    newcomer.failOver(START_MS + 500);
    for (int i = 0; i < 5; i++) {
      newcomer.run("INCR k");
      newcomer.advance(10);
      newcomer.tick();
    }
    assertEquals(0, newcomer.journal.spiller().spilledKeys());
    for (int origin = 1; origin <= 2; origin++) {
      Stamp mark = new Stamp(START_MS + 200, 0, origin);
      newcomer.journal.apply(origin, SlotSet.ALL, Stamp.ZERO, List.of(), mark);
    }
    for (int i = 0; i < 5; i++) {
      newcomer.run("INCR k");
      newcomer.advance(10);
      newcomer.tick();
    }
    assertEquals(1, newcomer.journal.spiller().spilledKeys());
  }

  private List<byte[]> rows() {
    return RegionShard.stateOf(shard.replica).saveRows();
  }

  /** The row of a hash with f=5 that has spilled 180 increments of f. */
  @Test
  void theStoredFormStaysReadable() {
    String row =
        "030000000700000000000000016b000000000000000000000000000000000000018bcfe5692b0000"
            + "000100000001ffffffffffffffff00000019100d0d0000000200816602c0b902ff0a00b0543c535c"
            + "22fc1e00000004484153480000000100000001660000018bcfe5692b000000010000000100000000"
            + "0000018bcfe5691700000001000000010000018bcfe5691700000001000000010000000000000000"
            + "00000000000000000000018bcfe5686400000001ffffffffffffffff00000018100c0c0000000200"
            + "8166020501ff0a0049ce93776736f00900000004484153480000000100000001660000018bcfe568"
            + "ab0000000100000001";
    Journal journal =
        JournalRows.readJournal(HexFormat.of().parseHex(row), Features.installed().valueTypes());
    assertEquals(new Stamp(START_MS + 279, 1, 1), journal.spill.folded);
    assertEquals(journal.spill.folded, journal.spill.spilled);
    assertEquals(Stamp.ZERO, journal.spill.anchored);
    assertEquals(START_MS + 100, journal.spill.sinceMs);
    assertEquals("185", fieldOf(journal.base));
    assertEquals("5", fieldOf(journal.spill.anchor));
    assertTrue(journal.spill.anchor.isPartial());
  }

  private static String fieldOf(Base base) {
    return new String(Members.content(base.value(), new byte[] {'f'}), US_ASCII);
  }

  @Test
  void regionsConvergeToOneServer() {
    simulate(Seeds.orRange(0, 4));
  }

  @Test
  @Tag("long")
  void theyDoSoWithManySeeds() {
    simulate(LongStream.range(4, 100));
  }

  private static void simulate(LongStream seeds) {
    long folded = 0;
    for (long seed : seeds.toArray()) {
      RegionSimulation simulation = new RegionSimulation(seed).withTinyMemory();
      try {
        simulation.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
      folded += simulation.rereads.foldedOperations;
    }
    assertTrue(folded > 0, "the log was never read again");
  }
}
