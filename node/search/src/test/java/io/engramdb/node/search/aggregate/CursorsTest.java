package io.engramdb.node.search.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.results.ReplyShape;
import org.junit.jupiter.api.Test;

class CursorsTest {
  private static final int TAG = (1 << Cursors.TAG_BITS) - 1;
  private static final long INDEX = 7;

  private final TestShards shards = new TestShards(1, "SCHEMA n NUMERIC");
  private final QueryMemory memory = new QueryMemory(16 << 20);
  private long nowMs;
  private final Cursors cursors = new Cursors(memory, () -> nowMs);

  CursorsTest() {
    for (int i = 0; i < 5; i++) {
      shards.hash("k" + i + " n " + i);
    }
  }

  @Test
  void aCursorEndsWithThePageThatIsNotFull() {
    Cursors.Page first = open("COUNT 1");
    long id = first.cursorId();
    assertEquals(TAG, Cursors.ownerOf(id));
    assertTrue(id < 1L << 53);
    assertEquals("[[5 [n 0]] " + id + "]", show(first));
    long held = memory.usedBytes();
    assertEquals("[[2 [n 1] [n 2]] " + id + "]", show(cursors.read(id, INDEX, "ann", 2)));
    assertTrue(memory.usedBytes() < held);
    assertEquals("[[2 [n 3] [n 4]] " + id + "]", show(cursors.read(id, INDEX, "ann", 0)));
    assertEquals("[[0] 0]", show(cursors.read(id, INDEX, "ann", 0)));
    assertEquals(0, open("").cursorId());
    assertAllClosed();
  }

  @Test
  void onlyItsUserReachesACursorAndOnlyThroughItsIndex() {
    long id = open("COUNT 1").cursorId();
    assertThrows(CommandError.class, () -> cursors.read(id, INDEX, "bob", 0));
    assertThrows(CommandError.class, () -> cursors.delete(id, INDEX, "bob"));
    assertThrows(CommandError.class, () -> cursors.read(id, INDEX + 1, "ann", 0));
    cursors.delete(id, INDEX, "ann");
    assertThrows(CommandError.class, () -> cursors.read(id, INDEX, "ann", 0));
    assertAllClosed();
  }

  @Test
  void aCursorEndsWhenItIsIdleOrItsIndexIsDropped() {
    long id = open("MAXIDLE 100 COUNT 1").cursorId();
    open("COUNT 1");
    for (nowMs = 90; nowMs < 200; nowMs += 90) {
      assertEquals(id, cursors.read(id, INDEX, "ann", 0).cursorId());
    }
    nowMs = 300;
    assertThrows(CommandError.class, () -> cursors.read(id, INDEX, "ann", 0));
    cursors.expire();
    assertEquals(1, cursors.size());
    cursors.retainIndexes(index -> index != INDEX);
    assertAllClosed();
  }

  @Test
  void numberAndMemoryAreBounded() {
    for (int i = 0; i < Cursors.MAX_CURSORS; i++) {
      open("COUNT 4");
    }
    assertEquals("Too", assertThrows(CommandError.class, () -> open("COUNT 4")).code());
    cursors.delete(firstAfterExpiry(), INDEX, "ann");
    assertAllClosed();

    memory.limit(100_000);
    CommandError full =
        assertThrows(
            CommandError.class,
            () -> {
              for (int i = 0; i < 1000; i++) {
                open("COUNT 1");
              }
            });
    assertSame(CommandError.DOES_NOT_FIT, full);
    assertEquals(0, open("").cursorId(), "other queries still fit");
  }

  private long firstAfterExpiry() {
    nowMs += 300_001;
    return open("COUNT 1").cursorId();
  }

  private Cursors.Page open(String options) {
    try (var budget = new QueryBudget(memory, 0)) {
      AggregateResult result = shards.run("* SORTBY 1 @n WITHCURSOR " + options, budget);
      assertTrue(result.wantsCursor());
      return cursors.open(result, budget, TAG, INDEX, "ann");
    }
  }

  private void assertAllClosed() {
    assertEquals(0, cursors.size());
    assertEquals(0, memory.usedBytes());
  }

  private static String show(Cursors.Page page) {
    return TestShards.show(reply -> page.write(reply, ReplyShape.ARRAYS));
  }
}
