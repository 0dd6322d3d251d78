package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.txlog.api.LogPosition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The proposer sends small records and the loop sends the others, to the same follower. */
@NullMarked
@Tag("cluster")
@Tag("long")
class DirectSendTest {
  @Test
  void burstsOfBothKindsArriveCompleteAndInOrderWithoutAResend(@TempDir Path root)
      throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "ab")) {
      // A lost signal would not be repaired by a timeout.
      cluster.electRarely();
      String leader = cluster.startAll().awaitLeader();
      String follower = cluster.other(leader);
      FollowerSender sender = cluster.rpc(leader).round().senders().getFirst();
      Random random = new Random(1);
      List<String> sent = new ArrayList<>();
      int generation = sender.generation();
      for (int burst = 0; burst < 20; burst++) {
        LogPosition last = LogPosition.NONE;
        // Some bursts exceed the appends that may be in flight.
        for (int left = 1 + random.nextInt(2 * FollowerSender.MAX_UNDER_WAY); left > 0; left--) {
          sent.add(sent.size() + "x".repeat(random.nextInt(6) == 0 ? 20_000 : 20));
          last = cluster.propose(leader, sent.getLast());
        }
        cluster.awaitCommitted(follower, last);
      }
      assertEquals(sent, Objects.requireNonNull(cluster.heard.get(follower)).texts());
      assertEquals(generation, sender.generation());
    }
  }
}
