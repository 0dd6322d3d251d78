package io.engramdb.txlog.ratis;

import static io.engramdb.txlog.ratis.RatisLogCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.sim.NoticeRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A follower whose listener has no room keeps storing entries, and delivers them from disk. */
@Timeout(120)
@Tag("cluster")
class DeferredDeliveryTest {
  private static final int PLENTY = 1_000_000;

  /** Takes one record per permit, like a queue that its owner empties. */
  private static final class QueueListener extends NoticeRecorder {
    final Semaphore room = new Semaphore(PLENTY);

    @Override
    public boolean hasRoom(int payloadBytes) {
      return room.availablePermits() > 0;
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // The test reads while this waits.
    public void onCommitted(
        long term,
        long index,
        long epoch,
        long sequence,
        RecordKind kind,
        byte[] payload,
        boolean mine) {
      if (!mine) {
        room.acquireUninterruptibly();
      }
      super.onCommitted(term, index, epoch, sequence, kind, payload, mine);
    }
  }

  @TempDir Path root;
  private RatisLogCluster cluster;
  private String leader;
  private String follower;

  @AfterEach
  void stop() {
    cluster.logs.keySet().forEach(name -> room(name).release(PLENTY));
    cluster.close();
  }

  /** Two members, so that every commit needs the follower. */
  private void startWithBusyFollower(boolean smallSegments) throws IOException {
    cluster = new RatisLogCluster(root, "ab");
    cluster.timeoutMinMs = 1500;
    cluster.timeoutMaxMs = 2000;
    cluster.recorders = QueueListener::new;
    if (smallSegments) {
      cluster.smallSegments();
    }
    leader = cluster.startAll().awaitLeader();
    follower = cluster.other(leader);
    cluster.awaitCommittedEverywhere(cluster.write(leader, 1));
    room(follower).drainPermits();
  }

  private Semaphore room(String name) {
    return ((QueueListener) cluster.heard.get(name)).room;
  }

  private RaftServer.Division division() {
    return cluster.logs.get(follower).division();
  }

  private LogPosition writeMegabytes(int count) {
    LogPosition last = null;
    for (int i = 0; i < count; i++) {
      last = cluster.propose(leader, "x".repeat(1 << 20));
      cluster.awaitCommitted(leader, last);
    }
    return last;
  }

  private void assertCatchesUp(LogPosition last) {
    room(follower).release(PLENTY);
    cluster.awaitCommittedEverywhere(last);
    assertEquals(cluster.heard.get(leader).positions(), cluster.heard.get(follower).positions());
    assertNull(cluster.heard.get(follower).logFailure());
  }

  @Test
  void commitsContinueAndNothingStaysInTheHeap() throws Exception {
    startWithBusyFollower(false);
    RatisTxLog log = cluster.logs.get(follower);
    await("the first record", () -> log.status().appliedIndex() == log.status().commitIndex());
    long delivered = log.status().appliedIndex();

    // Twice what the heap may hold.
    LogPosition last = writeMegabytes(32);

    await("Ratis to drop them", () -> division().getInfo().getLastAppliedIndex() == last.index());
    assertEquals(delivered, log.status().appliedIndex());
    log.purge(last.index());
    assertEquals(0, log.status().firstIndex(), "undelivered entries are not purged");
    assertCatchesUp(last);
  }

  @Test
  void recordsArriveOnceAndInOrderAtAnyPace() throws Exception {
    startWithBusyFollower(true);
    Random random = new Random(5);
    int written = 0;
    LogPosition last = null;
    for (int round = 0; round < 30; round++) {
      int count = 1 + random.nextInt(120);
      for (int i = 0; i < count; i++) {
        last = cluster.propose(leader, String.format(Locale.ROOT, "%0300d", written++));
      }
      cluster.awaitCommitted(leader, last);
      room(follower).drainPermits();
      room(follower).release(random.nextInt(200));
    }

    assertCatchesUp(last);
    List<String> texts = cluster.heard.get(follower).texts();
    for (int i = 0; i < written; i++) {
      assertEquals(i, Integer.parseInt(texts.get(i + 1)));
    }
  }

  @Test
  void anElectedFollowerIsReadyOnlyAfterItsBacklog() throws Exception {
    startWithBusyFollower(true);
    LogPosition last = cluster.write(leader, 100);
    cluster.logs.get(leader).transferLeadership(follower, 20_000).join();
    await("Ratis' readiness", () -> division().getInfo().isLeaderReady());
    NoticeRecorder heard = cluster.heard.get(follower);
    assertEquals(-1, heard.readyTerm());

    room(follower).release(PLENTY);

    assertEquals(follower, cluster.awaitLeader());
    List<String> notices = heard.notices();
    String start = heard.readyTerm() + ":" + heard.readyIndex();
    assertTrue(heard.readyIndex() > last.index());
    assertEquals(
        List.of("internal " + start, "ready " + start),
        notices.subList(notices.size() - 2, notices.size()));
    cluster.awaitCommittedEverywhere(cluster.propose(follower, "in the new term"));
  }

  @Test
  void theBacklogLeavesHalfOfTheFreeDisk() throws Exception {
    startWithBusyFollower(false);
    Path segments;
    try (Stream<Path> files = Files.walk(cluster.directory(follower))) {
      segments = files.filter(file -> file.endsWith("current")).findFirst().orElseThrow();
    }
    AtomicLong checks = new AtomicLong();
    cluster
        .logs
        .get(follower)
        .bridge()
        .deferWhenBusy(
            division(),
            segments,
            () -> {
              checks.incrementAndGet();
              return 3 << 20;
            });

    LogPosition last = writeMegabytes(6);

    await("repeated checks", () -> checks.get() > 10);
    assertEquals(last.index() - 4, division().getInfo().getLastAppliedIndex());
    assertCatchesUp(last);
  }
}
