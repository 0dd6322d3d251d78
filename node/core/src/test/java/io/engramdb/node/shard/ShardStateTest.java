package io.engramdb.node.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.base.Invariant;
import org.junit.jupiter.api.Test;

/** Transitions that must be refused. The simulation covers those that must be allowed. */
class ShardStateTest {
  @Test
  void promotionCannotSkipTheLeaseWait() {
    for (ShardState from : ShardState.values()) {
      for (ShardState to : ShardState.values()) {
        if (!from.leads() && to.leads()) {
          assertEquals(
              from == ShardState.WAITING_OUT && to == ShardState.LEADING,
              from.canTransitionTo(to),
              from + " -> " + to);
        }
      }
    }
  }

  @Test
  void anUnfinishedRollbackCannotBecomeAReplica() {
    Error refused =
        assertThrows(
            Invariant.InvariantViolation.class,
            () -> ShardState.ROLLING_BACK.checkTransitionTo(ShardState.FOLLOWING));
    assertEquals("illegal shard transition ROLLING_BACK -> FOLLOWING", refused.getMessage());
  }
}
