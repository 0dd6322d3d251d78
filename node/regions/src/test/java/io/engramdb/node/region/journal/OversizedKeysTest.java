package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.example.ScrollFeature;
import io.engramdb.node.feature.Features;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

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

  private static boolean save(RegionShard shard) {
    JournalState state = RegionShard.stateOf(shard.primary.keyspaces());
    return state.beginWalk(null, Data.collecting(new ArrayList<>())).step(1_000_000);
  }

  @Test
  void theExpiryOfAHugeValueFailsSnapshotsUntilItIsStable() {
    RegionShard expiring = shard(HUGE_PAGES);
    assertEquals(":1", expiring.run("PEXPIRE {k} 10"));
    expiring.commit();
    RegionPair regions = new RegionPair(expiring, shard(0));
    regions.pass(20);
    assertEquals(":0", expiring.run("EXISTS {k}"));
    expiring.commit();
    assertThrows(UncheckedIOException.class, () -> save(expiring));
    regions.converge();
    assertTrue(save(expiring));
  }
}
