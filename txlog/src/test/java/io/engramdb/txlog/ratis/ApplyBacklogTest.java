package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.wire.WireLink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * A follower whose listener is blocked takes a bounded number of entries. The tests block a
 * listener by holding its monitor.
 */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("cluster")
class ApplyBacklogTest {
  private static final String RECORD = "x".repeat(1 << 20);

  /** The default limit, and the point of refusal, in such records. */
  private static final int LIMIT = 8;

  private static final int REFUSAL = 16;

  @TempDir Path root;
  private final Logger linkLogger = (Logger) LoggerFactory.getLogger(WireLink.class);
  private RatisLogCluster cluster;
  private String leader;
  private String follower;

  @AfterEach
  void stop() {
    linkLogger.setLevel(null);
    linkLogger.setAdditive(true);
    linkLogger.detachAndStopAllAppenders();
    cluster.close();
  }

  private void start(String names, int requestTimeoutMs) throws IOException {
    cluster = new RatisLogCluster(root, names);
    cluster.timeoutMinMs = 1500;
    cluster.timeoutMaxMs = 3000;
    cluster.overrides =
        properties ->
            RaftServerConfigKeys.Rpc.setRequestTimeout(
                properties, TimeDuration.valueOf(requestTimeoutMs, TimeUnit.MILLISECONDS));
    leader = cluster.startAll().awaitLeader();
    follower = cluster.other(leader);
    cluster.awaitCommittedEverywhere(cluster.write(leader, 1));
  }

  private LogPosition write(int records) {
    LogPosition last = null;
    for (int i = 0; i < records; i++) {
      last = cluster.propose(leader, RECORD);
      cluster.awaitCommitted(leader, last);
    }
    return last;
  }

  private long unapplied() {
    RaftServer.Division division = RatisLogCluster.division(cluster.logs.get(follower));
    return division.getRaftLog().getNextIndex() - 1 - division.getInfo().getLastAppliedIndex();
  }

  /** Counts from now on how often the leader reconnects to send appends to the follower. */
  private AtomicInteger countReconnections() {
    AtomicInteger count = new AtomicInteger();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event
                .getFormattedMessage()
                .startsWith("APPENDS: connected again with " + follower)) {
              count.incrementAndGet();
            }
          }
        };
    appender.start();
    linkLogger.setAdditive(false);
    linkLogger.addAppender(appender);
    linkLogger.setLevel(Level.INFO);
    return count;
  }

  private void assertCatchesUp(LogPosition last) {
    cluster.awaitCommittedEverywhere(last);
    for (String name : cluster.logs.keySet()) {
      assertEquals(cluster.heard.get(leader).positions(), cluster.heard.get(name).positions());
    }
  }

  @Test
  void aBlockedFollowerPausesWhileTheOthersCommit() throws Exception {
    start("abc", 60_000);
    LogPosition last;

    synchronized (cluster.heard.get(follower)) {
      last = write(4 * LIMIT);
      RatisLogCluster.await("a full backlog", () -> unapplied() >= LIMIT);
      long held = unapplied();
      assertTrue(held < REFUSAL, held + " records");
    }

    assertCatchesUp(last);
  }

  @Test
  void commitsResumeWhenTheQuorumHasCaughtUp() throws Exception {
    start("ab", 60_000);
    LogPosition last = null;

    synchronized (cluster.heard.get(follower)) {
      write(LIMIT);
      // More than the limit is uncommitted, so the follower must read on to learn of commits.
      for (int i = 0; i < 2 * LIMIT; i++) {
        last = cluster.propose(leader, RECORD);
      }
    }

    assertCatchesUp(last);
  }

  @Test
  @Tag("long")
  void newConnectionsDoNotLiftTheBound() throws Exception {
    // The leader reconnects after ten of these timeouts, and sends one more append each time.
    start("abc", 50);
    LogPosition last;

    synchronized (cluster.heard.get(follower)) {
      last = write(2 * REFUSAL);
      RatisLogCluster.await("the point of refusal", () -> unapplied() >= REFUSAL);
      AtomicInteger reconnections = countReconnections();
      RatisLogCluster.await("four more reconnections", () -> reconnections.get() >= 4);
      long held = unapplied();
      assertTrue(held <= REFUSAL + 1, held + " records");
    }

    assertCatchesUp(last);
  }
}
