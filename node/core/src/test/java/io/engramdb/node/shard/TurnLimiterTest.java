package io.engramdb.node.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.sim.ManualScheduler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnLimiterTest {
  private static final long SLOW_MS = 2048;
  private static final int GAP_POLLS = 64;

  private final ManualScheduler scheduler = new ManualScheduler(0);
  private final List<String> executed = new ArrayList<>();
  private boolean backlog;
  private boolean elected;
  private final TurnLimiter limiter = new TurnLimiter(scheduler, () -> backlog, () -> elected);

  @Test
  void quickCommandsShareATurnUntilTheirSumIsTooLong() {
    limiter.beginTurn(scheduler.nanoTime());
    for (int i = 0; i < 249; i++) {
      execute(1);
    }
    assertFalse(limiter.isInGap());
    execute(1);
    assertTrue(limiter.isInGap());
  }

  @Test
  void eachTurnHasItsOwnTime() {
    for (int i = 0; i < 10; i++) {
      limiter.beginTurn(scheduler.nanoTime());
      execute(200);
    }
    assertFalse(limiter.isInGap());
  }

  @Test
  void clientsWithSlowPipelinesTakeTurns() {
    slowTurn();
    ShardClient gone = slowClient("gone");
    List.of(slowClient("a"), gone, slowClient("b"), slowClient("c")).forEach(limiter::await);
    limiter.forget(gone);

    for (int gap = 1; gap <= 6; gap++) {
      poll(GAP_POLLS);
      assertEquals(gap, executed.size());
    }
    assertEquals(List.of("a", "b", "c", "a", "b", "c"), executed);
  }

  @Test
  void aGapLastsSeveralIterationsEvenIfTheFirstIsSlow() {
    slowTurn();
    scheduler.advance(SLOW_MS / 2);
    poll(GAP_POLLS - 1);
    assertTrue(limiter.isInGap());
    poll(1);
    assertFalse(limiter.isInGap());
  }

  @Test
  void backlogThatOutlastsAGapGetsAsMuchTimeAsTheCommands() {
    backlog = true;
    slowTurn();
    poll(GAP_POLLS);
    assertFalse(limiter.isInGap());

    slowTurn();
    scheduler.advance(SLOW_MS - 1);
    poll(2 * GAP_POLLS);
    assertTrue(limiter.isInGap());
    scheduler.advance(1);
    poll(1);
    assertFalse(limiter.isInGap());

    slowTurn();
    backlog = false;
    poll(GAP_POLLS);
    assertFalse(limiter.isInGap());
  }

  @Test
  void aPromotionDelaysCommandsOnlyAfterASlowTurn() {
    limiter.promoted();
    assertFalse(limiter.isInGap());

    slowTurn();
    poll(GAP_POLLS);
    limiter.promoted();
    poll(TurnLimiter.PROMOTION_POLLS - 1);
    assertTrue(limiter.isInGap());
    poll(1);
    assertFalse(limiter.isInGap());

    scheduler.advance(TurnLimiter.RECENT_NANOS / 1_000_000);
    limiter.promoted();
    assertFalse(limiter.isInGap());
  }

  @Test
  void anElectedReplicaRunsNoSlowCommandUntilItIsKnownAsPrimary() {
    awaitPromotionForLong();
    limiter.promoted();
    poll(TurnLimiter.PROMOTION_POLLS - 1);
    assertEquals(List.of(), executed);
    poll(1);
    assertEquals(List.of("a"), executed);
  }

  @Test
  void commandsContinueIfThePromotionFails() {
    awaitPromotionForLong();
    poll(1);
    assertEquals(List.of("a"), executed);
  }

  @Test
  void aSleepDoesNotUseUpTheTurn() {
    limiter.beginTurn(scheduler.nanoTime());
    limiter.exempt(SLOW_MS * 1_000_000);
    execute(SLOW_MS);
    assertFalse(limiter.isInGap());
    execute(250);
    assertTrue(limiter.isInGap());
  }

  private void awaitPromotionForLong() {
    slowTurn();
    limiter.await(slowClient("a"));
    elected = true;
    scheduler.advance(2 * TurnLimiter.RECENT_NANOS / 1_000_000);
    poll(2 * GAP_POLLS);
    assertEquals(List.of(), executed);
    elected = false;
  }

  private void poll(int times) {
    for (int i = 0; i < times; i++) {
      scheduler.runTimers();
    }
  }

  private void slowTurn() {
    limiter.beginTurn(scheduler.nanoTime());
    execute(SLOW_MS);
  }

  private void execute(long ms) {
    scheduler.advance(ms);
    limiter.charge(ms * 1_000_000);
  }

  /** A client that always has another slow command. */
  private ShardClient slowClient(String name) {
    return (ShardClient)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ShardClient.class},
            (self, method, _) -> {
              if (method.getName().equals("hashCode")) {
                return name.hashCode();
              }
              executed.add(name);
              limiter.beginTurn(scheduler.nanoTime());
              execute(SLOW_MS);
              limiter.await((ShardClient) self);
              return null;
            });
  }
}
