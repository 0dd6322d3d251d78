package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.region.journal.RegionJournal.Applied;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Regions with little memory, which exchange nothing until a test says so. */
class JournalPagingTest {
  private static final long HEAP_BYTES = 4 << 20;
  private static final long LIMIT_BYTES = HEAP_BYTES / 2;
  private static final String KILOBYTE = "v".repeat(1000);

  private final RegionPair pair = new RegionPair();
  private final RegionShard a = pair.a;
  private final RegionShard b = pair.b;

  @BeforeEach
  void shrinkHeaps() {
    a.resize(HEAP_BYTES, LIMIT_BYTES);
    b.resize(HEAP_BYTES, LIMIT_BYTES);
  }

  /** The request has {@code #} for a number. */
  private void write(RegionShard shard, int count, String request) {
    for (int i = 0; i < count; i++) {
      String reply = shard.run(request.replace("#", "" + i));
      assertFalse(reply.startsWith("-"), "write " + i + ": " + reply);
      if (i % 50 == 0) {
        pair.pass(20);
      }
    }
    shard.commit();
  }

  private static void assertLittleMemory(RegionShard shard) {
    for (Keyspaces member : new Keyspaces[] {shard.primary.keyspaces(), shard.replica}) {
      long bytes = RegionShard.stateOf(member).journals.bytes();
      assertTrue(bytes < HEAP_BYTES / 8, bytes + " bytes of journals");
    }
  }

  @Test
  void aCacheTakesEveryWriteAndStaysFull() {
    a.resize(HEAP_BYTES, 200_000);
    a.primary.keyspaces().access().policy = EvictionPolicy.ALLKEYS_LRU;
    write(a, 15_000, "SET page:# v");
    assertLittleMemory(a);
    assertTrue(a.primary.keyspaces().dataSizeBytes() > 100_000, "journals displace keys");
    assertEquals(15_000, a.journal.stats().journals());
    pair.converge();
  }

  @Test
  void expiredValuesLeaveMemoryAndReturnForAnEarlierExtension() {
    write(a, 1, "SET session ada PX 500");
    pair.converge();
    write(a, 1, "SET session ada PX 500");
    pair.send(a, b);
    write(b, 1, "PERSIST session");

    write(a, 8000, "SET token:# " + KILOBYTE + " PX 100");
    pair.pass(200);
    assertLittleMemory(a);
    assertEquals(":0", a.run("EXISTS session"));
    a.failOver(a.primary.nowMs());
    pair.converge();

    assertEquals("ada", a.run("GET session"));
  }

  @Test
  void writesAndEvictionsAfterAFailureOfTheDiskReachThePeer() {
    a.resize(HEAP_BYTES, 200_000);
    a.primary.keyspaces().access().policy = EvictionPolicy.ALLKEYS_RANDOM;
    write(a, 5000, "SET page:# v");
    assertTrue(a.journal.stats().journalsOnDisk() > 0);
    long evicted = a.primary.keyspaces().stats().evictedKeys;

    a.disk().hasFailed = true;
    assertEquals("+OK", a.run("SET large " + KILOBYTE.repeat(20)));
    assertEquals("+OK", a.run("SET page:0 new"));
    assertTrue(a.primary.keyspaces().stats().evictedKeys > evicted);
    a.commit();
    a.failOver(a.primary.nowMs());

    pair.converge();
    assertEquals("new", b.run("GET page:0"));
  }

  @Test
  void aLargeJournalLeavesMemoryWhenItIsIdle() {
    write(a, 350, "RPUSH audit " + KILOBYTE);
    pair.converge();
    write(a, 1, "LPOP audit");
    assertTrue(a.journal.stats().countedBytes() > JournalTable.LARGE_BYTES);

    for (int second = 0; second < 5; second++) {
      pair.pass(1000);
    }
    assertEquals(1, a.journal.stats().journalsOnDisk());
    assertEquals(0, a.journal.stats().bytes());
    a.checkReplica();
    write(b, 1, "RPUSH audit late");
    write(a, 1, "LPOP audit");
    pair.converge();
    assertEquals(":349", a.run("LLEN audit"));
  }

  @Test
  void aKeyThatIsWrittenNowAndThenDoesNotGrowOnDisk() {
    a.pageJournalsAbove(0);
    write(a, 2000, "INCR visits");
    a.disk().readBytes = 0;
    write(a, 1, "INCR visits");
    assertTrue(a.disk().readBytes < 20 << 10, a.disk().readBytes + " bytes were read");
  }

  @Test
  void busyJournalsSpillInsteadOfMovingToDiskAndBack() {
    a.resize(64 << 20, 32 << 20);
    for (int round = 0; round < 14; round++) {
      write(a, 4000, "HINCRBY visits:# page" + round % 4 + " 1");
    }
    assertEquals(0, a.disk().readBytes);
  }

  @Test
  void aFullDiskRefusesWritesWithoutEmptyingTheCache() {
    a.primary.limitMemory(200_000);
    a.primary.keyspaces().access().policy = EvictionPolicy.ALLKEYS_RANDOM;
    write(a, 3000, "SET page:# v");
    long keys = a.primary.keyspaces().keyCount();
    a.disk().isFull = true;
    String reply = "";
    for (int i = 0; i < 5000 && !reply.startsWith("-"); i++) {
      reply = a.run("SET other:" + i + " v");
    }
    assertTrue(reply.startsWith("-OOM"), reply);
    assertTrue(a.primary.keyspaces().keyCount() >= keys);

    a.disk().isFull = false;
    pair.pass(200);
    write(a, 100, "SET other:# v");
  }

  @Test
  void aLinkPassesWritesThatDoNotFitToReachTheirRemoval() {
    write(a, 1500, "SET east:# " + KILOBYTE);
    write(b, 800, "SET west:# " + KILOBYTE);
    write(b, 700, "HSET hash:# f " + KILOBYTE);
    assertEquals(Applied.DONE, pair.offer(b, a));
    assertTrue(a.journal.stats().awaitsMemory());
    long ceilingBytes = a.primary.memory().budget().dataCeilingBytes();
    assertTrue(a.primary.keyspaces().usedBytes() < ceilingBytes + 10_000);
    assertLittleMemory(a);
    a.checkReplica();
    a.failOver(a.primary.nowMs());

    write(b, 800, "DEL west:#");
    write(b, 600, "HDEL hash:# f");
    pair.converge();

    assertEquals(1600, a.primary.keyspaces().keyCount());
    assertEquals(KILOBYTE, a.run("HGET hash:699 f"));
    assertFalse(a.journal.stats().awaitsMemory());
    write(a, 1, "SET new 1");
  }

  @Test
  void heldWritesAppearWhenAClientMakesRoom() {
    write(a, 1500, "SET east:# " + KILOBYTE);
    write(b, 1500, "SET west:# " + KILOBYTE);
    pair.send(b, a);
    assertEquals(":0", a.run("EXISTS west:1499"));

    write(a, 1500, "DEL east:#");
    pair.converge();

    assertEquals(KILOBYTE, a.run("GET west:1499"));
    assertEquals(1500, b.primary.keyspaces().keyCount());
  }
}
