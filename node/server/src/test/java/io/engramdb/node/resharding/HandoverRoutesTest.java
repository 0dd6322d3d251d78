package io.engramdb.node.resharding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class HandoverRoutesTest {
  private final HandoverRoutes routes = new HandoverRoutes();
  private final ShardSlots own = new ShardSlots();

  private String route(String reportedSlots, long nowMs) {
    ShardDescriptor other =
        new ShardDescriptor("other", SlotSet.parse(reportedSlots), List.of(), null, false, 1, 1);
    return routes.route(List.of(other), own, nowMs).getFirst().slots().toString();
  }

  @Test
  void releasedSlotsStayWithTheirSourceWhileItHoldsRequests() {
    own.load(ShardSlots.words(SlotSet.of(0, 99), null, null, false));
    assertEquals("100-16383", route("100-16383", 0));
    assertEquals("100-16383", route("200-16383", 1000));
    assertEquals("100-16383", route("200-16383", 5999));
    assertEquals("200-16383", route("200-16383", 6000));
  }

  @Test
  void theSourceNamesTheTargetUntilItReclaimsTheSlots() {
    Move leaving = new Move(SlotSet.of(50, 99), "other", "id");
    own.load(ShardSlots.words(SlotSet.of(0, 49), leaving, null, false));
    assertEquals("50-16383", route("100-16383", 0));
    own.load(ShardSlots.words(SlotSet.of(0, 99), null, null, false));
    assertEquals("100-16383", route("100-16383", 1));
  }

  @Test
  void anOutdatedReportDoesNotListOwnedSlotsTwice() {
    own.load(ShardSlots.words(SlotSet.of(0, 199), null, null, false));
    assertEquals("200-16383", route("100-16383", 0));
  }
}
