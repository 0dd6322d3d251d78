package io.engramdb.txlog.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.ratis.RatisLogCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("cluster")
class ApplyPaceTest {
  @TempDir Path root;

  private long nowNs = 1_000;
  private final List<Long> pausesNs = new ArrayList<>();
  private final ApplyPace pace = new ApplyPace(new Pace(() -> nowNs, pausesNs::add));

  @Test
  void aSignalIsRememberedAndHeardOnceAndThenTheThreadPauses() throws Exception {
    assertFalse(pace.await(0, TimeUnit.MILLISECONDS));
    pace.signal();
    pace.signal();
    assertTrue(pace.await(0, TimeUnit.MILLISECONDS));
    assertEquals(List.of(), pausesNs);
    nowNs += 500_000;
    assertFalse(pace.await(0, TimeUnit.MILLISECONDS));
    assertEquals(List.of(Pace.PAUSE_NS - 500_000), pausesNs);
  }

  @Test
  void whoWaitsIsWoken() {
    CompletableFuture<Boolean> heard =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                pace.await();
                return true;
              } catch (InterruptedException e) {
                return false;
              }
            });
    pace.signal();
    assertTrue(heard.join());
  }

  @Test
  void anInterruptEndsTheWait() {
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> pace.await(1, TimeUnit.MINUTES));
  }

  @Test
  void everyMemberAppliesAtThatPace() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").startAll()) {
      String leader = cluster.awaitLeader();
      cluster.awaitCommittedEverywhere(cluster.propose(leader, "r"));
      cluster
          .logs
          .values()
          .forEach(log -> assertTrue(ApplyPace.isKeptBy(RatisLogCluster.division(log))));
    }
  }
}
