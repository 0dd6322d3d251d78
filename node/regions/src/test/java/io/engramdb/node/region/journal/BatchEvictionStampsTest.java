package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.region.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The evictions for a transaction precede it in the log, and so must their stamps. */
class BatchEvictionStampsTest {
  @Test
  void aTurnWithManyTransactionsGivesThePeerTheSameDeadline() {
    RegionPair pair = new RegionPair();
    pair.a.primary.keyspaces().access().policy = EvictionPolicy.ALLKEYS_RANDOM;
    pair.a.primary.limitMemory(Long.MAX_VALUE);
    for (int i = 0; i < 20_000; i++) {
      List.of("MULTI", "GET k", "EXEC").forEach(pair.a::run);
    }
    List.of("MULTI", "INCR k", "EXPIRE k 100", "EXEC").forEach(pair.a::run);

    pair.converge();

    assertEquals(pair.a.run("PEXPIRETIME k"), pair.b.run("PEXPIRETIME k"));
  }

  @Test
  void thePeerGetsTheEvictionsAndTheTransaction() {
    RegionPair pair = new RegionPair();
    RegionShard a = pair.a;
    a.heapBytes = 32 << 20;
    a.failOver(RegionPair.START_MS);
    for (int i = 0; i < 300; i++) {
      a.run("SETRANGE {k}old:" + i + " 25000 x");
    }
    pair.converge();
    Keyspaces keyspaces = a.primary.keyspaces();
    keyspaces.access().policy = EvictionPolicy.ALLKEYS_RANDOM;
    a.primary.limitMemory(Long.MAX_VALUE);

    a.run("SET {k}earlier v");
    a.run("MULTI");
    for (int i = 0; i < 140; i++) {
      a.run("SETRANGE {k}new:" + i + " 100000 x");
    }
    String reply = a.run("EXEC");
    assertFalse(reply.contains("OOM"), reply);
    assertTrue(keyspaces.stats().evictedKeys > 0);
    keyspaces.access().policy = EvictionPolicy.NOEVICTION;

    List<Operation> logged = RegionPair.ownOperations(a);
    assertEquals(441 + keyspaces.stats().evictedKeys, logged.size());
    for (int i = 1; i < logged.size(); i++) {
      assertTrue(logged.get(i).stamp().isAfter(logged.get(i - 1).stamp()), "operation " + i);
    }
    pair.converge();
    assertEquals(":100001", pair.b.run("STRLEN {k}new:0"));
  }
}
