package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.ClusterMessages;
import io.engramdb.txlog.api.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Messages between the shards of a cluster. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("cluster")
class ClusterLaneTest {
  private static final byte[] WORD = {1, 2, 3};

  @TempDir Path root;

  private final ConcurrentLinkedQueue<byte[]> heard = new ConcurrentLinkedQueue<>();

  private ClusterMessages of(RatisLogCluster shard) {
    ClusterMessages messages = shard.logs.get("a").cluster();
    messages.receive(
        (from, message, done) -> {
          heard.add(message);
          done.run();
        });
    return messages;
  }

  private static String address(RatisLogCluster shard) {
    Member member = shard.members.getFirst();
    return member.host() + ":" + member.port();
  }

  @Test
  void membersOfTwoShardsTalkWhateverTheyAreCalled() throws IOException {
    try (RatisLogCluster one = new RatisLogCluster(root.resolve("one"), "a");
        RatisLogCluster other = new RatisLogCluster(root.resolve("other"), "a")) {
      other.clusterId = one.clusterId;
      one.startAll();
      other.startAll();
      ClusterMessages there = of(one);
      ClusterMessages back = of(other);
      there.reach(Set.of(address(other)));
      there.send(address(other), WORD);
      RatisLogCluster.await("the message", () -> !heard.isEmpty());
      assertArrayEquals(WORD, heard.remove());
      back.reach(Set.of(address(one)));
      back.send(address(one), WORD);
      RatisLogCluster.await("the one back", () -> !heard.isEmpty());
      assertEquals(0, there.droppedCount() + back.droppedCount());

      there.reach(Set.of());
      there.send(address(other), WORD);
      assertEquals(1, there.droppedCount());
    }
  }

  @Test
  void anotherClusterIsNotHeard() throws IOException {
    try (RatisLogCluster one = new RatisLogCluster(root.resolve("one"), "a").startAll();
        RatisLogCluster stranger = new RatisLogCluster(root.resolve("other"), "a").startAll()) {
      of(one);
      ClusterMessages there = of(stranger);
      there.reach(Set.of(address(one)));
      there.send(address(one), WORD);
      RatisLogCluster.await("the refusal", () -> there.droppedCount() > 0);
      assertTrue(heard.isEmpty());
    }
  }
}
