package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The time by which a shard estimates the replay of its log. */
class WriteTimeTest {
  private final TieredShard node = new TieredShard(TieredShard.Mode.OFF);

  @Test
  void onlyCommandsThatChangeDataCount() {
    node.call("RPUSH list 2 1");
    long afterWrite = node.shard.writeNanos();
    assertTrue(afterWrite > 0);

    Stream.of("SORT list", "LPOP none", "SETNX list 1", "EVAL return(1) 0").forEach(node::call);

    assertEquals(afterWrite, node.shard.writeNanos());
  }
}
