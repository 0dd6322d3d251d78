package io.engramdb.control.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.control.platform.Topology;
import io.engramdb.control.platform.Topology.MemberRole;
import io.engramdb.node.replication.RespClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Samples a shard with the primary "a" and the replica "b". */
class SamplerTest {
  private static final String PRIMARY =
      "raft_state:leading used_memory:100 maxmemory:0 mem_budget_data_limit:400"
          + " db0:keys=7,expires=0 raft_peer0:name=b,lag=3 ";
  private static final String REPLICA =
      "raft_state:following used_memory:90 db0:keys=7 raft_last_index:9 raft_applied_index:7 ";

  /** A member without a reading hangs. */
  private final Map<String, Reading> readings = new ConcurrentHashMap<>();

  private final Sampler sampler = new Sampler(this::read, name -> name, Duration.ofMillis(500));
  private long seconds;

  @Test
  void sumsRatesAndTakesTheDataFromPrimaries() throws InterruptedException {
    Map<Metric, Double> first = sample("cmdstat_get:calls=100", "").get("");
    assertEquals(100, first.get(Metric.MEMORY_BYTES));
    assertEquals(400, first.get(Metric.MEMORY_LIMIT_BYTES));
    assertEquals(7, first.get(Metric.KEYS));
    assertEquals(5, first.get(Metric.REPLICA_LAG_RECORDS));
    assertNull(first.get(Metric.COMMANDS));
    Map<String, Map<Metric, Double>> second =
        sample(
            "cmdstat_get:calls=150 cmdstat_latency|histogram:calls=9 cmdstat_reset:calls=20",
            "cmdstat_get:calls=25");
    assertEquals(15, second.get("").get(Metric.COMMANDS));
    assertEquals(5, second.get("node/b").get(Metric.COMMANDS));
    assertEquals(90, second.get("node/b").get(Metric.MEMORY_BYTES));
  }

  @Test
  void percentilesCoverOnlyTheirInterval() throws InterruptedException {
    sample("raft_commit_usec_histogram:1048=1000000", "");
    String slow = "raft_commit_usec_histogram:1048=1000000,67108=1000010";
    assertEquals(50331, sample(slow, "").get("").get(Metric.COMMIT_P50));
    assertNull(sample(slow, "").get("").get(Metric.COMMIT_P50));
  }

  @Test
  void aResetOrALongSilenceGivesAGap() throws InterruptedException {
    sample("cmdstat_get:calls=100", "");
    Map<String, Map<Metric, Double>> reset = sample("cmdstat_get:calls=5", "");
    assertNull(reset.get("").get(Metric.COMMANDS));
    assertEquals(0, reset.get("node/b").get(Metric.COMMANDS));
    assertNull(sample("cmdstat_get:calls=500 run_id:new", "").get("").get(Metric.COMMANDS));
    assertEquals(2, sample("cmdstat_get:calls=510 run_id:new", "").get("").get(Metric.COMMANDS));
    seconds += 60;
    assertNull(sample("cmdstat_get:calls=900 run_id:new", "").get("").get(Metric.COMMANDS));
  }

  @Test
  void aHungPrimaryIsDownAndLeavesTheSizeUnknown() throws InterruptedException {
    readings.put("b", reading(REPLICA));
    sampler.note(topology(true, 1), false);
    Map<String, Map<Metric, Double>> series = sampler.sample(topology(true, 1), false).series();
    assertEquals(Map.of(Metric.NODES_DOWN, 1.0), series.get("node/a"));
    assertEquals(90, series.get("node/b").get(Metric.MEMORY_BYTES));
    assertNull(series.get("").get(Metric.MEMORY_BYTES));
  }

  @Test
  void oneSlowReplyIsNoOutage() throws InterruptedException {
    sample("", "");
    readings.remove("a");
    for (double down : List.of(0.0, 1.0)) {
      sampler.note(topology(true, 1), false);
      assertEquals(
          down, sampler.sample(topology(true, 1), false).series().get("").get(Metric.NODES_DOWN));
    }
  }

  @Test
  void anOutageOrRestartBetweenSamplesCountsOnce() throws InterruptedException {
    sample("", "");
    sampler.note(topology(false, 1), false);
    assertEquals(1, sample("", "").get("").get(Metric.SHARDS_DOWN));
    assertEquals(0, sample("", "").get("").get(Metric.NODES_DOWN));
    sampler.note(topology(true, 2), false);
    assertEquals(1, sample("", "").get("").get(Metric.NODES_DOWN));
  }

  @Test
  void membersThatAnOperationAddsAreNotDown() throws InterruptedException {
    assertFalse(sampler.note(Topology.UNKNOWN, false));
    assertTrue(sampler.note(topology(false, 1), true));
    assertEquals(0, sample("", "").get("").get(Metric.NODES_DOWN));
  }

  private Map<String, Map<Metric, Double>> sample(String primary, String replica)
      throws InterruptedException {
    seconds += 5;
    readings.put("a", reading(PRIMARY + primary));
    readings.put("b", reading(REPLICA + replica));
    sampler.note(topology(true, 1), false);
    return sampler.sample(topology(true, 1), false).series();
  }

  private Reading reading(String fields) {
    String info = ("total_connections_received:" + seconds + " " + fields).replace(" ", "\r\n");
    return new Reading(
        seconds * 1_000_000_000, new NodeInfo(RespClient.infoFields(info)), Latencies.NONE);
  }

  private Reading read(Topology.Member member) {
    while (!readings.containsKey(member.name()) && !Thread.currentThread().isInterrupted()) {
      LockSupport.park();
    }
    return readings.get(member.name());
  }

  private static Topology topology(boolean up, long process) {
    MemberRole role = up ? MemberRole.PRIMARY : MemberRole.REPLICA;
    List<Topology.Member> members =
        List.of(
            new Topology.Member("a", "a", role, up, "", 1, process, ""),
            new Topology.Member("b", "b", MemberRole.REPLICA, true, "", 2, 9L, ""));
    return new Topology(Instant.EPOCH, List.of(new Topology.Shard("0001", "", "0-16383", members)));
  }
}
