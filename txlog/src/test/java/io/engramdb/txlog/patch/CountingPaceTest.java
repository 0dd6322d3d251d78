package io.engramdb.txlog.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.patch.CountingPace.PacedQueue;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("cluster")
class CountingPaceTest {
  @TempDir Path root;

  private long nowNs = 1_000;
  private final List<Long> pausesNs = new ArrayList<>();

  @Test
  void theReaderPausesAfterAnEventForWhatIsLeft() throws Exception {
    PacedQueue queue = new PacedQueue(new Pace(() -> nowNs, pausesNs::add), "first");
    assertNull(queue.poll(0, TimeUnit.MILLISECONDS));
    queue.add("first");
    assertEquals("first", queue.poll(0, TimeUnit.MILLISECONDS));
    assertEquals(List.of(), pausesNs, "nothing was counted before");
    queue.add("second");
    nowNs += 500_000;
    assertEquals("second", queue.poll(0, TimeUnit.MILLISECONDS));
    assertEquals(List.of(Pace.PAUSE_NS - 500_000), pausesNs);
    nowNs += Pace.PAUSE_NS;
    assertNull(queue.poll(0, TimeUnit.MILLISECONDS));
    assertEquals(1, pausesNs.size(), "so much has passed already");
  }

  @Test
  void onlyACountWaitsForASlowPause() throws Exception {
    long slowNs = 10 * Pace.PAUSE_NS;
    PacedQueue queue = new PacedQueue(new Pace(() -> nowNs, pausesNs::add, () -> slowNs), "count");
    queue.put("count");
    queue.put("step down");
    assertEquals("count", queue.poll(0, TimeUnit.MILLISECONDS));
    assertEquals("step down", queue.poll(0, TimeUnit.MILLISECONDS));
    assertEquals(List.of(Pace.PAUSE_NS), pausesNs);
    queue.put("count");
    assertEquals("count", queue.poll(0, TimeUnit.MILLISECONDS));
    assertEquals(slowNs, pausesNs.get(1));
  }

  @Test
  void aLeaderCountsAtThatPaceInEachTerm() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").startAll()) {
      for (int term = 0; term < 2; term++) {
        String leader = cluster.awaitLeader();
        assertTrue(CountingPace.isKeptBy(RatisLogCluster.division(cluster.logs.get(leader))));
        cluster.awaitCommittedEverywhere(cluster.propose(leader, "r" + term));
        cluster.stop(leader);
      }
    }
  }
}
