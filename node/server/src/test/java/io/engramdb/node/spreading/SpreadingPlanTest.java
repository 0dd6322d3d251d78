package io.engramdb.node.spreading;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class SpreadingPlanTest {

  @ParameterizedTest
  @CsvSource({"6,6,3", "12,12,3", "7,4,3", "9,2,3", "8,1,3", "5,5,2", "500,12,3"})
  void processesAndZonesEndWithinOneOfEachOther(int shards, int perProcess, int zones) {
    Random random = new Random(shards);
    for (int round = 0; round < 20; round++) {
      int used = 1 + round % zones;
      List<Placement> before =
          IntStream.range(0, shards)
              .mapToObj(shard -> placement(shard, perProcess, zones, random.nextInt(used)))
              .toList();
      Map<String, Site> moves = SpreadingPlan.moves(before);
      assertEquals(moves, SpreadingPlan.moves(before.reversed()));

      List<Placement> after = new ArrayList<>();
      for (Placement each : before) {
        int zone = Integer.parseInt(moves.getOrDefault(each.shard(), each.primary()).zone());
        after.add(placement(after.size(), perProcess, zones, zone));
      }
      assertEven(after, zones);
      for (int first = 0; first < shards; first += perProcess) {
        assertEven(after.subList(first, Math.min(shards, first + perProcess)), zones);
      }
      assertEquals(Map.of(), SpreadingPlan.moves(after));
    }
  }

  private static void assertEven(List<Placement> placements, int zones) {
    int[] counts = new int[zones];
    placements.forEach(each -> counts[Integer.parseInt(each.primary().zone())]++);
    Arrays.sort(counts);
    assertTrue(counts[zones - 1] - counts[0] <= 1, Arrays.toString(counts));
  }

  private static Placement placement(int shard, int perProcess, int zones, int primaryZone) {
    List<Site> sites = new ArrayList<>();
    for (int zone = 0; zone < zones; zone++) {
      sites.add(new Site("node" + zone, (shard / perProcess) + "-" + zone, Integer.toString(zone)));
    }
    Site primary = sites.remove(primaryZone);
    return new Placement("shard" + shard, 1, primary, sites, false);
  }
}
