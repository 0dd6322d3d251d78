package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.NativeBudget;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ReplicaWatchTest {
  private static final Map<String, String> ON = Map.of("ENGRAM_REPLICA_REHEARSAL", "yes");

  private final MemoryBudget budget = new MemoryBudget(512L << 20);
  private final ReplicaWatch watch = new ReplicaWatch(NativeBudget.UNLIMITED, System::nanoTime);

  private static Configuration configuration(Map<String, String> environment)
      throws ConfigException {
    return ServerArguments.load(List.of(), environment);
  }

  @Test
  void everyShardOfTheProcessMustFollow() throws ConfigException {
    assertNull(watch.replica());
    Configuration configuration = configuration(ON);
    watch.add(configuration).report(ShardState.FOLLOWING, false, budget);
    ReplicaWatch.Entry other = watch.add(configuration);
    for (ShardState state : ShardState.values()) {
      other.report(state, false, budget);
      assertEquals(state == ShardState.FOLLOWING, watch.replica() != null, state.name());
    }
    other.report(ShardState.FOLLOWING, true, budget);
    assertNull(watch.replica(), "it is stopping");
    other.remove();
    assertSame(configuration, watch.replica());
  }

  @Test
  void itIsOffByDefault() throws ConfigException {
    watch.add(configuration(Map.of())).report(ShardState.FOLLOWING, false, budget);
    assertNull(watch.replica());
  }

  @Test
  void itNeedsSpareMemoryInAndOutsideTheHeap() throws ConfigException {
    ReplicaWatch.Entry entry = watch.add(configuration(ON));
    entry.report(ShardState.FOLLOWING, false, new MemoryBudget(128L << 20));
    assertNull(watch.replica());
    budget.track(MemoryBudget.Use.DATA, () -> 350L << 20);
    entry.report(ShardState.FOLLOWING, false, budget);
    assertNull(watch.replica());

    ReplicaWatch limited = new ReplicaWatch(32L << 20, System::nanoTime);
    limited
        .add(configuration(ON))
        .report(ShardState.FOLLOWING, false, new MemoryBudget(512L << 20));
    assertNull(limited.replica());
  }
}
