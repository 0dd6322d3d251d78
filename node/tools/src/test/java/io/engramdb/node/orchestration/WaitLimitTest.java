package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class WaitLimitTest {
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /** A snapshot, a missed answer, and the log. */
  private static final List<Long> LOAD = List.of(100L, 200L, 0L, 1L, 2L, 3L);

  @Test
  void aDefaultLimitOutlastsALoad() {
    assertEquals(0, answersLeft(WaitLimit.withoutProgress(LIMIT), LOAD));
  }

  @Test
  void aDefaultLimitEndsWhenTheLoadStandsStill() {
    assertTimesOut(WaitLimit.withoutProgress(LIMIT), List.of(100L, 0L, 100L, 0L, 100L, 0L));
  }

  @Test
  void aFixedLimitEndsDuringALoad() {
    assertTimesOut(WaitLimit.fixed(LIMIT), LOAD);
  }

  @Test
  void aDefaultLimitOutlastsAStartThatGetsLittleCpu() {
    assertEquals(0, answersLeft(WaitLimit.withoutProgress(LIMIT), silence(9), 2));
  }

  @Test
  void aDefaultLimitEndsWhenAMemberIdlesOrSpins() {
    for (int cpuSeconds : List.of(0, 20)) {
      AdminException failure =
          assertThrows(
              AdminException.class,
              () -> answersLeft(WaitLimit.withoutProgress(LIMIT), silence(9), cpuSeconds));
      assertTrue(
          failure.getMessage().startsWith("after 2 s without progress: member-2 is not up"),
          failure.getMessage());
    }
  }

  @Test
  void aFixedLimitIgnoresCpuTime() {
    assertThrows(AdminException.class, () -> answersLeft(WaitLimit.fixed(LIMIT), silence(9), 2));
  }

  @Test
  void aSlowFirstAttemptIsNotTheOnlyOne() {
    Duration limit = Duration.ofMillis(500);
    AtomicInteger attempts = new AtomicInteger();
    assertTrue(
        Poll.until(
            limit,
            () -> {
              if (attempts.incrementAndGet() > 1) {
                return true;
              }
              Poll.pause(limit.plusMillis(50));
              return false;
            }));
  }

  private static List<Long> silence(int seconds) {
    return Collections.nCopies(seconds, 0L);
  }

  private static void assertTimesOut(WaitLimit limit, List<Long> loadedBytes) {
    assertEquals(
        Reason.DEADLINE_EXCEEDED,
        assertThrows(AdminException.class, () -> answersLeft(limit, loadedBytes)).reason());
  }

  private static int answersLeft(WaitLimit limit, List<Long> loadedBytes) {
    return answersLeft(limit, loadedBytes, 0);
  }

  /** Waits for a member that gives one answer per second, and uses that much CPU time for each. */
  private static int answersLeft(WaitLimit limit, List<Long> loadedBytes, int cpuSeconds) {
    ModelCluster model =
        new ModelCluster(
            new Goal.Layout(
                1, Placement.of(2, false, List.of("a", "b", "c")), 1 << 30, 1 << 29, true));
    Queue<Long> answers = model.nodes.values().iterator().next().loading;
    answers.addAll(loadedBytes);
    LongSupplier clock = () -> TimeUnit.SECONDS.toNanos(loadedBytes.size() - answers.size());
    model.cpuTime = () -> Duration.ofNanos(clock.getAsLong() * cpuSeconds);
    new Reconciler(model, model, _ -> {}, 1, clock).run(Goal.START, limit);
    return answers.size();
  }
}
