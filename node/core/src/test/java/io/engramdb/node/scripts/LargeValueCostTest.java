package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Allocated;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on large values work in place or on whole nodes, so they allocate little. */
@NullMarked
class LargeValueCostTest {
  private static final int ELEMENTS = 4000;
  private static final String ADD_ENTRY = "XADD k #-1 field value:# other 1";
  private static final String ADD_ELEMENT = "RPUSH k value:#";

  /** Less than the smallest object. */
  private static final int NO_OBJECT_BYTES = 8;

  private final TestShard shard = new TestShard(2, 1_000_000, 1);

  private String run(String request) {
    return shard.run(Args.of(request.split(" ", -1)));
  }

  private void fill(String template, int elements) {
    for (int i = 1; i <= elements; i++) {
      run(template.replace("#", Integer.toString(i)));
    }
    shard.commit();
  }

  /** The bytes that the second of two runs allocates, each on a new copy {@code c} of the key. */
  private long allocated(Args request) {
    long bytes = 0;
    for (int round = 0; round < 2; round++) {
      run("COPY k c REPLACE");
      bytes = Allocated.by(() -> assertFalse(shard.run(request).startsWith("-")));
      shard.commit();
    }
    return bytes;
  }

  private static void assertAtMost(long limit, long bytes) {
    assertTrue(bytes <= limit, bytes + " bytes instead of at most " + limit);
  }

  @ParameterizedTest
  @ValueSource(strings = {ADD_ENTRY, ADD_ELEMENT})
  void dumpAllocatesOnlyCopiesOfThePayload(String template) {
    fill(template, ELEMENTS);
    // Pages, the payload, the reply and this test's text of it; a node, and the compressor's table.
    long copies = 5L * shard.dump("k").length() + (128 << 10);

    assertAtMost(copies, allocated(Args.of("DUMP", "c")));
  }

  @ParameterizedTest
  @ValueSource(strings = {ADD_ENTRY, ADD_ELEMENT})
  void restoreAllocatesOnlyCopiesOfTheNodes(String template) {
    fill(template, 3 * ELEMENTS);
    String payload = shard.dump("k");
    Entry entry = shard.keyspaces().database(0).inspect(new byte[] {'k'});
    long valueBytes = Objects.requireNonNull(entry).value().sizeBytes();

    long bytes = allocated(TestShard.args(List.of("RESTORE", "c", "0", payload, "REPLACE")));

    // The reader's buffer, and a list's first nodes, which it decodes.
    assertAtMost(2 * valueBytes + 3L * payload.length() + (256 << 10), bytes);
    assertEquals(payload, shard.dump("c"));
  }

  @Test
  void dumpOfAShortValueNeedsNoLargeTable() {
    run("SET k " + "ab".repeat(30));

    assertAtMost(8 << 10, allocated(Args.of("DUMP", "c")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"MAXLEN 1", "MINID 3999 DELREF", "MAXLEN ~ 1 LIMIT 0 DELREF"})
  void trimDropsWholeBlocks(String options) {
    fill(ADD_ENTRY, ELEMENTS);

    long bytes = allocated(Args.of(("XTRIM c " + options).split(" ", -1)));

    assertAtMost((long) ELEMENTS * NO_OBJECT_BYTES, bytes);
    assertTrue(List.of(":1\r\n", ":2\r\n").contains(run("XLEN c")));
  }

  @Test
  void trimThatHeedsPendingEntriesListsEachIdOnce() {
    fill(ADD_ENTRY, ELEMENTS);
    run("XGROUP CREATE k g 0");
    run("XREADGROUP GROUP g reader COUNT 1 STREAMS k >");

    // An id, and its share of a growing list. The walk over the groups may take an iterator.
    assertAtMost(ELEMENTS * 110L, allocated(Args.of("XTRIM", "c", "MAXLEN", "0", "DELREF")));
    assertTrue(run("XPENDING c g").startsWith("*4\r\n:0\r\n"));
  }

  @Test
  void trimStopsAtEntriesThatAGroupHasYetToRead() {
    fill(ADD_ENTRY, ELEMENTS);
    run("XGROUP CREATE k g 10-1");

    long bytes = allocated(Args.of("XTRIM", "c", "MAXLEN", "0", "ACKED"));

    assertAtMost((long) ELEMENTS * NO_OBJECT_BYTES, bytes);
    assertEquals(":" + (ELEMENTS - 10) + "\r\n", run("XLEN c"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PFADD loaded a", "PFCOUNT loaded"})
  void loadedHyperLogLogIsReadInPlace(String request) {
    run("PFADD k a b c");
    run("PFDEBUG TODENSE k");
    run("PFCOUNT k");
    shard.run(TestShard.args(List.of("RESTORE", "loaded", "0", shard.dump("k"))));

    assertAtMost(2 << 10, allocated(Args.of(request.split(" ", -1))));
    assertEquals(":3\r\n", run("PFCOUNT loaded"));
    assertEquals(":1\r\n", run("PFADD loaded a d"));
    assertEquals(":4\r\n", run("PFCOUNT loaded"));
  }

  @Test
  void scanDoesNotCopyKeysBeforeItReplies() {
    int keyBytes = 1000;
    fill("SET #" + "k".repeat(keyBytes) + " v", 20);

    // This test's text of the reply is the one copy.
    assertAtMost(20L * keyBytes * 3 / 2, allocated(Args.of("SCAN", "0", "COUNT", "100")));
  }

  @Test
  void dumpOmitsDeletedEntries() {
    run("XADD k 1-1 field first");
    run("XADD k 2-1 another SECRET");
    run("XADD k 3-1 field third");
    run("XDEL k 2-1");

    String payload = shard.dump("k");

    assertFalse(payload.contains("SECRET"));
    assertEquals("+OK\r\n", shard.run(TestShard.args(List.of("RESTORE", "c", "0", payload))));
    assertEquals(run("XRANGE k - +"), run("XRANGE c - +"));
  }

  @Test
  void blockThatExceedsTheSmallestStringLimitIsSplit() {
    shard.limits().streamBlockBytes = 0;
    fill("XADD k #-1 field " + "v".repeat(100_000), 12);
    String payload = shard.dump("k");
    shard.limits().stringBytes = 1 << 20;

    assertEquals("+OK\r\n", shard.run(TestShard.args(List.of("RESTORE", "c", "0", payload))));
    assertEquals(run("XRANGE k - +"), run("XRANGE c - +"));
  }
}
