package io.engramdb.txlog.ratis;

import static io.engramdb.txlog.ratis.RatisLogCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.ProposeResult;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import io.engramdb.txlog.sim.NoticeRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The slow pause lasts an hour here, so whatever waits for it never happens. */
@NullMarked
@Timeout(120)
@Tag("cluster")
@Tag("long")
class SlowDeliveryTest {
  private RatisLogCluster cluster;
  private String leader;
  private long sequence;

  @BeforeEach
  void start(@TempDir Path root) throws IOException {
    cluster = new RatisLogCluster(root, "abc");
    cluster.electRarely();
    leader = cluster.startAll().awaitLeader();
    for (RatisTxLog log : cluster.logs.values()) {
      log.pace().slowPauseForTest(TimeUnit.HOURS.toNanos(1));
      log.allowSlowDelivery(true);
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void whateverWaitsForADeliveryEndsThePause() throws Exception {
    RatisTxLog log = cluster.log(leader);
    assertDeliveredAfter(log::expediteDelivery);
    assertDeliveredAfter(() -> log.replay(0, 0, (_, _, _, _) -> {}));
    assertDeliveredAfter(() -> append(RecordKind.SNAPSHOT_FLOOR, 1));
    assertDeliveredAfter(() -> append(RecordKind.DATA, 256 << 10));
    assertDeliveredAfter(() -> log.allowSlowDelivery(false));
    log.allowSlowDelivery(true);

    String successor = cluster.other(leader);
    assertDeliveredAfter(() -> log.transferLeadership(successor, 20_000).get());
    assertFalse(log.status().leading());
    leader = cluster.awaitLeaderBut(leader);
    sequence = 0;

    String removed = cluster.other(leader);
    var rest = cluster.members.stream().filter(each -> !each.name().equals(removed)).toList();
    assertDeliveredAfter(() -> cluster.log(leader).changeMembers(rest).get());
  }

  private interface Action {
    void run() throws Exception;
  }

  private void assertDeliveredAfter(Action action) throws Exception {
    LogPosition withheld = appendUntilWithheld();
    action.run();
    cluster.awaitCommitted(leader, withheld);
  }

  /** Returns a record that clients and followers have seen, but not the leader's listener. */
  private LogPosition appendUntilWithheld() {
    await("the slow pace", cluster.log(leader).pace()::isSlow);
    while (true) {
      LogPosition last = append(RecordKind.DATA, 1);
      await("the early commit", () -> heard().ahead().contains(last));
      for (String name : cluster.logs.keySet()) {
        if (!name.equals(leader)) {
          cluster.awaitCommitted(name, last);
        }
      }
      if (!heard().positions().contains(last.toString())) {
        return last;
      }
    }
  }

  private LogPosition append(RecordKind kind, int sizeBytes) {
    TxLog.PositionHolder at = new TxLog.PositionHolder();
    assertEquals(
        ProposeResult.APPENDED,
        cluster
            .log(leader)
            .propose(heard().readyTerm(), ++sequence, kind, new byte[sizeBytes], 0, sizeBytes, at));
    return new LogPosition(at.term, at.index);
  }

  private NoticeRecorder heard() {
    return Objects.requireNonNull(cluster.heard.get(leader));
  }
}
