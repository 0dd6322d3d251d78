package io.engramdb.node.region.journal;

import static io.engramdb.node.region.journal.RegionPair.START_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A filter that two regions fill at once keeps every item that either has acknowledged. */
@NullMarked
class FullFiltersTest {
  private static final String SEED = "SEED 0123456789abcdef0123456789abcdef";

  private final RegionPair pair = new RegionPair();
  private final List<String> acknowledged = new ArrayList<>();
  private int items;

  /** Repeats a request, in which each # is a new item, until an item is refused. */
  private void fill(RegionShard region, String request) {
    for (boolean isFull = false; !isFull; ) {
      int count = (int) request.chars().filter(letter -> letter == '#').count();
      List<String> names = IntStream.range(0, count).mapToObj(_ -> "i" + items++).toList();
      String[] replies =
          region.run(request.replace("#", "%s").formatted(names.toArray())).split(" ", -1);
      for (int i = 0; i < count && !replies[i].startsWith("-"); i++) {
        if (!replies[i].equals(":-1")) {
          acknowledged.add(names.get(i));
        }
      }
      isFull = String.join(" ", replies).contains("-");
    }
    pair.advance(5);
  }

  private void checkAllArePresent(String request) {
    String query = request.substring(0, 3) + "MEXISTS k " + String.join(" ", acknowledged);
    for (RegionShard region : List.of(pair.a, pair.b)) {
      assertFalse(region.run(query).contains(":0"));
      assertEquals(0, region.journal.conflicts().total());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "CF.RESERVE k 64 EXPANSION 0, CF.ADD k #",
    "CF.RESERVE k 64 EXPANSION 0 BUCKETSIZE 1, CF.INSERT k ITEMS # # # # #",
    "CF.RESERVE k 64 EXPANSION 0, CF.INSERTNX k NOCREATE ITEMS # # #",
    "CF.RESERVE k 510 EXPANSION 0 BUCKETSIZE 255, CF.INSERT k ITEMS # # # # # # #",
    "CF.RESERVE k 4 EXPANSION 1, CF.ADD k #",
    "BF.RESERVE k 0.001 50 NONSCALING, BF.ADD k #",
    "BF.RESERVE k 0.001 50 NONSCALING, BF.MADD k # # #",
    "BF.INSERT k CAPACITY 50 NONSCALING " + SEED + ", BF.INSERT k NOCREATE ITEMS # # #",
    "BF.RESERVE k 1e-320 9 EXPANSION 1, BF.MADD k # # # # #",
    "BF.INSERT k CAPACITY 9 EXPANSION 1 TIGHTENING 1e-200 " + SEED + ", BF.MADD k # # # # #"
  })
  void bothRegionsFillIt(String creation, String request) {
    pair.converge();
    pair.a.run(creation);
    pair.a.run("EXPIRE k 1000");
    pair.converge();
    fill(pair.a, request);
    fill(pair.b, request);
    pair.converge();
    checkAllArePresent(request);
    assertTrue(pair.b.run("TTL k").matches(":(999|1000)"));

    // The merged filter loads from its stored form, and still has a limit.
    pair.a.failOver(pair.a.primary.nowMs());
    fill(pair.a, request);
    pair.converge();
    checkAllArePresent(request);
  }

  @ParameterizedTest
  @CsvSource({
    "CF.RESERVE k 4 EXPANSION 0, CF.RESERVE k 200 EXPANSION 0, CF.INSERT k ITEMS # # # # # # # # #",
    "BF.RESERVE k 0.01 2 NONSCALING, BF.RESERVE k 0.01 99 NONSCALING, BF.MADD k # # # # # # # # #"
  })
  void aSmallerFilterWins(String earlier, String later, String request) {
    pair.converge();
    pair.a.run(earlier);
    pair.advance(5);
    pair.b.run(later);
    fill(pair.b, request);
    pair.converge();
    String query = request.substring(0, 3) + "MEXISTS k " + String.join(" ", acknowledged);
    assertFalse(pair.a.run(query).contains(":0"));
  }

  @ParameterizedTest
  @CsvSource({
    "CF.RESERVE k 16 EXPANSION 0, CF.INSERT k ITEMS # # # # # # #, CF.INFO k",
    "BF.RESERVE k 0.001 10 NONSCALING, BF.MADD k # # # # # # #, BF.INFO k"
  })
  void refusedItemsEnlargeNoFilter(String creation, String request, String info) {
    RegionShard alone = new RegionShard(START_MS, false);
    pair.converge();
    for (RegionShard shard : List.of(alone, pair.a)) {
      items = 0;
      shard.run(creation);
      fill(shard, request);
      fill(shard, request);
    }
    pair.converge();
    assertEquals(alone.run(info), pair.b.run(info));
  }

  @Test
  void anOlderRegionGetsTheRequest() {
    RegionShard region = new RegionShard(START_MS, false);
    region.peerVersion = FeatureVersion.EXTENSIONS;
    var _ = new RegionPair(region, new RegionShard(START_MS, false));
    for (String request : List.of("bf.add k a", "bf.madd k b c")) {
      region.run(request);
      assertEquals(request, RegionPair.ownOperations(region).getLast().command().toString());
    }
    assertEquals("-ERR Unknown argument received", region.run("BF.INSERT k OVERFLOW ITEMS b"));
  }
}
