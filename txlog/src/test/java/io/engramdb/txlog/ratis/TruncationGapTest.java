package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.txlog.api.LogPosition;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The schedule in which a leader of Ratis 3.3.1 counts its own disk for entries that are not on it.
 *
 * <ol>
 *   <li>A, which leads, is cut off and writes ten entries to its disk that nobody else gets. B
 *       leads from then on.
 *   <li>A's disk stalls. A is back and hears of B's entry, in whose place its own go: the
 *       truncation waits for the disk, and until it is carried out Ratis holds what comes in those
 *       places for flushed.
 *   <li>B goes, and A stands.
 * </ol>
 *
 * Would A lead, each record would be committed as soon as C alone has it on disk.
 */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("cluster")
class TruncationGapTest {
  private static final String APPEND = "RaftServerImpl.appendEntries";
  private static final String VOTE = "RaftServerImpl.requestVote";
  private static final int ALONE = 10;

  @TempDir Path root;

  private volatile String cut = "";
  private volatile String stalled = "";
  private volatile boolean holds;

  @Test
  void nobodyLeadsBeforeItsDiskHasTruncated() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc");
        // Closed first: nothing may wait for ever where the schedule fails in its middle.
        Silence silence = this::endSilence) {
      cluster.electRarely();
      inject(APPEND);
      inject(VOTE);
      cluster.startAll();
      cluster.logs.forEach((name, log) -> log.bridge().beforeFlush(() -> stall(name)));
      String a = cluster.awaitLeader();
      String b = cluster.other(a);
      LogPosition common = cluster.propose(a, "common");
      cluster.awaitCommittedEverywhere(common);

      cut = a;
      for (int i = 0; i < ALONE; i++) {
        cluster.propose(a, "alone");
      }
      var log = cluster.logs.get(a).division().getRaftLog();
      RatisLogCluster.await(
          "A's disk", () -> log.getFlushIndex() == log.getLastEntryTermIndex().getIndex());
      stalled = a;
      cluster.propose(a, "held");
      RatisLogCluster.await("A's disk to stall", () -> holds);
      cluster.stand(b, a, common);
      DivisionInfo ofB = cluster.logs.get(b).division().getInfo();
      RatisLogCluster.await("B to lead", ofB::isLeader);

      cut = "";
      RatisLogCluster.await(
          "A to follow B", () -> log.getLastEntryTermIndex().getTerm() == ofB.getCurrentTerm());
      cut = b;
      TermIndex last = log.getLastEntryTermIndex();
      cluster.stand(a, b, new LogPosition(last.getTerm(), last.getIndex()));
      DivisionInfo ofA = cluster.logs.get(a).division().getInfo();
      RatisLogCluster.await("A's election to end", () -> ofA.isLeader() || ofA.isFollower());
      assertFalse(ofA.isLeader(), "A leads while entries that it takes for flushed are not");

      stalled = "";
      RatisLogCluster.await("A's disk", () -> log.getFlushIndex() == last.getIndex());
      assertFalse(cluster.logs.get(a).bridge().mustTruncate(), "A may never stand again");
    }
  }

  private interface Silence extends AutoCloseable {
    @Override
    void close();
  }

  private void endSilence() {
    stalled = "";
    cut = "";
    CodeInjectionForTesting.remove(APPEND);
    CodeInjectionForTesting.remove(VOTE);
  }

  /** Requests fail at their receiver while either end is cut off. */
  private void inject(String place) {
    CodeInjectionForTesting.put(
        place,
        (local, remote, args) -> {
          if (String.valueOf(local).equals(cut) || String.valueOf(remote).equals(cut)) {
            throw new IllegalStateException("cut");
          }
          return true;
        });
  }

  private void stall(String name) {
    while (name.equals(stalled)) {
      holds = true;
      LockSupport.parkNanos(1_000_000);
    }
  }
}
