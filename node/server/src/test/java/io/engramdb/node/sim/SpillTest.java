package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Allocated;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdStore.Space;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.MemoryColdStore;
import io.engramdb.node.rdb.DatasetDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which values leave memory, and what happens when the tier is busy or full. */
@NullMarked
class SpillTest {

  private static final int LIMIT = 512 << 10;
  private static final String PADDING = "v".repeat(1000);

  private final TieredShard node = new TieredShard(TieredShard.Mode.LRU);

  @BeforeEach
  void limitMemory() {
    node.shard.limitMemory(LIMIT);
  }

  @AfterEach
  void verify() {
    node.verify();
  }

  private static String set(int i) {
    return "SET k" + i + " " + PADDING + i + " EX 100000";
  }

  private void write(int from, int to) {
    for (int i = from; i < to; i++) {
      node.scheduler.advance(5);
      assertEquals("+OK", node.call(set(i)), "key " + i);
      assertMemoryIsBounded();
    }
  }

  private void read(int from, int to) {
    for (int i = from; i < to; i++) {
      assertEquals(PADDING + i, node.call("GET k" + i));
      assertMemoryIsBounded();
    }
  }

  private void assertMemoryIsBounded() {
    assertTrue(node.keyspaces.usedBytes() < LIMIT * 1.1, () -> node.stats().toString());
    assertTrue(node.keyspaces.spareBytes() < LIMIT, "the arena is not cleaned");
  }

  private int writeUntilRefused(int from) {
    int count = from;
    while (count < 20_000 && node.call(set(count)).equals("+OK")) {
      count++;
    }
    assertTrue(node.call(set(count)).startsWith("-OOM"));
    return count;
  }

  @Test
  void memoryFillsFirstAndKeepsTheHotSet() {
    write(0, 400);
    assertEquals(0, node.stats().writes());
    for (int i = 400; i < 2500; i += 20) {
      read(0, 100);
      write(i, i + 20);
    }
    assertEquals(0, node.stats().misses());
    assertTrue(node.isCold("k100"));
    assertTrue(node.keyspaces.usedBytes() > LIMIT * 0.95);
  }

  @Test
  void underLrmReadsKeepValuesInMemoryWithoutMakingThemRecent() {
    node.keyspaces.access().policy = EvictionPolicy.ALLKEYS_LRM;
    write(0, 400);
    for (int i = 400; i < 1000; i += 20) {
      node.scheduler.advance(1000);
      read(0, 100);
      write(i, i + 20);
    }
    assertEquals(0, node.stats().misses());
    assertTrue(node.isCold("k100"));
    assertTrue(Long.parseLong(node.call("OBJECT IDLETIME k0").replace(":", "")) > 30);
  }

  @Test
  void aLongScanPromotesOnlyWhatIsReadTwice() {
    write(0, 2000);
    node.scheduler.advance(1000);
    read(0, 1000);
    assertFalse(node.isCold("k0"));
    assertTrue(node.isCold("k999"));
    read(999, 1000);
    assertFalse(node.isCold("k999"));
  }

  @Test
  void equallyPopularValuesAreRarelyExchangedButANewHotSetMovesIn() {
    write(0, 2000);
    SplittableRandom random = new SplittableRandom(1);
    readAtRandom(random, 0, 800, 3000);
    long spills = node.keyspaces.tier().spillCount();
    long misses = node.stats().misses();
    readAtRandom(random, 0, 800, 3000);
    assertTrue(node.keyspaces.tier().spillCount() - spills < (node.stats().misses() - misses) / 4);

    readAtRandom(random, 1000, 1100, 2000);
    assertTrue(IntStream.range(1000, 1100).noneMatch(i -> node.isCold("k" + i)));
  }

  private void readAtRandom(SplittableRandom random, int from, int to, int count) {
    for (int key : random.ints(count, from, to).toArray()) {
      node.scheduler.advance(5);
      read(key, key + 1);
    }
  }

  @Test
  void aDigestAsksForTheMemoryOfAColdValue() {
    node.call("SET large " + PADDING.repeat(2000));
    node.tick(100);
    assertTrue(node.isCold("large"));
    long taken = node.budget.availableBytes() - (1 << 20);
    node.budget.charge(MemoryBudget.Use.CLIENTS, taken);
    node.shard.memory().begin(() -> false, false);
    assertThrows(MemoryBudget.Exceeded.class, () -> DatasetDigest.of(node.keyspaces));
    node.budget.charge(MemoryBudget.Use.CLIENTS, -taken);
    assertNotEquals(DatasetDigest.ofNothing(), DatasetDigest.of(node.keyspaces));
    node.shard.memory().end();
  }

  @Test
  void samplingCopiesNoKeys() {
    node.shard.limitMemory(0);
    String name = "k".repeat(100_000);
    IntStream.range(0, 100).forEach(i -> node.call("SET " + name + i + " " + PADDING.repeat(20)));
    node.shard.limitMemory(node.keyspaces.usedBytes() - 1);
    long allocated = Allocated.by(() -> node.tick(100));
    assertEquals(1, node.stats().flashItems());
    assertTrue(allocated < 30L * name.length());
  }

  @Test
  void aValueThatStaysColdNeedsMemoryToBeRead() {
    node.call("SET w1 " + PADDING.repeat(100));
    node.call("SET w2 " + PADDING.repeat(3000));
    write(0, 1000);
    node.call("RPUSH list 1 2");
    long taken = node.budget.availableBytes() - (4 << 20);
    node.budget.charge(MemoryBudget.Use.DATA, taken);
    assertTrue(node.isCold("w1") && node.isCold("w2"));
    assertTrue(node.call("SORT list BY w* ALPHA").startsWith("-OOM"));
    assertEquals(1, node.stats().reads(), "only the small value");
    node.budget.charge(MemoryBudget.Use.DATA, -taken);
  }

  @Test
  void anUnchangedValueIsWrittenOnce() {
    write(0, 2000);
    read(0, 2000);
    read(0, 2000);
    assertTrue(node.stats().writes() <= 2000);
    assertTrue(node.stats().misses() > 2500);
    assertEquals(0, node.stats().blockingReads());
  }

  @Test
  void aFewLargeValuesAreFoundAmongManySmallOnes() {
    IntStream.range(0, 5000).forEach(i -> node.call("SET small" + i + " 1"));
    for (int i = 0; i < 40; i++) {
      assertEquals("1", node.call("RPUSH large" + i + " " + PADDING.repeat(60)));
      node.call("MOVE large" + i + " " + i % 2);
      assertMemoryIsBounded();
    }
  }

  @Test
  void aScriptCanChangeMoreThanFitsIntoMemory() {
    write(0, 2000);
    node.call("EVAL for\ti=0,1999\tdo\tredis.call('append','k'..i,'!')end 0");
    assertMemoryIsBounded();
    assertEquals(PADDING + "7!", node.call("GET k7"));
  }

  @Test
  void aLowerLimitIsReachedInTheBackground() {
    write(0, 400);
    node.shard.limitMemory(LIMIT / 8);
    IntStream.range(0, 5).forEach(_ -> node.tick(100));
    assertTrue(node.keyspaces.usedBytes() <= LIMIT / 8);
    assertEquals("400", node.call("DBSIZE"));
  }

  @Test
  void writesWaitForABusyStoreWhileReadsGoOn() {
    write(0, 1000);
    node.store.space = Space.BUSY;
    TieredShard.Client writer = node.connect();
    writer.send(IntStream.range(1000, 1200).mapToObj(SpillTest::set).toArray(String[]::new));
    List<String> replies = new ArrayList<>(writer.replies());
    assertTrue(replies.size() < 30);
    read(0, 1000);

    node.store.space = Space.AVAILABLE;
    node.tick(5);
    replies.addAll(writer.replies());
    assertEquals(Collections.nCopies(200, "+OK"), replies);
  }

  @Test
  void aFullTierRefusesWritesUntilKeysAreDeleted() {
    node.store.capacityBytes = 2 * LIMIT;
    int count = writeUntilRefused(0);
    assertTrue(count > 1350 && count < 1550, "keys: " + count);
    read(0, count);
    node.scheduler.advance(60_000);
    read(0, 100);
    assertTrue(IntStream.range(0, 100).noneMatch(i -> node.isCold("k" + i)), "the hot set adapts");
    IntStream.range(100, 200).forEach(i -> node.call("DEL k" + i));
    write(100, 150);
  }

  @Test
  void copiesDoNotReduceTheCapacity() {
    node.store.capacityBytes = 2 * LIMIT;
    write(0, 1050);
    for (int i = 1050; i < 1350; i += 50) {
      read(0, 300);
      write(i, i + 50);
    }
  }

  @Test
  void aFullDiskRefusesWritesAndServesReads() {
    write(0, 1000);
    node.store.space = Space.FULL;
    read(0, writeUntilRefused(1000));
    node.store.space = Space.AVAILABLE;
    write(1000, 1100);
  }

  @Test
  void memoryThatIsFullOfKeysRefusesWrites() {
    int count = writeUntilRefused(0);
    assertTrue(count > 5000, "keys: " + count);
    read(0, 100);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NOEVICTION")
  void keysAreEvictedOnlyWhenTheTierIsFull(EvictionPolicy policy) {
    node.keyspaces.access().policy = policy;
    node.store.capacityBytes = 2 * LIMIT;
    write(0, 1300);
    assertEquals(0, node.keyspaces.stats().evictedKeys);
    write(1300, 2500);
    assertEquals(1450.0, (double) node.keyspaces.keyCount(), 100);
    assertEquals(0, node.stats().reads());

    node.store.space = Space.FULL;
    long keys = node.keyspaces.keyCount();
    write(2500, 2600);
    assertTrue(node.keyspaces.keyCount() > keys - 50, "a full disk evicts resident values");
  }

  @Test
  void replayExceedsASmallerTier() {
    write(0, 2000);
    MemoryColdStore small = new MemoryColdStore(Runnable::run);
    small.capacityBytes = LIMIT;
    Keyspaces replica = new Keyspaces(2, null);
    replica.enableTier(small, node.budget, false);
    replica.limitMemory(LIMIT);
    assertEquals(Digest.of(node.keyspaces), Digest.of(node.replayInto(replica)));
    assertTrue(replica.usedBytes() < LIMIT * 1.1);
  }
}
