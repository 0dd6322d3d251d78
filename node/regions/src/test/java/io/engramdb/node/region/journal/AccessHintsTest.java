package io.engramdb.node.region.journal;

import static io.engramdb.node.region.journal.RegionPair.START_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.region.Operation;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessHintsTest {
  private static final int HOT_KEYS = 50;
  private static final String VALUE = "v".repeat(4000);

  private final RegionPair pair = new RegionPair();

  private static long hints(RegionShard shard) {
    return RegionPair.ownOperations(shard).stream().filter(Operation::isAccessHint).count();
  }

  private static long readHotKeys(RegionShard shard) {
    return IntStream.range(0, HOT_KEYS)
        .filter(i -> shard.run("GET hot:" + i).equals(VALUE))
        .count();
  }

  @ParameterizedTest
  @CsvSource({"ALLKEYS_LRU,true", "ALLKEYS_LRU,false", "ALLKEYS_LFU,false", "VOLATILE_LRU,false"})
  void noRegionEvictsKeysThatAreHotInAnother(EvictionPolicy policy, boolean readerWrites) {
    for (RegionShard shard : new RegionShard[] {pair.a, pair.b}) {
      shard.primary.keyspaces().access().policy = policy;
      shard.primary.limitMemory(2 << 20);
    }
    RegionShard writer = readerWrites ? pair.a : pair.b;
    for (int i = 0; i < HOT_KEYS; i++) {
      writer.run("SET hot:" + i + " " + VALUE + " EX 9999");
    }
    for (int round = 0; round < 30; round++) {
      for (int i = 0; i < 40; i++) {
        writer.run("SET cold:" + round + ":" + i + " " + VALUE + " EX 9999");
      }
      writer.commit();
      readHotKeys(pair.a);
      pair.pass(1000);
      pair.send(pair.a, pair.b);
      pair.send(pair.b, pair.a);
    }
    assertTrue(pair.b.primary.keyspaces().keyCount() < 600, "nothing was evicted");
    long left = readHotKeys(pair.a);
    assertTrue(left >= HOT_KEYS - 2, left + " hot keys are left");
    assertTrue(hints(pair.a) < 15 * HOT_KEYS, hints(pair.a) + " hints");
  }

  @ParameterizedTest
  @CsvSource({"NOEVICTION", "ALLKEYS_LRM"})
  void aPolicyThatIgnoresAccessesSendsNoHints(EvictionPolicy policy) {
    pair.a.primary.keyspaces().access().policy = policy;
    pair.a.run("SET hot:0 " + VALUE);
    pair.pass(200);
    readHotKeys(pair.a);
    pair.pass(200);
    assertEquals(0, hints(pair.a));
  }

  @Test
  void hintsWaitForAnOlderPeerAndContinueAfterAFailover() {
    RegionShard shard = new RegionShard(START_MS, false);
    shard.peerVersion = FeatureVersion.EXTENSIONS;
    shard.switchOn(1, Set.of(2), RegionPair.SLICE);
    shard.run("SET hot:0 " + VALUE);
    assertEquals(0, hintsAfterARead(shard));

    shard.journal.notePeer(2, FeatureVersion.LATEST.number(), 0);
    assertEquals(1, hintsAfterARead(shard));

    shard.checkReplica();
    shard.failOver(shard.primary.nowMs());
    assertEquals(2, hintsAfterARead(shard));
  }

  private static long hintsAfterARead(RegionShard shard) {
    shard.primary.keyspaces().access().policy = EvictionPolicy.ALLKEYS_LRU;
    shard.advance(200);
    shard.tick();
    readHotKeys(shard);
    shard.advance(200);
    shard.tick();
    return hints(shard);
  }
}
