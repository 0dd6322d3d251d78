package io.engramdb.node.durability;

import io.engramdb.node.shard.ShardScheduler;
import java.util.function.BooleanSupplier;

/**
 * Verifies that the log gives up leadership after the shard has (R20). It counts checks instead of
 * time, so a pause of the process uses up only one. The shard serves nothing meanwhile.
 */
record StepDownWatch(ShardScheduler scheduler, BooleanSupplier stillLeads, Runnable onStuck) {
  private static final int CHECKS = 10;

  void start(long limitMs) {
    scheduleCheck(Math.ceilDiv(limitMs, CHECKS), CHECKS);
  }

  private void scheduleCheck(long intervalMs, int checksLeft) {
    scheduler.schedule(() -> check(intervalMs, checksLeft - 1), intervalMs);
  }

  private void check(long intervalMs, int checksLeft) {
    if (!stillLeads.getAsBoolean()) {
      return;
    }
    if (checksLeft == 0) {
      onStuck.run();
    } else {
      scheduleCheck(intervalMs, checksLeft);
    }
  }
}
