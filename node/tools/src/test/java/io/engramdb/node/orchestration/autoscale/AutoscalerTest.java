package io.engramdb.node.orchestration.autoscale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rule of the default policy, with one to four shards. */
class AutoscalerTest {
  private static final int MINUTE = 60;
  private static final int HOUR = 3600;

  private static SimulatedCluster cluster(int shards) {
    return new SimulatedCluster(shards, ScalingPolicy.of(1, 4));
  }

  /** Each event must contain its text. */
  private static void assertEvents(SimulatedCluster cluster, String... texts) {
    List<String> messages = cluster.messages();
    assertEquals(texts.length, messages.size(), messages::toString);
    for (int i = 0; i < texts.length; i++) {
      assertTrue(messages.get(i).contains(texts[i]), messages::toString);
    }
  }

  @Test
  void aClusterWithinItsTargetsIsNeitherMeasuredNorChanged() {
    SimulatedCluster cluster = cluster(2);
    cluster.data.even = 1.3;
    cluster.load.even = 1.1;
    cluster.run(3 * HOUR);
    assertEvents(cluster);
    assertEquals(0, cluster.measurements);
  }

  @Test
  void dataAboveTheTargetAddAShardAfterTheDelay() {
    SimulatedCluster cluster = cluster(1);
    cluster.data.even = 0.75;
    cluster.run(MINUTE);
    assertEvents(cluster);
    cluster.run(20);
    assertEvents(cluster, "out from 1 to 2 shards: shard-1 is 75% full, above the target of 70%");
    cluster.run(3 * HOUR);
    assertEquals(1, cluster.events.size());
  }

  @Test
  void fastGrowthAddsAShardBeforeTheTarget() {
    SimulatedCluster cluster = cluster(1);
    while (cluster.events.isEmpty() && cluster.data.even < 0.7) {
      cluster.data.even += 0.02;
      cluster.tick();
    }
    assertEvents(cluster, "full and growing fast");
  }

  @Test
  void aSaturatedClusterGetsSeveralShardsAtOnce() {
    SimulatedCluster cluster = cluster(2);
    cluster.load.even = 1.9;
    cluster.run(HOUR);
    assertEvents(cluster, "from 2 to 4 shards: the thread of shard-1 is 95% busy");
  }

  @Test
  void shortBurstsAddNothing() {
    SimulatedCluster cluster = cluster(1);
    for (int i = 0; i < 60; i++) {
      cluster.load.even = 1;
      cluster.run(40);
      cluster.load.even = 0.3;
      cluster.run(40);
    }
    assertEvents(cluster);
  }

  @Test
  void theLoadOfANewPrimaryOrOfASnapshotAddsNothing() {
    SimulatedCluster cluster = cluster(1);
    cluster.load.even = 0.4;
    cluster.run(HOUR);
    cluster.term++;
    cluster.load.even = 1;
    cluster.run(3 * MINUTE);
    cluster.load.even = 0.4;
    cluster.snapshotting = true;
    cluster.backgroundLoad = 0.6;
    cluster.run(HOUR);
    assertEvents(cluster);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 16000})
  void oneHotKeyAddsNothing(int slot) {
    SimulatedCluster cluster = cluster(1);
    cluster.load.even = 0.1;
    cluster.load.slots.put(slot, 0.9);
    cluster.run(6 * HOUR);
    assertEvents(cluster, "would not help: slot " + slot + " accounts for 90% of it");
  }

  @Test
  void twoHotKeysThatAMoveSeparatesAddOneShard() {
    SimulatedCluster cluster = cluster(1);
    cluster.load.slots.put(100, 0.7);
    cluster.load.slots.put(16000, 0.7);
    cluster.run(6 * HOUR);
    assertEvents(cluster, "from 1 to 2 shards", "would not help");
  }

  @Test
  void workWithoutKeysAddsNothing() {
    SimulatedCluster cluster = cluster(1);
    cluster.load.even = 0.1;
    cluster.backgroundLoad = 0.8;
    cluster.run(HOUR);
    assertEvents(cluster, "89% of it is work without a key");
  }

  @Test
  void oneLargeSlotAddsNothing() {
    SimulatedCluster cluster = cluster(1);
    cluster.data.even = 0.05;
    cluster.data.slots.put(7, 0.8);
    cluster.run(HOUR);
    assertEvents(cluster, "would not help: slot 7 accounts for 94% of it");
  }

  @ParameterizedTest
  @CsvSource({
    "allkeys-lru, 0, Staying at 1 shard: shard-1 is 100% full",
    "volatile-lru, 1, it is a cache",
    "volatile-ttl, 0.5, only 50% with keys that volatile-ttl may not evict",
    "volatile-lru, 0.2, 2 shards: shard-1 is 80% full with keys that do not expire",
    "volatile-lru, 0, from 1 to 2 shards",
    "noeviction, 1, from 1 to 2 shards"
  })
  void onlyKeysThatMayNotBeEvictedCount(String policy, double expiringShare, String event) {
    SimulatedCluster cluster = cluster(1);
    cluster.evictionPolicy = policy;
    cluster.expiringShare = expiringShare;
    cluster.data.even = 1;
    cluster.run(3 * HOUR);
    assertEvents(cluster, event);
  }

  @Test
  void aFullCacheStillScalesForItsLoad() {
    SimulatedCluster cluster = cluster(1);
    cluster.evictionPolicy = "allkeys-lfu";
    cluster.data.even = 1;
    cluster.load.even = 0.8;
    cluster.run(HOUR);
    assertEvents(cluster, "it is a cache", "from 1 to 2 shards: the thread");
  }

  @Test
  void flashCountsAsCapacityExceptForWhatMustStayInMemory() {
    SimulatedCluster cluster = cluster(1);
    cluster.flash = 4;
    cluster.data.even = 3;
    cluster.residentShare = 0.1;
    cluster.run(HOUR);
    assertEvents(cluster);
    cluster.residentShare = 0.25;
    cluster.run(3 * HOUR);
    assertEvents(cluster, "2 shards: the data that cannot move to flash fill the memory");
  }

  @Test
  void theMaximumIsReportedOnce() {
    SimulatedCluster cluster = cluster(4);
    cluster.data.even = 3.6;
    cluster.run(6 * HOUR);
    assertEvents(cluster, "90% full, but the policy's maximum is 4");
  }

  @Test
  void shardsLeaveOneAtATimeDownToTheMinimum() {
    SimulatedCluster cluster = new SimulatedCluster(4, ScalingPolicy.of(2, 4));
    cluster.data.even = 0.3;
    cluster.run(HOUR);
    assertEvents(cluster);
    cluster.run(HOUR);
    assertEvents(cluster, "in from 4 to 3 shards: without shard-4, no shard would have been over");
    cluster.run(6 * HOUR);
    assertEvents(cluster, "from 4 to 3", "from 3 to 2");
  }

  @Test
  void theDataBeforeALargeDeletionDoNotCountAsAPeak() {
    SimulatedCluster cluster = cluster(2);
    cluster.data.even = 1.3;
    cluster.run(HOUR);
    cluster.data.even = 0.1;
    cluster.run(HOUR + MINUTE);
    assertEvents(cluster, "from 2 to 1 shard");
  }

  @Test
  void aBusyMinuteOrARestartBeginsTheDelayOfARemovalAgain() {
    SimulatedCluster cluster = cluster(2);
    cluster.run(50 * MINUTE);
    cluster.load.even = 1;
    cluster.run(MINUTE);
    cluster.load.even = 0;
    cluster.run(50 * MINUTE);
    cluster.restartAutoscaler();
    cluster.run(50 * MINUTE);
    assertEvents(cluster);
    cluster.run(11 * MINUTE);
    assertEvents(cluster, "from 2 to 1 shard");
  }

  @Test
  void aShardStaysIfItsDataWouldNotFitOneOfTheOthers() {
    SimulatedCluster cluster = cluster(3);
    // The average would be 45%, but the last slot moves to shard-1.
    cluster.data.slots.put(100, 0.45);
    cluster.data.slots.put(16383, 0.45);
    cluster.run(6 * HOUR);
    assertEvents(cluster, "without shard-3, shard-1 would be 90% full");
  }

  @Test
  void aShardStaysIfItsLoadWouldNotFitOneOfTheOthers() {
    SimulatedCluster cluster = cluster(3);
    cluster.load.slots.put(100, 0.4);
    cluster.load.slots.put(16383, 0.4);
    cluster.run(6 * HOUR);
    assertEvents(cluster, "without shard-3, shard-1 would be 80% busy");
  }

  @Test
  void newLimitsApplySoonButNeverOverfillAShard() {
    SimulatedCluster cluster = cluster(1);
    cluster.policy = ScalingPolicy.of(3, 4);
    cluster.run(MINUTE);
    cluster.data.even = 1.2;
    cluster.policy = ScalingPolicy.of(1, 1);
    cluster.run(20 * MINUTE);
    assertEvents(
        cluster,
        "from 1 to 3 shards: the policy's minimum is 3",
        "from 3 to 2 shards: the policy's maximum is 1",
        "shard-1 would be 120% full");
  }

  @Test
  void aShardStaysWhileARegionIsAway() {
    SimulatedCluster cluster = cluster(2);
    cluster.regionAway = true;
    cluster.run(3 * HOUR);
    cluster.regionAway = false;
    cluster.run(2 * HOUR);
    assertEvents(cluster, "while region us is away", "from 2 to 1");
  }

  @ParameterizedTest
  @CsvSource({"1.6, from 2 to 3", "0.1, from 2 to 1"})
  void anUnhealthyClusterIsLeftAlone(double data, String afterwards) {
    SimulatedCluster cluster = cluster(2);
    cluster.data.even = data;
    cluster.replicaDown = true;
    cluster.run(6 * HOUR);
    assertEvents(cluster, "not healthy: shard-1-node-b is not up");
    cluster.replicaDown = false;
    cluster.run(2 * HOUR);
    assertEvents(cluster, "not healthy", afterwards);
  }

  @Test
  void aFailureDuringTheMeasurementCancelsTheChange() {
    SimulatedCluster cluster = cluster(1);
    cluster.data.even = 0.8;
    cluster.duringMeasurement = () -> cluster.replicaDown = true;
    cluster.run(HOUR);
    assertEvents(cluster, "not healthy");
  }

  @Test
  void anotherChangeComesFirst() {
    SimulatedCluster cluster = cluster(1);
    cluster.data.even = 0.8;
    cluster.otherChange = true;
    cluster.run(HOUR);
    assertEvents(cluster, "a change of the cluster has not finished");
  }

  @Test
  void aRefusedChangeIsReportedOnceAndRepeated() {
    SimulatedCluster cluster = cluster(1);
    cluster.data.even = 0.8;
    cluster.refusal = "no port is free";
    cluster.run(HOUR);
    cluster.refusal = null;
    cluster.run(6 * MINUTE);
    assertEvents(cluster, "a change is due, but no port is free", "from 1 to 2");
  }
}
