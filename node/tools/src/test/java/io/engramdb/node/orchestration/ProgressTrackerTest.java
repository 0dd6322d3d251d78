package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.SlotSet;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProgressTrackerTest {
  private final ProgressTracker tracker = new ProgressTracker(_ -> Duration.ZERO);

  @Test
  void aMemberThatFlapsAdvancesOnce() {
    assertEquals(
        List.of(false, true, false, false),
        Stream.of(false, true, false, true).map(up -> observe(up, SlotSet.NONE, 0)).toList());
  }

  @Test
  void aSlotMoveAdvancesWhileTheDataGrows() {
    observe(true, SlotSet.NONE, 0);
    assertEquals(
        List.of(true, true, false, false, true),
        Stream.of(1, 2, 1, 2, 3).map(size -> observe(true, SlotSet.share(0, 2), size)).toList());
    assertEquals(false, observe(true, SlotSet.NONE, 4));
  }

  private boolean observe(boolean up, SlotSet moving, long megabytes) {
    ObservedMember member =
        new ObservedMember(
            MemberInfo.newBuilder().setName("a").build(),
            MemberStatus.newBuilder().setUsedMemoryBytes(megabytes << 20).build(),
            up,
            up,
            "");
    ObservedShard shard =
        new ObservedShard("s", SlotSet.NONE, moving, List.of(member), List.of(), 0);
    return tracker.hasAdvanced(new ObservedCluster(List.of(shard), SlotSet.NONE));
  }
}
