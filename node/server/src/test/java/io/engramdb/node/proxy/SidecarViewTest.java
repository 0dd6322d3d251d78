package io.engramdb.node.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.SlotSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
class SidecarViewTest {
  private static Route route(String shard, String slots, @Nullable String primary, long epoch) {
    Route.Node node =
        primary == null ? null : new Route.Node(primary, primary, 6379, /* local= */ false);
    return new Route(shard, SlotSet.parseOrNone(slots), node, epoch, epoch | 1);
  }

  private static SidecarView view(String cluster, Route... routes) {
    return new SidecarView(Map.of(SidecarView.CLUSTER, cluster), List.of(routes), List.of());
  }

  @Test
  void aHangingNodeCannotHideItsSuccessorOrRestoreItself() {
    SidecarView stale = view("c", route("s", "0-16383", "old", 1));
    SidecarView fresh = view("c", route("s", "0-16383", "new", 2));
    assertEquals(fresh, stale.withNewerPrimaries(fresh));
    assertEquals(fresh, fresh.withNewerPrimaries(stale));
    assertEquals(fresh, view("c", route("s", "0-16383", null, 2)).withNewerPrimaries(fresh));
  }

  @Test
  void aShardIsForgottenOnlyWhenOthersHaveAllSlots() {
    Route low = route("z", "0-99", "one", 1);
    Route high = route("a", "100-16383", "two", 1);
    SidecarView both = view("c", low, high);
    assertEquals(both, view("c", high).following(both));
    assertEquals(List.of(high), view("other", high).following(both).routes());
    SidecarView scaledIn = view("c", route("a", "0-16383", "two", 1));
    assertEquals(scaledIn, scaledIn.following(both));
  }

  @Test
  void aViewSurvivesItsEncoding() {
    SidecarView view = view("c", route("a", "0-5 9", "one", 7), route("b", "", null, 0));
    assertEquals(view, SidecarView.decode(view.encode()));
  }
}
