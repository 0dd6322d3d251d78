package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.SlotPlan.Move;
import io.engramdb.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RebalanceCommandTest {
  private static ClusterReport report(String state) {
    MemberReport member =
        new MemberReport("n", "z", MemberReport.PRIMARY, state, "host", 1, 2, 3L, 1, 1, 1, null);
    return ClusterReport.of("shard", List.of(member));
  }

  @Test
  void theFinalReportWaitsOnlyForMembersThatWereUp() throws InterruptedException {
    ClusterReport up = report(MemberReport.UP);
    ClusterReport starting = report(MemberReport.STARTING);
    List<ClusterReport> probes = List.of(starting, up);
    assertEquals(up, Rebalance.awaitTopology(up, probes.iterator()::next));
    assertEquals(starting, Rebalance.awaitTopology(starting, probes.iterator()::next));
  }

  @Test
  void aNewShardGetsItsPartOfEachOther() {
    List<Move> moves =
        SlotPlan.plan(List.of(SlotSet.of(0, 8191), SlotSet.of(8192, 16383), SlotSet.NONE));
    assertEquals(2, moves.size());
    assertEquals("5462-8191", moves.getFirst().slots().toString());
    assertEquals("13653-16383", moves.getLast().slots().toString());
  }

  @Test
  void whatIsEvenStaysAsItIs() {
    for (int count : new int[] {1, 3, 7}) {
      List<SlotSet> even = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        even.add(SlotSet.share(i, count));
      }
      assertEquals(List.of(), SlotPlan.plan(even));
    }
  }

  @Test
  void whateverTheBeginningTheEndIsEven() {
    long seed = Seeds.orRandom();
    Random random = new Random(seed);
    for (int round = 0; round < 50; round++) {
      int count = 1 + random.nextInt(9);
      List<SlotSet> shards = new ArrayList<>();
      int first = 0;
      for (int i = 0; i < count; i++) {
        int end =
            i == count - 1 ? SlotSet.COUNT : first + random.nextInt(SlotSet.COUNT - first + 1);
        shards.add(end == first ? SlotSet.NONE : SlotSet.of(first, end - 1));
        first = end;
      }
      for (Move each : SlotPlan.plan(List.copyOf(shards))) {
        assertTrue(each.slots().minus(shards.get(each.from())).isEmpty(), "seed " + seed);
        shards.set(each.from(), shards.get(each.from()).minus(each.slots()));
        shards.set(each.to(), shards.get(each.to()).plus(each.slots()));
      }
      SlotSet all = SlotSet.NONE;
      for (SlotSet each : shards) {
        assertTrue(each.size() - SlotSet.COUNT / count <= 1, "seed " + seed);
        assertTrue(each.size() >= SlotSet.COUNT / count, "seed " + seed);
        all = all.plus(each);
      }
      assertEquals(SlotSet.ALL, all);
    }
  }
}
