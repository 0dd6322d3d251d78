package io.engramdb.txlog.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.ratis.RatisLogCluster;
import io.engramdb.txlog.ratis.RatisTxLog;
import io.engramdb.txlog.wire.WireLoop;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("cluster")
class AppendFinishTest {
  @TempDir Path root;

  @Test
  void onlyWhatTheDiskThreadGivesGoesToTheThreadOfAppends() {
    AtomicReference<@Nullable Thread> disk = new AtomicReference<>();
    ExecutorService pool = Executors.newSingleThreadExecutor(r -> new Thread(r, "pool"));
    try (WireLoop appends = new WireLoop("appends")) {
      AppendFinish finish = new AppendFinish(appends, pool, disk);
      assertEquals("pool", doneBy(finish));
      disk.set(Thread.currentThread());
      assertTrue(doneBy(finish).startsWith("appends"));
      disk.set(new Thread());
      assertEquals("pool", doneBy(finish));
      finish.shutdown();
      assertTrue(pool.isShutdown());
    } finally {
      pool.shutdown();
    }
  }

  private static String doneBy(AppendFinish finish) {
    return CompletableFuture.supplyAsync(() -> Thread.currentThread().getName(), finish).join();
  }

  @Test
  void everyMemberFinishesAppendsSoOnceItHasWrittenOne() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").startAll()) {
      String leader = cluster.awaitLeader();
      cluster.awaitCommittedEverywhere(cluster.propose(leader, "r"));
      for (RatisTxLog log : cluster.logs.values()) {
        RatisLogCluster.await(
            "the disk thread", () -> AppendFinish.isUsedBy(RatisLogCluster.division(log)));
      }
    }
  }
}
