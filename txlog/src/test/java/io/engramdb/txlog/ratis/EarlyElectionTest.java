package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ratis' random timeout and the second follower's turn are days here, so only the first follower's
 * candidacy, or one that overtakes it, elects a leader.
 */
@Timeout(120)
@Tag("cluster")
class EarlyElectionTest {
  private static final String VOTE = "RaftServerImpl.requestVote";

  private static final String LEADER = "a";
  private static final String FIRST = "b";
  private static final String SECOND = "c";

  @TempDir Path root;

  private RatisLogCluster cluster;
  private Partition partition;
  private long term;
  private LogPosition written;

  @BeforeEach
  void start() throws IOException {
    partition = new Partition();
    cluster = new RatisLogCluster(root, "abc");
    cluster.timeoutMinMs = 900;
    cluster.timeoutMaxMs = 1_000_000_000;
    cluster.overrides = properties -> Rpc.setRequestTimeout(properties, TimeDuration.ONE_MINUTE);
    cluster.start(FIRST, /* create= */ true);
    cluster.start(SECOND, /* create= */ true);
    Consumer<RaftProperties> patient = cluster.overrides;
    cluster.overrides =
        properties -> Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.ONE_SECOND);
    cluster.start(LEADER, /* create= */ true);
    cluster.overrides = patient;
    assertEquals(LEADER, cluster.awaitLeader());
    term = cluster.log(LEADER).status().term();
    written = cluster.propose(LEADER, "everywhere");
    cluster.awaitCommittedEverywhere(written);
  }

  @AfterEach
  void stop() {
    partition.close();
    cluster.close();
  }

  private void failLeader(boolean dies) {
    if (dies) {
      cluster.stop(LEADER);
    } else {
      partition.isolate(LEADER);
    }
  }

  private void assertElectedAtFirstAttempt(String expected) {
    assertEquals(expected, cluster.awaitLeaderBut(LEADER));
    assertEquals(term + 1, cluster.log(expected).status().term());
    cluster.awaitCommitted(expected, cluster.propose(expected, "after"));
  }

  @Test
  void theFirstFollowerReplacesASilentLeader() {
    failLeader(/* dies= */ false);

    assertElectedAtFirstAttempt(FIRST);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFollowerWithALongerLogOvertakesTheFirst(boolean dies) {
    partition.cut(LEADER, FIRST);
    cluster.awaitCommitted(SECOND, cluster.propose(LEADER, "not on the first follower"));
    failLeader(dies);

    assertElectedAtFirstAttempt(SECOND);
  }

  @Test
  void aFollowerThatAloneHearsNothingDeposesNobody() {
    AtomicInteger preVotes = new AtomicInteger();
    CodeInjectionForTesting.put(VOTE, (_, _, _) -> preVotes.incrementAndGet() > 0);
    partition.cut(LEADER, FIRST);

    RatisLogCluster.await("a pre-vote", () -> preVotes.get() > 0);
    cluster.write(LEADER, 200);

    for (String name : List.of(LEADER, FIRST, SECOND)) {
      assertEquals(term, cluster.log(name).status().term());
    }
  }

  @Test
  void aLaterElectionEndsTheWaitForASilentVoter() throws Exception {
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Void> wakes = new CompletableFuture<>();
    CodeInjectionForTesting.put(
        VOTE,
        (local, _, _) -> {
          if (local.toString().equals(LEADER)) {
            asked.complete(null);
            wakes.join();
          }
          return true;
        });
    Succession view = Succession.of(cluster.log(SECOND).division(), term);
    var request = view.preVoteRequest(view.division().getRaftConf().getPeer(view.leader()));
    FutureTask<?> waiting = new FutureTask<>(() -> cluster.rpc(SECOND).requestVote(request));
    Thread.startVirtualThread(waiting);
    try {
      asked.get();
      cluster.stand(FIRST, LEADER, written);

      Exception ended =
          assertThrows(ExecutionException.class, () -> waiting.get(30, TimeUnit.SECONDS));
      assertEquals("a later election has begun", ended.getCause().getMessage());
    } finally {
      wakes.complete(null);
    }
  }

  @Test
  void theLastAppendIsNeverBeforeTheSubmissionOfARecord() throws IOException {
    RatisLogCluster.await(
        "heartbeats that do not count as appends",
        () -> cluster.log(FIRST).nanosSinceLastAppend() > TimeUnit.MILLISECONDS.toNanos(400));
    long submittedNanos = System.nanoTime();
    cluster.awaitCommittedEverywhere(cluster.propose(LEADER, "renews a lease"));
    cluster.stop(SECOND);
    cluster.start(SECOND, /* create= */ false);

    for (String name : List.of(LEADER, FIRST, SECOND)) {
      assertTrue(cluster.log(name).nanosSinceLastAppend() <= System.nanoTime() - submittedNanos);
    }
  }
}
