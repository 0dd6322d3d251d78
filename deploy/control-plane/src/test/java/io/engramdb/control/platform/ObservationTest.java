package io.engramdb.control.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.control.platform.Topology.MemberRole;
import io.engramdb.control.platform.Topology.Restart;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the control plane concludes from a series of observations of one node. */
class ObservationTest {
  private static final Topology UP = at(0, 1L, "");
  private static final Topology SLOW = at(0, 1L, "Read timed out");

  private final RestartTracker tracker = new RestartTracker();

  @Test
  void onlyANewAbsenceIsConfirmed() {
    assertTrue(UP.next(List.of(SLOW, UP).iterator()::next).isServing());
    assertTrue(Topology.UNKNOWN.next(List.of(SLOW, UP).iterator()::next).isServing());
    assertFalse(UP.next(List.of(SLOW, SLOW).iterator()::next).isServing());
    assertFalse(SLOW.next(List.of(SLOW).iterator()::next).isServing());
    assertTrue(UP.next(List.of(UP).iterator()::next).isServing());
  }

  @Test
  void aRestartLastsUntilTheNodeServes() {
    assertNull(track(at(0, null, "no process")));
    assertNull(track(UP));
    assertNull(track(SLOW));
    assertEquals(restart(2, "starting"), track(at(2, null, "no process")));
    assertEquals(restart(4, "starting"), track(at(4, 2L, "its port is not open")));
    assertEquals(restart(4, "loading"), track(at(900, 2L, "loading")));
    assertEquals(restart(4, null), track(at(902, 2L, "")));
    assertEquals(restart(4, null), track(at(904, 2L, "Read timed out")));
    assertEquals(restart(906, "loading"), track(at(906, 3L, "loading")));
  }

  @Test
  void aNodeThatHangsOrCrashesAgainIsNotRestarting() {
    track(UP);
    assertEquals(restart(2, "starting"), track(at(2, 2L, "Read timed out")));
    assertEquals(restart(2, null), track(at(123, 2L, "Read timed out")));
    assertEquals(restart(125, null), track(at(125, 3L, "loading")));
  }

  @Test
  void aStoppedClusterIsNotRestarting() {
    track(UP);
    assertNull(track(at(2, null, "no process").stopped("engram down")));
    assertEquals(restart(900, "loading"), track(at(900, 2L, "loading")));
  }

  private @Nullable Restart track(Topology topology) {
    return tracker.track(topology).members().getFirst().restart();
  }

  private static Restart restart(int second, @Nullable String stage) {
    return new Restart(Instant.ofEpochSecond(second), stage);
  }

  private static Topology at(int second, @Nullable Long process, String problem) {
    MemberRole role = problem.isEmpty() ? MemberRole.PRIMARY : MemberRole.REPLICA;
    Topology.Member node =
        new Topology.Member("a", "a", role, problem.isEmpty(), "", 1, process, problem);
    return new Topology(
        Instant.ofEpochSecond(second),
        List.of(new Topology.Shard("0001", "id", "0-16383", List.of(node))));
  }
}
