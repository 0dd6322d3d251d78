package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Followers learn of a commit without a later append or a periodic heartbeat. */
@NullMarked
@Tag("cluster")
class CommitNotifierTest {
  @Test
  void theLastWriteIsDeliveredAlthoughHeartbeatsAreMinutesApart(@TempDir Path root)
      throws IOException {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc")) {
      cluster.overrides =
          properties -> {
            RaftServerConfigKeys.Rpc.setTimeoutMin(
                properties, TimeDuration.valueOf(10, TimeUnit.MINUTES));
            RaftServerConfigKeys.Rpc.setTimeoutMax(
                properties, TimeDuration.valueOf(20, TimeUnit.MINUTES));
          };
      // Only "a" has a short first election timeout.
      cluster.timeoutMinMs = 600_000;
      cluster.timeoutMaxMs = 1_200_000;
      cluster.start("b", true);
      cluster.start("c", true);
      cluster.timeoutMinMs = 400;
      cluster.timeoutMaxMs = 800;
      cluster.start("a", true);
      for (String text : List.of("one", "two", "three")) {
        cluster.awaitCommittedEverywhere(cluster.propose(cluster.awaitLeader(), text));
      }
      assertEquals(List.of("one", "two", "three"), cluster.heard.get("c").texts());
    }
  }
}
