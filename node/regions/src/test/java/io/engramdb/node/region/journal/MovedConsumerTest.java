package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The group g of the stream s, whose consumer moves between three regions. */
@NullMarked
class MovedConsumerTest {
  private static final Pattern ID = Pattern.compile("\\d+-\\d+");
  private static final Pattern VALUE = Pattern.compile("v\\d+");
  private static final String FUTURE = "99999999999999";

  private long nowMs = RegionPair.START_MS;
  private RegionShard a = region(1, FeatureVersion.LATEST);
  private RegionShard b = region(2, FeatureVersion.LATEST);
  private RegionShard c = region(3, FeatureVersion.LATEST);
  private List<RegionShard> all = List.of(a, b, c);

  private static RegionShard region(int id, FeatureVersion version) {
    RegionShard shard = new RegionShard(RegionPair.START_MS, false, version);
    Set<Integer> peers = new HashSet<>(Set.of(1, 2, 3));
    peers.remove(id);
    shard.switchOn(id, peers, RegionPair.SLICE);
    return shard;
  }

  private void advance(long ms) {
    nowMs += ms;
    all.forEach(shard -> shard.advance(ms));
  }

  private void send(RegionShard from, RegionShard to) {
    List<Operation> operations = RegionPair.ownOperations(from);
    from.primary.beginTurn();
    Stamp mark =
        RegionShard.stateOf(from.primary.keyspaces()).nextStamp(from.primary.time().logTime());
    advance(2);
    assertEquals(
        RegionJournal.Applied.DONE,
        to.journal.apply(mark.region(), SlotSet.ALL, Stamp.ZERO, operations, mark));
    to.commit();
  }

  private void heartbeat(RegionShard shard) {
    advance(1000);
    shard.tick();
  }

  private void settle(RegionShard... connected) {
    for (int round = 0; round < 5; round++) {
      advance(1000);
      for (RegionShard from : connected) {
        from.tick();
        for (RegionShard to : connected) {
          if (!from.equals(to)) {
            send(from, to);
          }
        }
      }
    }
  }

  private void createGroup() {
    a.run("XGROUP CREATE s g 0 MKSTREAM");
    settle(a, b, c);
  }

  private static List<String> find(Pattern pattern, String reply) {
    return pattern.matcher(reply).results().map(MatchResult::group).toList();
  }

  private static void add(RegionShard shard, String... ids) {
    for (String id : ids) {
      assertEquals(id, shard.run("XADD s " + id + " f v"));
    }
  }

  private static void consume(RegionShard shard, int count) {
    String reply = shard.run("XREADGROUP GROUP g c COUNT " + count + " STREAMS s >");
    shard.run("XACK s g " + String.join(" ", find(ID, reply)));
  }

  /** Reads all new entries, whose number must be the lag. */
  private static String readRest(RegionShard shard) {
    String groups = shard.run("XINFO GROUPS s");
    String reply = shard.run("XREADGROUP GROUP g moved STREAMS s >");
    assertTrue(groups.endsWith("lag :" + find(ID, reply).size()), groups + " before " + reply);
    assertTrue(shard.run("XINFO GROUPS s").endsWith("lag :0"));
    return reply;
  }

  private static void assertRest(RegionShard shard, String... ids) {
    assertEquals(List.of(ids), find(ID, readRest(shard)));
    shard.checkReplica();
  }

  @Test
  void progressSkipsNoEntryThatItsRegionLacked() {
    createGroup();
    add(b, "101-0");
    add(a, "100-0", "102-0");
    consume(a, 2);
    heartbeat(a);
    send(a, b);
    assertRest(b, "101-0", "102-0");
    settle(a, b, c);
    assertRest(c, "101-0");
  }

  @Test
  void norOneOfAThirdRegionWhoseJournalHasSettled() {
    createGroup();
    add(c, "101-0");
    add(a, "102-0");
    send(c, b);
    send(a, b);
    b.tick();
    consume(a, 1);
    heartbeat(a);
    send(a, b);
    assertRest(b, "101-0", "102-0");
  }

  @Test
  void norOneThatTheReceiverHadBeforeAFailover() {
    createGroup();
    add(b, "101-0");
    b.commit();
    b.failOver(nowMs);
    add(a, "102-0");
    consume(a, 1);
    heartbeat(a);
    send(a, b);
    assertRest(b, "101-0", "102-0");
  }

  @Test
  void norOneOfAStreamThatHasReplacedTheConsumedOne() {
    createGroup();
    add(a, "7-0");
    consume(a, 1);
    heartbeat(a);
    b.run("XADD {s}new 3-0 f v");
    b.run("RENAME {s}new s");
    send(a, b);
    add(b, "4-0");
    assertRest(b, "3-0", "4-0");
  }

  @Test
  void idsInTheFutureAreSharedWhileAThirdRegionIsAway() {
    createGroup();
    add(a, FUTURE + "-1", FUTURE + "-2", FUTURE + "-3", FUTURE + "-4");
    consume(a, 2);
    settle(a, b);
    assertTrue(b.run("XINFO GROUPS s").endsWith("entries-read :2 lag :2"));
    assertRest(b, FUTURE + "-3", FUTURE + "-4");
  }

  @Test
  void aLostRegionWhoseMarksDifferBetweenSlotsHoldsNothingBack() {
    createGroup();
    Stamp last = new Stamp(nowMs + 1, 0, 3);
    advance(5);
    assertEquals(
        RegionJournal.Applied.DONE,
        b.journal.apply(3, SlotSet.of(0, 0), Stamp.ZERO, List.of(), last));
    a.journal.apply(3, SlotSet.of(1, 16383), Stamp.ZERO, List.of(), b.journal.mark(3, 1));
    b.commit();
    b.failOver(nowMs);
    settle(a, b);
    add(a, "1-0", "2-0");
    consume(a, 1);
    settle(a, b);
    assertRest(b, "2-0");
  }

  @Test
  void progressThatOvertakesItsEntriesAppliesWhenTheyArrive() {
    createGroup();
    add(c, "1-0", "2-0", "3-0");
    send(c, a);
    consume(a, 2);
    heartbeat(a);
    send(a, b);
    send(c, b);
    assertRest(b, "3-0");
  }

  @Test
  void anUnacknowledgedEntryDoesNotHoldBackLaterOnes() {
    createGroup();
    add(a, "1-0", "2-0", "3-0", "4-0", "5-0", "6-0");
    a.run("XREADGROUP GROUP g c COUNT 5 STREAMS s >");
    a.run("XACK s g 1-0 4-0");
    a.run("XDEL s 6-0");
    settle(a, b, c);
    assertRest(b, "2-0", "3-0", "5-0");
    a.run("XACK s g 2-0 3-0");
    settle(a, c);
    assertTrue(c.run("XINFO GROUPS s").contains("consumers :0 pending :0"));
    assertRest(c, "5-0");
  }

  @Test
  void aDestroyedGroupDoesNotReturn() {
    createGroup();
    add(a, "1-0");
    consume(a, 1);
    heartbeat(a);
    send(a, b);
    b.run("XGROUP DESTROY s g");
    heartbeat(b);
    send(b, c);
    send(c, a);
    settle(a, b, c);
    assertEquals("", a.run("XINFO GROUPS s") + b.run("XINFO GROUPS s"));
  }

  private void passLateEntries() {
    createGroup();
    add(b, "1-0", "2-0");
    add(a, "3-0", "4-0");
    consume(a, 1);
    send(b, a);
  }

  @Test
  void aClusterThatHasLeftDeliversLateEntries() {
    passLateEntries();
    a.journal.switchOff();
    a.tick();
    assertFalse(a.journal.isOn());
    assertRest(a, "1-0", "2-0", "4-0");
    assertEquals(":3", a.run("XACK s g 1-0 2-0 4-0"));
    assertTrue(a.run("XINFO GROUPS s").contains("consumers :2 pending :0"));
  }

  @Test
  void soDoesOneThatHasOnlyTheStoredValue() {
    passLateEntries();
    Entry entry = a.primary.keyspaces().database(0).inspect(new byte[] {'s'});
    byte[] payload = ValueDump.encode(Objects.requireNonNull(entry).peekValue());
    RegionShard restored = new RegionShard(nowMs, false);
    byte[] name = "RESTORE".getBytes(ISO_8859_1);
    assertEquals("+OK", restored.run(Args.of(name, new byte[] {'s'}, new byte[] {'0'}, payload)));
    assertRest(restored, "1-0", "2-0", "4-0");
    assertEquals(":1", restored.run("XNACK s g SILENT IDS 1 2-0"));
    assertRest(restored);
  }

  @Test
  void olderMembersGetTheFormsThatTheyKnow() {
    a = region(1, FeatureVersion.EXTENSIONS);
    b = region(2, FeatureVersion.EXTENSIONS);
    c = region(3, FeatureVersion.EXTENSIONS);
    all = List.of(a, b, c);
    passLateEntries();
    assertEquals("1-0  :-1 :0", a.run("XPENDING s g - + 1"));
    send(a, b);
    consume(a, 2);
    settle(a, b, c);
    assertEquals(
        "xgroup SETID s g 3-0 ACKED", RegionPair.ownOperations(a).getLast().command().toString());
    assertRest(b, "4-0");
  }

  @Test
  void replayFollowsTheEffectAndNotTheFeatureVersion() {
    a = region(1, FeatureVersion.EXTENSIONS);
    all = List.of(a, b, c);
    a.replica.features().set(FeatureVersion.LATEST);
    passLateEntries();
    a.primary.keyspaces().features().set(FeatureVersion.LATEST);
    add(b, "2-1");
    send(b, a);
    assertEquals(
        List.of("XADD s ANYORDER 1-0 f v", "XADD s ANYORDER 2-0 f v", "XADD s UNREAD 2-1 f v"),
        a.ordinaryEffects(0).stream()
            .filter(effect -> effect.matches(".* [A-Z]+ .* f v"))
            .toList());
    String pending = a.run("XPENDING s g");
    a.failOver(nowMs);
    assertEquals(pending, a.run("XPENDING s g"));
    assertRest(a, "1-0", "2-0", "2-1", "4-0");
  }

  @Test
  void forgottenAdditionsOnlyLowerWhatIsCovered() {
    RecentEntries recent = new RecentEntries();
    byte[] key = {'s'};
    for (int i = 0; i < 40_000; i++) {
      recent.add(i, key, new Stamp(1000 + i, 0, 2), new StreamId(1000 + i, 0));
    }
    Map<Integer, Stamp> marks = Map.of(2, new Stamp(2000, 0, 2));
    assertEquals(new StreamId(2000, 0).previous(), recent.coveredBy(5000, key, marks));
    assertEquals(StreamId.MAX, recent.coveredBy(5000, key, Map.of(2, new Stamp(40_000, 0, 2))));
    for (int i = 0; i < 40_000; i++) {
      recent.add(i, key, new Stamp(50_000 + i, 0, 2), new StreamId(7, 0));
    }
    assertEquals(StreamId.MIN, recent.coveredBy(5000, key, marks));
  }

  @Test
  void randomHistoriesLoseNoEntry() {
    for (int seed = 0; seed < 40; seed++) {
      try {
        new MovedConsumerTest().runHistory(new Random(seed * 0x9E3779B97F4A7C15L), seed % 4);
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  /** Kind 0 ends quietly, and then no entry may come again. The others may end at any moment. */
  private void runHistory(Random random, int kind) {
    createGroup();
    String prefix = List.of("", "", FUTURE).get(random.nextInt(3));
    Set<String> consumed = new HashSet<>();
    RegionShard consumer = a;
    for (int step = 0; step < 200; step++) {
      int index = random.nextInt(3);
      RegionShard shard = all.get(index);
      int dice = random.nextInt(100);
      advance(random.nextInt(60));
      if (dice < 30) {
        // Regions may choose the same id only where duplicates are allowed.
        int number = 1 + step / 2 + random.nextInt(10);
        String id = prefix + number + "-" + (kind == 0 ? index : 0);
        shard.run("XADD s " + (kind == 1 && step > 100 ? "*" : id) + " f v" + step);
      } else if (dice < 50) {
        String reply = consumer.run("XREADGROUP GROUP g c COUNT 2 NOACK STREAMS s >");
        consumed.addAll(find(VALUE, reply));
      } else if (dice < 75) {
        send(shard, all.get((index + 1 + random.nextInt(2)) % 3));
      } else if (dice < 94) {
        shard.tick();
      } else if (dice < 97 && kind != 0) {
        shard.commit();
        shard.failOver(nowMs);
      } else {
        consumer = shard;
      }
    }
    if (kind < 2) {
      settle(a, b, c);
    }
    for (RegionShard shard : all) {
      Set<String> missing = new TreeSet<>(find(VALUE, shard.run("XRANGE s - +")));
      missing.removeAll(consumed);
      List<String> delivered = new ArrayList<>(find(VALUE, readRest(shard)));
      if (kind == 0) {
        assertEquals(missing, new TreeSet<>(delivered));
      }
      delivered.forEach(missing::remove);
      assertEquals(Set.of(), missing);
      shard.checkReplica();
    }
  }
}
