package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverTest {
  private final ModelCluster model =
      new ModelCluster(
          new Goal.Layout(
              1, Placement.of(2, false, List.of("a", "b", "c")), 64 << 20, 32 << 20, true));
  private final String target = model.nodes.keySet().iterator().next();

  @Test
  void aTransferThatTheTargetMissesIsRepeated() {
    model.failingTransfers = 2;
    Failover.run(model, null, target, Duration.ofMinutes(1));
    assertEquals(0, model.failingTransfers);
    assertEquals(target, model.groups.get(model.home).primary);
  }

  @Test
  void theLastFailureIsReportedAtTheTimeout() {
    model.failingTransfers = Integer.MAX_VALUE;
    AdminException failure =
        assertThrows(
            AdminException.class, () -> Failover.run(model, null, target, Duration.ofMillis(300)));
    assertEquals(Reason.OPERATION_FAILED, failure.reason());
    assertEquals(target + " did not take over", failure.getMessage());
  }
}
