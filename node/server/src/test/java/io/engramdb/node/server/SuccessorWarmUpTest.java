package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.NativeBudget;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SuccessorWarmUpTest {
  private long nowNanos;
  private long index = 1_000_000;
  private MemoryBudget budget = new MemoryBudget(512L << 20);
  private ReplicaWatch process;
  private ReplicaWatch.Entry entry;
  private SuccessorWarmUp warmUp;

  @BeforeEach
  void startWithDefaults() throws ConfigException {
    start();
  }

  private void start(String... flags) throws ConfigException {
    Configuration configuration = ServerArguments.load(List.of(flags), Map.of());
    process = new ReplicaWatch(NativeBudget.UNLIMITED, () -> nowNanos);
    process.request.accept();
    entry = process.add(configuration);
    warmUp = new SuccessorWarmUp(configuration, process);
  }

  private void run(ShardState state, int seconds, int recordsPerSecond) {
    for (int tick = 0; tick < 10 * seconds; tick++) {
      nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
      index += recordsPerSecond / 10;
      entry.report(state, /* stopping= */ false, budget);
      warmUp.sample(state, index, nowNanos);
    }
  }

  /** Returns whether a failover that asks afterwards has to wait. */
  private boolean waitsAfter(ShardState state, int seconds, int recordsPerSecond) {
    run(state, seconds, recordsPerSecond);
    warmUp.request();
    return warmUp.isPending();
  }

  private boolean waitsAfterBusySeconds(int seconds) {
    return waitsAfter(ShardState.FOLLOWING, seconds, 2000);
  }

  @Test
  void aBusyShardWaitsUntilTheRehearsalHasFinished() {
    assertTrue(waitsAfterBusySeconds(2));
    assertFalse(warmUp.hasRehearsed());

    process.request.end(/* rehearsed= */ true);

    assertFalse(waitsAfterBusySeconds(1));
    assertTrue(warmUp.hasRehearsed());
  }

  @Test
  void repeatedRequestsWaitForThreeMinutesInAll() {
    assertTrue(waitsAfterBusySeconds(2));
    assertTrue(waitsAfterBusySeconds(179));
    assertFalse(waitsAfterBusySeconds(1));
    assertFalse(waitsAfterBusySeconds(1));
    assertNull(process.replica());
    assertTrue(waitsAfterBusySeconds(600), "a later failover asks anew");
  }

  @Test
  void aQuietShardDoesNotWait() {
    assertFalse(waitsAfter(ShardState.FOLLOWING, 5, 100));
    assertNull(process.replica());
    assertTrue(waitsAfterBusySeconds(2));
    assertFalse(waitsAfter(ShardState.FOLLOWING, 12, 0));
  }

  @Test
  void aGapInTheLoadNeitherPreventsNorEndsTheWait() {
    run(ShardState.FOLLOWING, 5, 2000);

    assertTrue(waitsAfter(ShardState.FOLLOWING, 8, 0));
    assertTrue(waitsAfterBusySeconds(2));
    assertTrue(waitsAfter(ShardState.FOLLOWING, 8, 0));
  }

  @Test
  void aLoadThatTheRehearsalSlowsDownKeepsTheWait() {
    assertTrue(waitsAfter(ShardState.FOLLOWING, 2, 400));

    assertTrue(waitsAfter(ShardState.FOLLOWING, 120, 50));
  }

  @Test
  void aLoadThatHasFallenBeforeTheRequestCausesNoWait() {
    run(ShardState.FOLLOWING, 5, 2000);

    assertFalse(waitsAfter(ShardState.FOLLOWING, 12, 100));
  }

  @Test
  void aQuietShardDoesNotWaitForTheRequestOfAnother() {
    process.request.make();

    assertFalse(waitsAfter(ShardState.FOLLOWING, 5, 100));
  }

  @Test
  void aReplayIsNoLoad() {
    waitsAfter(ShardState.LOADING, 5, 100_000);

    assertFalse(waitsAfter(ShardState.FOLLOWING, 1, 0));
  }

  @Test
  void aNewShardDoesNotWait() {
    index = 0;

    assertFalse(waitsAfterBusySeconds(10));
  }

  @Test
  void aFormerPrimaryIsWarmAlready() {
    waitsAfter(ShardState.LEADING, 60, 2000);

    assertFalse(waitsAfterBusySeconds(2));
  }

  @Test
  void nothingWaitsForANodeThatCannotRehearse() {
    budget = new MemoryBudget(128L << 20);
    assertFalse(waitsAfterBusySeconds(2));

    budget = new MemoryBudget(512L << 20);
    process.request.end(/* rehearsed= */ false);
    assertFalse(waitsAfterBusySeconds(2));
  }

  @Test
  void aDirectiveSwitchesItOff() throws ConfigException {
    start("--successor-warm-up", "no");

    assertFalse(waitsAfterBusySeconds(2));
  }
}
