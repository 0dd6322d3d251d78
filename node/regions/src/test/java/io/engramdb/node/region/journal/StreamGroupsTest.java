package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Consumer groups together with journals and marks. */
@NullMarked
class StreamGroupsTest {
  private final RegionPair pair = new RegionPair();

  /** The values of the entries that a consumer receives. */
  private static String read(RegionShard shard) {
    return shard.run("XREADGROUP GROUP g c NOACK STREAMS s >").replaceAll("^s|\\S+ f | ", "");
  }

  @Test
  void aLateEntryIsConsumedOnceAndConsumersContinueInTheOtherRegion() {
    pair.a.run("XGROUP CREATE s g 0 MKSTREAM");
    pair.b.run("XADD s * f 1");
    pair.advance(5);
    pair.a.run("XADD s * f 2");
    assertEquals("2", read(pair.a));
    pair.converge();
    assertEquals("1", read(pair.a));
    pair.a.run("XADD s * f 3");
    for (int round = 0; round < 3; round++) {
      pair.advance(1000);
      pair.converge();
    }
    assertEquals("3", read(pair.b));
    pair.b.checkReplica();
  }

  @Test
  void aPrefixWaitsForTheRefreshThatInsertsALateEntry() {
    pair.a.journal.slice = 3;
    pair.a.run("XGROUP CREATE s g 0 MKSTREAM");
    pair.b.run("XADD s * f 1");
    pair.advance(5);
    for (int i = 0; i < 60; i++) {
      pair.a.run("XADD s * f 2");
    }
    read(pair.a);
    pair.advance(1000);
    for (int round = 0; round < 3; round++) {
      pair.advance(1000);
      pair.converge();
    }
    assertEquals("1", read(pair.b));
  }
}
