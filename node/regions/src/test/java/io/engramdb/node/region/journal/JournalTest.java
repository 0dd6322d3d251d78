package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.RegionJournal.Applied;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JournalTest {
  private static final long START_MS = RegionPair.START_MS;

  private final RegionPair pair = new RegionPair();
  private final RegionShard a = pair.a;
  private final RegionShard b = pair.b;

  private static Operation increment(long ms, int region) {
    return Operation.of(new Stamp(ms, 0, region), 0, Args.of("INCR", "k"));
  }

  private Applied applyAtA(Stamp after, Operation operation) {
    Stamp mark = operation.stamp();
    return a.journal.apply(mark.region(), SlotSet.ALL, after, List.of(operation), mark);
  }

  private static String words(int from, int to, IntFunction<String> word) {
    return IntStream.range(from, to).mapToObj(word).collect(Collectors.joining(" "));
  }

  @Test
  void anOperationIsAppliedOnceAndOnlyAfterItsTime() {
    Operation operation = increment(START_MS + 5, 2);
    pair.advance(5);
    assertEquals(Applied.TOO_EARLY, applyAtA(Stamp.ZERO, operation));
    pair.advance(1);
    assertEquals(Applied.GAP, applyAtA(new Stamp(START_MS, 0, 2), operation));
    assertEquals("$-1", a.run("GET k"));
    assertEquals(Applied.DONE, applyAtA(Stamp.ZERO, operation));
    a.commit();
    a.failOver(START_MS - 1000);
    a.advance(1);
    assertEquals(Applied.DONE, applyAtA(Stamp.ZERO, operation));
    assertEquals("1", a.run("GET k"));
    assertEquals(operation.stamp(), a.journal.lowestMark(2));
    Stamp mark = a.journal.ownMark();
    a.run("INCR k");
    Stamp next = RegionPair.ownOperations(a).getLast().stamp();
    assertTrue(next.isAfter(operation.stamp()) && next.isAfter(mark));
  }

  @Test
  void aBatchWithAForeignOperationChangesNothing() {
    pair.advance(10);
    List<Operation> operations = List.of(increment(START_MS, 2), increment(START_MS + 1, 3));
    Stamp mark = new Stamp(START_MS + 5, 0, 2);
    assertThrows(
        IllegalArgumentException.class,
        () -> a.journal.apply(2, SlotSet.ALL, Stamp.ZERO, operations, mark));
    assertEquals("$-1", a.run("GET k"));
    assertEquals(Stamp.ZERO, a.journal.lowestMark(2));
  }

  @Test
  void theStableTimeWaitsForEveryPeerAndSlot() {
    pair.advance(10);
    Stamp mark = new Stamp(START_MS + 5, 0, 2);
    a.journal.apply(2, SlotSet.of(0, 99), Stamp.ZERO, List.of(), mark);
    assertEquals(Stamp.ZERO, a.journal.stableTime());
    a.journal.apply(2, SlotSet.of(100, 16383), Stamp.ZERO, List.of(), mark);
    assertEquals(mark, a.journal.stableTime());
    a.advance(1000);
    a.tick();
    assertEquals(Stamp.ZERO, a.journal.committedStableTime());
    a.commit();
    assertEquals(mark, a.journal.committedStableTime());
    a.journal.switchOn(1, Set.of(2, 3));
    assertEquals(Stamp.ZERO, a.journal.stableTime());
    assertEquals(Stamp.ZERO, a.journal.committedStableTime());
    a.journal.switchOn(1, Set.of(2));
    assertEquals(mark, a.journal.stableTime());
  }

  @Test
  void anIdlePrimaryLogsItsTimeOnceASecond() {
    for (int i = 0; i < 25; i++) {
      a.tick();
      a.advance(100);
    }
    a.commit();
    assertEquals(
        List.of(START_MS, START_MS + 1000, START_MS + 2000),
        a.batches.stream()
            .map(batch -> JournalEffects.stamp(Args.of(batch.getFirst().words())).ms())
            .toList());
  }

  @Test
  void journalsFillMemoryButRemoteOperationsStillFreeIt() {
    a.primary.limitMemory(a.primary.keyspaces().usedBytes() + 200_000);
    int written = 0;
    while (!a.run("INCR k").startsWith("-OOM")) {
      written++;
    }
    assertTrue(a.journal.stats().bytes() > 100_000);
    b.run("INCRBY k 1000000");
    pair.converge();
    assertEquals(":" + (written + 1_000_001), a.run("INCR k"));
  }

  @Test
  void evictionStopsAtTheLimitHoweverManyTombstonesItLeaves() {
    a.heapBytes = 8 << 20;
    a.failOver(START_MS);
    a.run("MSET " + words(0, 5000, i -> "{k}" + i + " v"));
    pair.converge();
    Keyspaces keyspaces = a.primary.keyspaces();
    keyspaces.access().policy = EvictionPolicy.ALLKEYS_RANDOM;
    a.primary.limitMemory(keyspaces.usedBytes() - 1000);
    assertEquals("+OK", a.run("SET k v"));
    assertTrue(keyspaces.keyCount() > 4800, keyspaces.keyCount() + " keys are left");

    a.primary.limitMemory(keyspaces.usedBytes() - keyspaces.dataSizeBytes() / 2);
    a.commit();
    assertEquals("+OK", a.run("SET k w"));
    assertTrue(keyspaces.keyCount() > 2000, keyspaces.keyCount() + " keys are left");
    pair.converge();
  }

  @Test
  void anUnreadableColdValueLosesNoOperation() {
    RegionShard shard = new RegionShard(START_MS, true);
    shard.run("SET k 10");
    shard.switchOn(1, Set.of(2), RegionPair.SLICE);
    shard.advance(10);
    shard.commit();
    Stamp mark = new Stamp(START_MS + 5, 0, 2);
    List<Operation> operations =
        List.of(
            Operation.of(new Stamp(START_MS, 0, 2), 0, Args.of("INCR", "new")),
            increment(mark.ms(), 2));
    shard.store.unreadable = true;
    assertEquals(
        Applied.NOT_READY, shard.journal.apply(2, SlotSet.ALL, Stamp.ZERO, operations, mark));
    shard.store.unreadable = false;
    shard.rebuild();
    assertEquals(Applied.DONE, shard.journal.apply(2, SlotSet.ALL, Stamp.ZERO, operations, mark));
    assertEquals("1 11", shard.run("MGET new k"));
    shard.checkReplica();
  }

  @Test
  void aLongRefreshEndsAlthoughWritesAndLateOperationsContinue() {
    b.run("APPEND k b");
    pair.advance(10);
    for (int i = 0; i < 5 * RegionPair.SLICE; i++) {
      a.run("APPEND k a");
    }
    pair.advance(10);
    assertEquals(Applied.DONE, applyAtA(Stamp.ZERO, RegionPair.ownOperations(b).getFirst()));
    assertEquals("a", a.run("GETRANGE k 0 0"));
    int rounds = 0;
    while (a.run("GETRANGE k 0 0").equals("a") && ++rounds < 9) {
      Stamp stamp = new Stamp(START_MS + rounds, 0, 2);
      applyAtA(Stamp.ZERO, Operation.of(stamp, 0, Args.of("SETRANGE", "k", "0", "b")));
      a.run("APPEND k a");
      a.tick();
    }
    assertEquals("b", a.run("GETRANGE k 0 0"));
    assertTrue(rounds > 1, "the refresh took one slice");
    assertEquals(":" + (5 * RegionPair.SLICE + 1 + rounds), a.run("STRLEN k"));
    a.checkReplica();
  }

  @Test
  void aNewPrimaryRefreshesWhatItsPredecessorLeftStale() {
    b.run("INCRBY k 1000000");
    pair.advance(10);
    for (int i = 0; i < 2 * RegionPair.SLICE; i++) {
      a.run("INCR k");
    }
    pair.send(b, a);
    assertEquals(1, a.journal.stats().staleKeys());
    a.failOver(START_MS + 11);
    pair.converge();
    assertEquals("" + (1_000_000 + 2 * RegionPair.SLICE), a.run("GET k"));
  }

  @Test
  void aConflictOnALargeSortedSetCopiesNoOtherMembers() {
    conflictOnSortedSet(5000);
  }

  @Test
  @Tag("long")
  void aConflictOnAMillionMembersCopiesNoOtherMembers() {
    conflictOnSortedSet(1_000_000);
  }

  private void conflictOnSortedSet(int members) {
    RegionShard shard = new RegionShard(START_MS, false);
    for (int from = 0; from < members; from += 1000) {
      shard.run("ZADD k " + words(from, from + 1000, i -> i + " m" + i));
    }
    shard.switchOn(1, Set.of(2), RegionPair.SLICE);
    shard.advance(10);
    shard.run("ZINCRBY k 1 m7");
    shard.run("ZPOPMIN k");
    shard.commit();
    int logged = shard.batches.size();
    Stamp stamp = new Stamp(START_MS + 5, 0, 2);
    Operation late = Operation.of(stamp, 0, Args.of("ZADD", "k", "100", "m7"));
    shard.journal.apply(2, SlotSet.ALL, Stamp.ZERO, List.of(late), stamp);
    shard.commit();
    assertEquals(List.of("zadd k 101 m7"), lowerCase(shard.ordinaryEffects(logged)));
    assertTrue(shard.journal.stats().bytes() < 2000, shard.journal.stats().toString());
    assertEquals(
        shard.journal.stats().bytes(), RegionShard.stateOf(shard.replica).journals.bytes());
  }

  private static List<String> lowerCase(List<String> effects) {
    return effects.stream().map(effect -> effect.toLowerCase(Locale.ROOT)).toList();
  }

  @Test
  void aCollectionThatNeverRestsKeepsASmallJournal() {
    long largest = 0;
    for (int round = 0; round < 60; round++) {
      for (int i = 0; i < 40; i++) {
        a.run("HSET k f" + round + "-" + i + " v");
      }
      pair.advance(50);
      a.run("HSET k last v");
      Stamp mark = new Stamp(a.primary.nowMs() - 1, 0, 2);
      a.journal.apply(2, SlotSet.ALL, Stamp.ZERO, List.of(), mark);
      largest = Math.max(largest, a.journal.stats().bytes());
      assertEquals(1, a.journal.stats().journals());
    }
    assertTrue(largest < 30_000, "the journal took " + largest + " bytes");
    a.checkReplica();
  }

  @Test
  void aConflictOnALongListLogsOnlyItsEnds() {
    a.run("RPUSH k " + words(0, 2000, i -> "e" + i));
    pair.converge();
    b.run("LPOP k");
    b.run("RPUSH k b");
    pair.advance(10);
    a.run("RPUSH k a");
    a.commit();
    int logged = a.batches.size();
    pair.send(b, a);
    assertEquals(List.of("ltrim k 1 1999", "rpush k b a"), lowerCase(a.ordinaryEffects(logged)));
  }

  @Test
  void aDeletedKeyDoesNotReturn() {
    b.run("SADD k x");
    pair.advance(10);
    a.run("DEL k");
    a.commit();
    a.failOver(START_MS + 10);
    pair.converge();
    assertEquals(":0", a.run("EXISTS k"));
  }

  @Test
  void leavingTheGroupRefreshesAndThenDropsEverything() {
    b.run("INCRBY k 1000000");
    pair.advance(10);
    for (int i = 0; i < 2 * RegionPair.SLICE; i++) {
      a.run("INCR k");
    }
    pair.send(b, a);
    a.journal.switchOff();
    assertFalse(a.journal.isReady());
    for (int i = 0; i < 5; i++) {
      a.tick();
    }
    a.checkReplica();
    assertEquals("" + (1_000_000 + 2 * RegionPair.SLICE), a.run("GET k"));
    assertEquals(List.of(), RegionShard.stateOf(a.replica).saveRows());
    assertEquals("+OK", a.run("FLUSHALL"));
  }

  /** The sink refers to its snapshot, whose buffers the memory budget no longer counts. */
  @Test
  void anEndedWalkReleasesItsSink() {
    assertCollected(sinkAfter(walk -> assertTrue(walk.step(100))));
    assertCollected(sinkAfter(KeyedState.Walk::abandon));
  }

  private WeakReference<?> sinkAfter(Consumer<KeyedState.Walk> end) {
    KeyedState.RowSink sink = Data.collecting(new ArrayList<>());
    end.accept(RegionShard.stateOf(a.primary.keyspaces()).beginWalk(null, sink));
    return new WeakReference<>(sink);
  }

  private static void assertCollected(WeakReference<?> reference) {
    System.gc();
    assertTrue(reference.refersTo(null), "still reachable");
  }

  @Test
  void aNewcomerContinuesFromAnExport() {
    a.run("INCRBY k 5");
    List<byte[]> rows = new ArrayList<>();
    KeyedState.Walk walk =
        RegionShard.stateOf(a.primary.keyspaces()).beginWalk(SlotSet.ALL, Data.collecting(rows));
    a.run("INCR k");
    assertTrue(walk.step(100));

    RegionShard c = new RegionShard(START_MS - 500, false);
    c.run("SET k 5");
    c.switchOn(3, Set.of(1, 2), RegionPair.SLICE);
    assertThrows(
        IllegalArgumentException.class,
        () -> c.journal.importRows(SlotSet.ALL, List.of(new byte[] {JournalRows.JOURNAL, 0})));
    assertTrue(c.journal.importRows(SlotSet.ALL, rows));
    c.advance(1);
    List<Operation> operations = RegionPair.ownOperations(a);
    c.journal.apply(1, SlotSet.ALL, Stamp.ZERO, operations, operations.getLast().stamp());
    Operation late = increment(START_MS - 1, 2);
    c.journal.apply(2, SlotSet.ALL, Stamp.ZERO, List.of(late), late.stamp());
    c.tick();
    assertEquals("7", c.run("GET k"));
    c.checkReplica();
  }

  @Test
  void aShardWithoutRegionsLogsOnlyItsCommands() {
    RegionShard plain = new RegionShard(START_MS, false);
    RegionShard former = new RegionShard(START_MS, false);
    former.switchOn(1, Set.of(2), RegionPair.SLICE);
    former.journal.switchOff();
    for (RegionShard shard : List.of(plain, former)) {
      List.of("SET k 1 PX 5", "INCR k", "SADD s x", "SADD s x").forEach(shard::run);
      shard.advance(2000);
      shard.tick();
      shard.commit();
      assertEquals(List.of(), RegionShard.stateOf(shard.replica).saveRows());
    }
    assertEquals(4, plain.batches.stream().mapToInt(List::size).sum());
    assertEquals(4, plain.ordinaryEffects(0).size());
    assertEquals(plain.records, former.records);
  }
}
