package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class WaitLimitTest {
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /** A snapshot, a missed answer, and the log. */
  private static final List<Long> LOAD = List.of(100L, 200L, 0L, 1L, 2L, 3L);

  @Test
  void aDefaultLimitOutlastsALoad() {
    assertEquals(0, answersLeft(WaitLimit.afterLoading(LIMIT), LOAD));
  }

  @Test
  void aDefaultLimitEndsWhenTheLoadStandsStill() {
    assertTimesOut(WaitLimit.afterLoading(LIMIT), List.of(100L, 0L, 100L, 0L, 100L, 0L));
  }

  @Test
  void aFixedLimitEndsDuringALoad() {
    assertTimesOut(WaitLimit.fixed(LIMIT), LOAD);
  }

  private static void assertTimesOut(WaitLimit limit, List<Long> loadedBytes) {
    assertEquals(
        Reason.DEADLINE_EXCEEDED,
        assertThrows(AdminException.class, () -> answersLeft(limit, loadedBytes)).reason());
  }

  /** Waits for a member that gives one answer per second. */
  private static int answersLeft(WaitLimit limit, List<Long> loadedBytes) {
    ModelCluster model =
        new ModelCluster(
            new Goal.Layout(
                1, Placement.of(2, false, List.of("a", "b", "c")), 1 << 30, 1 << 29, true));
    Queue<Long> answers = model.nodes.values().iterator().next().loading;
    answers.addAll(loadedBytes);
    LongSupplier clock = () -> TimeUnit.SECONDS.toNanos(loadedBytes.size() - answers.size());
    new Reconciler(model, model, _ -> {}, 1, clock).run(Goal.START, limit);
    return answers.size();
  }
}
