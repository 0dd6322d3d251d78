package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(60)
class ClosingTest {
  /** A vote or a snapshot notice would otherwise write to a directory that is no longer locked. */
  @Test
  void aLogClosesOnlyAfterTheRequestThatItIsServing(@TempDir Path root) throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "a")) {
      cluster.startAll().awaitLeader();
      DivisionInfo member = cluster.log("a").division().getInfo();
      AtomicBoolean ended = new AtomicBoolean();
      Runnable slowRequest =
          () -> {
            RatisLogCluster.await(
                "Ratis to close", () -> member.getLifeCycleState() == LifeCycle.State.CLOSED);
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            ended.set(true);
          };
      cluster.rpc("a").onRequestThread(slowRequest);

      cluster.stop("a");

      assertTrue(ended.get());
    }
  }
}
