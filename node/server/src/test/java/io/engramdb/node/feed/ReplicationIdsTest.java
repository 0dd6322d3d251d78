package io.engramdb.node.feed;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicationIdsTest {
  private static final UUID FIRST = new UUID(1, 0);
  private static final UUID SECOND = new UUID(2, 0);
  private static final UUID THIRD = new UUID(3, 0);

  @Test
  void anIdNamesEveryShardOfAChain() {
    String first = ReplicationIds.create(FIRST, "-");
    String third = ReplicationIds.create(THIRD, ReplicationIds.create(SECOND, first));

    assertTrue(third.matches("[0-9a-f]{40}"), third);
    for (UUID shard : List.of(FIRST, SECOND, THIRD)) {
      assertTrue(ReplicationIds.descendsFrom(third, shard));
    }
    assertFalse(ReplicationIds.descendsFrom(first, SECOND));
    assertFalse(ReplicationIds.descendsFrom("", FIRST));
  }

  @Test
  void twoFeedsOfOneShardHaveDifferentIds() {
    String source = "a".repeat(40);
    assertNotEquals(ReplicationIds.create(FIRST, source), ReplicationIds.create(FIRST, source));
  }
}
