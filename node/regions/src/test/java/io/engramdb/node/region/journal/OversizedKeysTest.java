package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.example.ScrollFeature;
import io.engramdb.node.feature.Features;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A divisible value that is too large for a PUT or a journal never gets into one by a write. */
@NullMarked
class OversizedKeysTest {
  private static final long HEAP_BYTES = 8 << 20;

  /** Above the value limit. */
  private static final int HUGE_PAGES = 48;

  private static RegionShard shard(int pages) {
    Features features = Features.installed().with(new ScrollFeature());
    RegionShard shard = new RegionShard(RegionPair.START_MS, features);
    shard.resize(HEAP_BYTES, HEAP_BYTES / 2);
    for (int i = 0; i < pages; i++) {
      assertEquals(":" + (i + 1), shard.run("SCROLL.APPEND {k} " + ScrollFeature.page(i)));
      shard.commit();
    }
    return shard;
  }

  private static void checkRefused(RegionShard shard, List<String> requests) {
    Map<String, String> before = Data.of(shard.primary.keyspaces());
    for (String request : requests) {
      String reply = shard.run(request);
      assertTrue(reply.startsWith("-ERR the value of '{k}' is too large"), request + ": " + reply);
    }
    assertEquals(before, Data.of(shard.primary.keyspaces()));
  }

  @Test
  void aValueStopsGrowingBeforeOtherWritesAreRefused() {
    RegionPair regions = new RegionPair(shard(15), shard(15));
    assertEquals(":16", regions.a.run("SCROLL.APPEND {k} " + ScrollFeature.page(15)));
    checkRefused(regions.a, List.of("SCROLL.APPEND {k} x"));
    assertEquals(":1", regions.a.run("EXPIRE {k} 1000"));
    assertEquals("+OK", regions.a.run("RENAME {k} {k}2"));
    regions.converge();
    assertEquals(ScrollFeature.page(15), regions.b.run("SCROLL.GET {k}2 15"));
  }

  @Test
  void aHugeValueCanBeReadAndDeleted() {
    RegionPair regions = new RegionPair(shard(HUGE_PAGES), shard(HUGE_PAGES));
    checkRefused(
        regions.a,
        List.of("SCROLL.SET {k} 0 x", "RENAME {k} {k}2", "COPY {k} {k}2", "EXPIRE {k} 1000"));
    assertEquals(ScrollFeature.page(1), regions.a.run("SCROLL.GET {k} 1"));
    assertEquals(":1", regions.a.run("DEL {k}"));
    regions.converge();
    assertEquals(":0", regions.b.run("EXISTS {k}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET {k} v", "SET {k} v EX 99", "MSET {k} v", "RENAME {k}2 {k}"})
  void aHugeValueCanBeOverwritten(String request) {
    RegionPair regions = new RegionPair(shard(HUGE_PAGES), shard(HUGE_PAGES));
    regions.a.run("SET {k}2 v");
    assertEquals("+OK", regions.a.run(request));
    regions.a.commit();
    assertTrue(regions.a.journal.stats().bytes() < 4096);
    regions.converge();
    assertEquals("v", regions.b.run("GET {k}"));
  }

  @Test
  void theEvictionOfAHugeValueKeepsNothing() {
    RegionPair regions = new RegionPair(shard(HUGE_PAGES), shard(HUGE_PAGES));
    regions.a.primary.keyspaces().access().policy = EvictionPolicy.ALLKEYS_RANDOM;
    regions.a.primary.limitMemory(1 << 20);
    assertEquals("+OK", regions.a.run("SET other v"));
    assertEquals(":0", regions.a.run("EXISTS {k}"));
    assertTrue(regions.a.journal.stats().bytes() < 4096);
    regions.converge();
  }

  /** The peer has a larger heap, so it may extend the value's life. */
  @Test
  void anExpiredHugeValueIsSavedInPartsWhileThePeerIsAway() {
    RegionPair regions = new RegionPair(withHugeArray(), withHugeArray());
    RegionShard expiring = regions.a;
    expiring.resize(HEAP_BYTES, HEAP_BYTES / 2);
    assertEquals(":1", regions.b.run("PERSIST {k}"));
    Map<String, String> extended = Data.of(regions.b.primary.keyspaces());
    regions.pass(2000);
    assertEquals(":0", expiring.run("EXISTS {k}"));
    expiring.commit();

    List<byte[]> rows = new ArrayList<>();
    JournalState state = RegionShard.stateOf(expiring.primary.keyspaces());
    assertTrue(state.beginWalk(null, Data.collecting(rows)).step(1_000_000));
    assertTrue(rows.stream().mapToInt(row -> row.length).sum() > HEAP_BYTES / 6);
    rows.forEach(row -> assertTrue(row.length < JournalParts.PART_BYTES / 2));

    expiring.failOver(expiring.primary.nowMs());
    regions.converge();
    assertEquals(extended, Data.of(expiring.replica));
  }

  private static RegionShard withHugeArray() {
    RegionShard shard = new RegionShard(RegionPair.START_MS, false);
    for (int i = 0; i < HUGE_PAGES; i++) {
      shard.run("ARINSERT {k} " + ScrollFeature.page(i));
    }
    shard.run("PEXPIRE {k} 1000");
    shard.commit();
    return shard;
  }
}
