package io.engramdb.node.orchestration.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.WaitLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReadinessTest {
  private static final Duration LIMIT = Duration.ofSeconds(15);
  private static final List<String> LOAD =
      List.of("loading\nsnapshot 10.00%, 90 s left", "loading\nlog 5.00%, 20 s left", "ready");

  private final List<String> messages = new ArrayList<>();
  private long nanos;

  @Test
  void aDefaultLimitOutlastsALoadAndShowsIt() {
    assertEquals(Map.of("a", "ready"), await(WaitLimit.withoutProgress(LIMIT), LOAD));
    assertEquals("waiting ... {a=loading log 5.00%}", messages.getLast());
  }

  @Test
  void aFixedLimitEndsDuringALoad() {
    assertNotReady(WaitLimit.fixed(LIMIT), LOAD);
  }

  @Test
  void aGrowingEstimateIsNoProgress() {
    String stuck = "loading\nlog 5.00%, ";
    assertNotReady(
        WaitLimit.withoutProgress(LIMIT),
        List.of(stuck + "20 s left", stuck + "30 s left", stuck + "40 s left", "ready"));
  }

  private void assertNotReady(WaitLimit limit, List<String> pages) {
    String message = assertThrows(AdminException.class, () -> await(limit, pages)).getMessage();
    assertTrue(message.contains("is not ready yet: {a=loading log 5.00%}"), message);
  }

  /** The member answers with one page every ten seconds. */
  private Map<String, String> await(WaitLimit limit, List<String> pages) {
    Iterator<String> next = pages.iterator();
    return Readiness.await(
        () -> {
          nanos += Duration.ofSeconds(10).toNanos();
          return Map.of("a", Readiness.summary(next.next()));
        },
        () -> true,
        limit,
        messages::add,
        () -> nanos);
  }
}
