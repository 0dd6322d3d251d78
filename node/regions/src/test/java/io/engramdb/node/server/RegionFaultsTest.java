package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.server.RegionClusters.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counters in regions with different shard counts, while each has its own faults. */
@NullMarked
@Tag("long")
class RegionFaultsTest {
  private static final int COUNTERS = 24;

  private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(COUNTERS);
  private RegionClusters regions;

  @BeforeEach
  void create(@TempDir Path root) {
    regions = new RegionClusters(root);
  }

  @AfterEach
  void stop() throws IOException {
    regions.close();
  }

  @Test
  void countersAreExactAcrossSlotMovesAtBothEnds() throws Exception {
    Cluster two = regions.start(2, 1);
    Cluster three = regions.start(3, 1);
    Cluster one = regions.start(1, 1);
    regions.link();
    countDuring(
        List.of(two, three, one),
        () -> {
          two.move(new SlotSet.Range(0, 3000), 1);
          three.move(new SlotSet.Range(6000, 9000), 0);
          // The peers then resume from marks that lie before several moves.
          two.cut();
          three.cut();
          two.move(new SlotSet.Range(1000, 2500), 0);
          three.move(new SlotSet.Range(2000, 5000), 2);
          three.move(new SlotSet.Range(3000, 4000), 1);
          two.move(new SlotSet.Range(9000, 14_000), 0);
          one.restart(0);
          two.heal();
          three.heal();
          three.move(new SlotSet.Range(12_000, 16_383), 0);
          return null;
        });
  }

  @Test
  void countersAreExactAcrossFailoversAndRestarts() throws Exception {
    Cluster replicated = regions.start(1, 3);
    Cluster sharded = regions.start(2, 1);
    regions.link();
    countDuring(
        List.of(replicated, sharded),
        () -> {
          int killed = replicated.primary(0);
          replicated.stop(killed);
          replicated.awaitInfo(replicated.primary(0), "peer_2_state", "up");
          replicated.start(killed);
          replicated.awaitReady(killed);
          sharded.restart(1);
          String handOver = "FAILOVER TO 127.0.0.1 " + replicated.nodes.node(killed).port;
          until(handOver, () -> replicated.direct(replicated.primary(0), handOver), "+OK|"::equals);
          replicated.awaitInfo(killed, "peer_2_state", "up");
          sharded.restart(0);
          return null;
        });
  }

  @Test
  void aShardThatIsAddedLaterRecordsItsWrites() throws Exception {
    Cluster growing = regions.define(2, 1, "cluster-slots 0-16383");
    growing.start(0);
    growing.awaitReady(0);
    Cluster other = regions.start(1, 1);
    regions.link();
    countDuring(
        List.of(growing, other),
        () -> {
          growing.directives.set(0, "cluster-slots \"\"");
          growing.start(1);
          growing.move(new SlotSet.Range(0, 9000), 1);
          growing.awaitInfo(1, "peer_2_state", "up");
          return null;
        });
  }

  /** The next owner of a released slot may issue stamps below the source's later ones. */
  @Test
  void aReleasedSlotGetsNoMarkUntilItsOutcomeIsLogged() throws Exception {
    Cluster source = regions.start(1, 1);
    Cluster reader = regions.start(1, 1);
    regions.link();
    source.ask("INCR a");
    reader.await("GET a", "$1|1|");
    String release =
        "CLUSTER MIGRATION RELEASE " + SlotImports.slot("a") + " " + "9".repeat(40) + " id";
    // The shard has written for an endpoint, so it reports its slots as joined.
    assertEquals("+JOINED|", source.direct(0, release));
    long releasedMs = System.currentTimeMillis();
    for (int i = 1; i <= 2; i++) {
      assertEquals(":" + i + "|", source.direct(0, "INCR b"));
      reader.await("GET b", "$1|" + i + "|");
    }
    // The second increment follows the first by a round, in which the source waits for the outcome.
    assertTrue(reader.stableMs(0) < releasedMs + 500, "the mark has passed the release");
    assertEquals("+OK|", source.direct(0, "CLUSTER MIGRATION RECLAIM id"));
    source.ask("INCR a");
    reader.await("GET a", "$1|2|");
    regions.awaitStable();
  }

  /**
   * Each increment adds a unique member to a set in the same transaction. A counter must therefore
   * equal its set's size, even where a fault has hidden the outcome of a write.
   */
  private void countDuring(List<Cluster> clusters, Callable<?> faults) throws Exception {
    AtomicBoolean stop = new AtomicBoolean();
    List<FutureTask<Void>> writers = new ArrayList<>();
    for (Cluster cluster : clusters) {
      writers.add(new FutureTask<>(() -> write(cluster, stop), null));
      Thread.ofPlatform().start(writers.getLast());
    }
    try {
      awaitWrites(clusters.size());
      faults.call();
      awaitWrites(clusters.size());
    } finally {
      stop.set(true);
      for (FutureTask<Void> writer : writers) {
        writer.get();
      }
    }
    regions.awaitStable();
    for (int i = 0; i < COUNTERS; i++) {
      String size = clusters.getFirst().ask("SCARD {" + i + "}ids").replaceAll("\\D", "");
      assertTrue(Integer.parseInt(size) >= acknowledged.get(i), "counter " + i + " lacks writes");
      for (Cluster cluster : clusters) {
        assertEquals(
            ":" + size + "|$" + size.length() + "|" + size + "|",
            cluster.ask("SCARD {" + i + "}ids; GET {" + i + "}n"),
            "counter " + i + " in region " + cluster.id);
      }
    }
  }

  private void awaitWrites(int writers) throws Exception {
    int wanted = acknowledged.get(0) + 5 * writers;
    until("writes succeed", () -> acknowledged.get(0), count -> count >= wanted);
  }

  private void write(Cluster cluster, AtomicBoolean stop) {
    for (int sequence = 0; !stop.get(); sequence++) {
      int i = sequence % COUNTERS;
      try {
        String replies =
            cluster.ask(
                String.format(
                    Locale.ROOT,
                    "MULTI; INCR {%d}n; SADD {%d}ids %d-%d; EXEC",
                    i,
                    i,
                    cluster.id,
                    sequence));
        if (replies.endsWith("|:1|")) {
          acknowledged.incrementAndGet(i);
        }
      } catch (IOException unknownOutcome) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      }
    }
  }
}
