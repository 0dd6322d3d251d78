package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class LeaderCommitTest {
  private static final long MS = 1_000_000;

  private final LeaderCommit commit = new LeaderCommit();

  @Test
  void theIndexCountsOnlyInTheTermThatReportedIt() {
    assertEquals(-1, commit.index(3));
    commit.report(3, 50, 0, 0);
    commit.report(2, 10, 0, 0);
    assertEquals(50, commit.index(3));
    assertEquals(-1, commit.index(4));
  }

  @Test
  void theLagIsTheAgeOfTheNewestReportThatWasReached() {
    commit.report(1, 100, 0, 0);
    commit.report(1, 200, 50, 1000 * MS);
    assertEquals(Long.MAX_VALUE, commit.lagMs(99, 2000 * MS));
    commit.report(1, 300, 100, 5000 * MS);
    assertEquals(5500, commit.lagMs(299, 5500 * MS));
    assertEquals(600, commit.lagMs(300, 5600 * MS));
    assertEquals(4000, commit.lagMs(300, 9000 * MS), "the leader is silent");
  }

  @Test
  @Timeout(120)
  void aFollowerThatMissedACompactionIsNotCurrent(@TempDir Path root) throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").smallSegments()) {
      String leader = cluster.startAll().awaitLeader();
      String follower = cluster.other(leader);
      cluster.awaitCommittedEverywhere(cluster.write(leader, 1));
      RatisLogCluster.await("a current follower", cluster.logs.get(follower)::isCurrent);
      cluster.stop(follower);
      long committed = cluster.write(leader, 100).index();
      // The follower can never receive these entries.
      cluster.logs.values().forEach(log -> log.purge(committed));

      cluster.start(follower, false);

      RatisTxLog log = cluster.logs.get(follower);
      RatisLogCluster.await("a leader", () -> cluster.heard.get(follower).has("too far behind"));
      long reported = log.leaderCommitIndex();
      assertTrue(reported == -1 || reported >= committed, "" + reported);
      assertFalse(log.isCurrent());
    }
  }
}
