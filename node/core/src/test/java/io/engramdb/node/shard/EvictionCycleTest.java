package io.engramdb.node.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.sim.ManualScheduler;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A shard above its limit refuses writes only if eviction cannot make room. */
class EvictionCycleTest {
  private static final long NOW_MS = 1_000_000;

  private final Keyspaces keyspaces = new Keyspaces(1, null);
  private final ShardLimits limits = new ShardLimits();
  private boolean logHasRoom;
  private final EvictionCycle cycle =
      new EvictionCycle(
          keyspaces,
          limits,
          new ManualScheduler(NOW_MS),
          new MemoryBudget(1L << 30),
          new LogTurn());

  @BeforeEach
  void exceedTheLimit() {
    keyspaces.beginCommand(NOW_MS, ExpiryMode.PRIMARY, true);
    for (int i = 0; i < 100; i++) {
      byte[] key = ("key:" + i).getBytes(StandardCharsets.US_ASCII);
      keyspaces.database(0).put(key, 0, key.length, new StringValue(new byte[1000], 0, 1000));
    }
    keyspaces.endCommand();
    limits.maxMemoryBytes = keyspaces.usedBytes() * 3 / 4;
  }

  @Test
  void anEvictionThatWaitsForTheLogAdmitsWrites() {
    keyspaces.access().policy = EvictionPolicy.ALLKEYS_LRU;
    long usedBytes = keyspaces.usedBytes();
    cycle.makeRoom();
    assertEquals(usedBytes, keyspaces.usedBytes());
    assertTrue(limits.makesRoom);

    logHasRoom = true;
    cycle.makeRoom();
    assertFalse(keyspaces.exceeds(limits.maxMemoryBytes));
  }

  @Test
  void writesAreRefusedOnceTheEvictionHasFoundNoKey() {
    keyspaces.access().policy = EvictionPolicy.VOLATILE_LRU;
    cycle.makeRoom();
    logHasRoom = true;
    cycle.makeRoom();
    assertTrue(keyspaces.exceeds(limits.maxMemoryBytes));
    assertFalse(limits.makesRoom);
  }

  @Test
  void withoutEvictionAWaitForTheLogAdmitsNoWrite() {
    keyspaces.access().policy = EvictionPolicy.NOEVICTION;
    cycle.makeRoom();
    assertFalse(limits.makesRoom);
  }

  private final class LogTurn implements EvictionCycle.Turn {
    @Override
    public boolean mayRemove() {
      return logHasRoom;
    }

    @Override
    public long begin() {
      return NOW_MS;
    }

    @Override
    public void end() {}
  }
}
