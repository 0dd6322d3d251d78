package io.engramdb.node.region.journal;

import static io.engramdb.node.region.journal.RegionPair.SLICE;
import static io.engramdb.node.region.journal.RegionPair.START_MS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.conflict.Conflict;
import io.engramdb.node.region.conflict.ConflictLog;
import io.engramdb.node.region.conflict.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which writes count as lost, and where. Operations travel only when a test says so. */
class ConflictsTest {
  private final List<RegionShard> regions = new ArrayList<>();
  private final SimRereads rereads = new SimRereads(new Random(1));

  private void start(int count) {
    regions.clear();
    for (int id = 1; id <= count; id++) {
      Set<Integer> peers = new HashSet<>(IntStream.rangeClosed(1, count).boxed().toList());
      peers.remove(id);
      regions.add(new RegionShard(START_MS, false));
      region(id).switchOn(id, peers, SLICE);
    }
    advance(10);
  }

  private RegionShard region(int id) {
    return regions.get(id - 1);
  }

  private void advance(long ms) {
    regions.forEach(region -> region.advance(ms));
  }

  /** Requests are separated by "; ". */
  private void write(int id, String requests) {
    for (String request : requests.split("; ", -1)) {
      assertFalse(region(id).run(request).startsWith("-"), request);
    }
    advance(10);
  }

  private void send(int from, int to) {
    RegionShard origin = region(from);
    List<Operation> operations = RegionPair.ownOperations(origin);
    origin.primary.beginTurn();
    Stamp mark =
        RegionShard.stateOf(origin.primary.keyspaces()).nextStamp(origin.primary.time().logTime());
    advance(1);
    assertEquals(
        RegionJournal.Applied.DONE,
        region(to).journal.apply(from, SlotSet.ALL, Stamp.ZERO, operations, mark));
    region(to).commit();
    region(to).tick();
  }

  private void exchange(Random random) {
    List<int[]> links = new ArrayList<>();
    for (int from = 1; from <= regions.size(); from++) {
      for (int to = 1; to <= regions.size(); to++) {
        if (from != to) {
          links.add(new int[] {from, to});
        }
      }
    }
    Collections.shuffle(links, random);
    links.forEach(link -> send(link[0], link[1]));
  }

  private void converge() {
    for (int round = 0; round < 3; round++) {
      advance(100);
      exchange(new Random(round));
      regions.forEach(region -> rereads.finish(region, logOf(region)));
      regions.forEach(RegionShard::tick);
    }
    for (RegionShard region : regions) {
      region.checkReplica();
      assertEquals(Data.of(region(1).replica), Data.of(region.replica));
    }
  }

  private static List<Operation> logOf(RegionShard region) {
    region.commit();
    return region.batches.stream()
        .flatMap(List::stream)
        .map(effect -> Args.of(effect.words()))
        .filter(JournalEffects::isOperation)
        .map(effect -> JournalEffects.operation(effect, 0))
        .toList();
  }

  /** The losses in all regions, such as "SET@1<DEL@2", with "x3" for three writes. */
  private String losses() {
    List<Conflict> all =
        regions.stream().flatMap(each -> each.journal.conflicts().recent().stream()).toList();
    assertEquals(total(), all.stream().mapToLong(Conflict::writes).sum());
    List<String> texts = all.stream().map(ConflictsTest::describe).sorted().toList();
    return texts.isEmpty() ? "none" : String.join(" ", texts);
  }

  private long total() {
    return regions.stream().mapToLong(each -> each.journal.conflicts().total()).sum();
  }

  private static String describe(Conflict conflict) {
    return describe(conflict.lost())
        + "<"
        + describe(conflict.winner())
        + (conflict.writes() == 1 ? "" : "x" + conflict.writes());
  }

  private static String describe(Write write) {
    return write.command() + "@" + write.stamp().region();
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/conflicts.csv", delimiter = '|', quoteCharacter = '`')
  void concurrentWrites(String before, String first, String second, String losses) {
    start(2);
    write(1, before);
    converge();
    write(1, first);
    write(2, second);
    converge();
    assertEquals(losses, losses());
    assertEquals(0, region(1).journal.conflicts().total(), "the later region counts");
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/conflicts.csv", delimiter = '|', quoteCharacter = '`')
  void aWriteThatHasSeenTheOtherLosesNothing(String before, String first, String second) {
    start(3);
    write(1, before + "; " + first);
    send(1, 2);
    for (String request : second.split("; ", -1)) {
      region(2).run(request);
    }
    converge();
    assertEquals("none", losses());
  }

  @Test
  void aConflictHasItsKeyAndBothTimes() {
    start(2);
    String key = "k".repeat(1000);
    write(2, "SET " + key + " a");
    write(1, "SET " + key + " b");
    converge();
    Conflict conflict = region(1).journal.conflicts().recent().getFirst();
    assertEquals(key.substring(0, 256), new String(conflict.keyPrefix().array(), ISO_8859_1));
    assertEquals(1000, conflict.keyLength());
    assertEquals(new Write(new Stamp(START_MS + 10, 0, 2), "SET"), conflict.lost());
    assertEquals(new Write(new Stamp(START_MS + 20, 0, 1), "SET"), conflict.winner());
  }

  @Test
  void aFailingWriteCountsOnceHoweverOftenItsKeyIsRefreshed() {
    start(2);
    write(1, "HSET k f 1");
    List<Operation> late = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      write(1, "HINCRBY k g 1");
    }
    write(2, "SADD k x; SADD k y");
    for (Operation operation : RegionPair.ownOperations(region(1))) {
      late.add(operation);
      region(2).journal.apply(1, SlotSet.ALL, Stamp.ZERO, late, operation.stamp());
    }
    converge();
    assertTrue(region(2).journal.stats().refreshes() > 5);
    assertEquals("SADD@2<HSET@1x2", losses());
  }

  /** A step is a region's write, or a delivery such as "1>2". The rest arrives in any order. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 SET k a, 2 SET k b                       | 1
          1 SET k a, 2 SET k b, 3 SET k c            | 2
          1 SET k a, 2 SET k b, 2>3, 3 SET k c       | 1
          1 SET k a, 1>2, 2 SET k b, 3 SET k c       | 1
          1 SET k a, 2 SET k b, 1>3, 3 SET k c       | 2
          1 SET k a, 1>2, 2 SET k b, 1>3, 2>3, 3 DEL k | 0
          1 INCR k, 2 DEL k, 3 DEL k                 | 1
          1 INCR k, 2 INCR k, 3 DEL k                | 2
          1 HSET k f a, 2 HSET k f b, 3 HSET k f c   | 2
          1 HSET k f a, 2 HSET k f b, 3 DEL k        | 2
          1 HSET k f a, 2 HSET k f b, 2>3, 3 HDEL k f | 1
          1 HSET k f a, 2 SADD k x, 3 RPUSH k y      | 2
          1 XADD k 1-1 f a, 2 XADD k 1-1 f b, 3 XADD k 1-1 f c | 2
          """)
  void threeRegionsCountEachLossOnce(String steps, long losses) {
    for (int seed = 0; seed < 12; seed++) {
      start(3);
      for (String step : steps.split(", ", -1)) {
        if (step.charAt(1) == '>') {
          send(step.charAt(0) - '0', step.charAt(2) - '0');
        } else {
          write(step.charAt(0) - '0', step.substring(2));
        }
      }
      exchange(new Random(seed * 7919L));
      converge();
      assertEquals(losses, total(), "seed " + seed + ": " + losses());
    }
  }

  @Test
  void anAbsentThirdRegionOnlyDelaysTheCount() {
    start(3);
    write(1, "SET k a");
    write(2, "SET k b");
    send(1, 2);
    assertEquals("none", losses());
    advance(ConflictDetector.MAX_WAIT_MS);
    region(2).tick();
    assertEquals("SET@1<SET@2", losses());
  }

  @Test
  void aWriteThatHasExpiredIsNotLost() {
    start(2);
    write(1, "HSET old f 0; PEXPIRE old 800");
    converge();
    write(1, "SET k a PX 50; INCR n; PEXPIRE n 50; HSET old f 1");
    advance(1000);
    write(2, "SET k b; SET n 7; HSET old f 2");
    converge();
    assertEquals("none", losses());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEvictionIsNoConflict(boolean evictsFirst) {
    start(2);
    write(1, "SET k a; RPUSH l a");
    converge();
    if (!evictsFirst) {
      write(2, "SET k b; LSET l 0 b");
    }
    region(1).primary.keyspaces().access().policy = EvictionPolicy.ALLKEYS_RANDOM;
    region(1).primary.limitMemory(1);
    region(1).run("SET other v");
    assertEquals(0, region(1).primary.keyspaces().keyCount());
    region(1).commit();
    region(1).failOver(region(1).primary.nowMs());
    advance(10);
    if (evictsFirst) {
      write(2, "SET k b; LSET l 0 b");
    }
    converge();
    assertEquals("none", losses());
  }

  /** Region 2 writes so much during the outage that its operations leave memory. */
  private void outage(String first, String second, String filler) {
    start(2);
    region(2).limitJournals(4000, 50);
    write(1, first);
    write(2, second);
    for (int round = 0; round < 200; round++) {
      region(2).run(filler);
      advance(1);
      region(2).tick();
      region(2).commit();
    }
    send(1, 2);
    assertEquals(1, region(2).journal.spiller().waitingKeys());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HSET k f a g a       | HSET k f b | HINCRBY k n 1 | HSET@1<HSET@2
          HSET k f a           | HSET k f a | HINCRBY k n 1 | none
          HINCRBY k n 5        | HSET k f b | HINCRBY k n 1 | none
          HINCRBY k f 1; HINCRBY k f 1 | HDEL k f | HINCRBY k n 1 | HINCRBY@1<HDEL@2x2
          SET k text           | INCR k     | INCR k        | INCR@2<SET@1x201
          """)
  void aPassOverTheLogFindsLossesAlsoAfterAFailover(
      String first, String second, String filler, String losses) {
    for (boolean failsOver : List.of(false, true)) {
      outage(first, second, filler);
      if (failsOver) {
        region(2).failOver(region(1).scheduler.wallMs());
      }
      converge();
      assertEquals(losses, losses());
    }
  }

  @Test
  void aWriteCannotHaveSeenWhatWaitsForAPass() {
    outage("HSET k f a", "HSET k g b", "HINCRBY k n 1");
    write(2, "HSET k f b");
    converge();
    assertEquals("HSET@1<HSET@2", losses());

    outage("INCR k", "INCR k", "INCR k");
    write(2, "DEL k");
    converge();
    assertEquals("@1<DEL@2", losses());
  }

  @Test
  void manyConflictsAreAllCountedInBoundedMemory() {
    start(2);
    region(2).heapBytes = 16 << 20;
    region(2).failOver(region(1).scheduler.wallMs());
    int keys = 3 * ConflictLog.MAX_CONFLICTS;
    for (int id = 1; id <= 2; id++) {
      for (int key = 0; key < keys; key++) {
        region(id).run("SET k" + key + " v" + id);
      }
      advance(10);
    }
    converge();
    assertEquals(keys, total());
    assertEquals(ConflictLog.MAX_CONFLICTS, region(2).journal.conflicts().recent().size());
  }
}
