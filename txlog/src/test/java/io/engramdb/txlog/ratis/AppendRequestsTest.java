package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.txlog.api.LogPosition;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a leader's requests say about commits. */
@NullMarked
@Tag("cluster")
@Tag("long")
class AppendRequestsTest {
  @Test
  void aRequestCommitsOnlyWhatAQuorumHasAndItProves(@TempDir Path root) throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "ab")) {
      cluster.electRarely();
      String name = cluster.startAll().awaitLeader();
      RatisTxLog leader = cluster.log(name);
      LogPosition committed = cluster.write(name, 3);
      RaftLog log = leader.division().getRaftLog();
      FollowerSender sender = cluster.rpc(name).round().senders().getFirst();
      AppendRequests requests = requests(cluster, name, sender, committed.term());

      List<LogEntryProto> second = List.of(log.get(1));
      TermIndex first = log.getTermIndex(0);
      assertEquals(
          sender
              .getLeaderState()
              .newAppendEntriesRequestProto(sender.getFollower(), second, first, 7)
              .toBuilder()
              .clearCommitInfos()
              .build(),
          requests.append(second, first, 7));
      assertEquals(1, requests.append(second, first, 7).getLeaderCommit());
      assertEquals(0, requests.append(List.of(log.get(0)), null, 7).getLeaderCommit());
      assertEquals(0, requests.heartbeat(first, 7).getLeaderCommit());
      AppendRequests ended = requests(cluster, name, sender, committed.term() - 1);
      assertThrows(IllegalStateException.class, () -> ended.append(second, first, 7));

      Semaphore disk = new Semaphore(0);
      cluster.log(cluster.other(name)).bridge().beforeFlush(disk::acquireUninterruptibly);
      try {
        long open = cluster.propose(name, "on one disk").index();
        RatisLogCluster.await("the leader's flush", () -> log.getFlushIndex() == open);
        assertEquals(
            committed.index(),
            requests
                .append(List.of(log.get(open)), log.getTermIndex(open - 1), 8)
                .getLeaderCommit());
        assertEquals(
            committed.index(), requests.heartbeat(log.getTermIndex(open), 9).getLeaderCommit());
      } finally {
        disk.release(100);
      }
    }
  }

  private static AppendRequests requests(
      RatisLogCluster cluster, String leader, FollowerSender sender, long term) {
    return new AppendRequests(
        sender.getServer(),
        sender.getLeaderState(),
        sender.getFollower(),
        cluster.rpc(leader).round().commits(),
        term);
  }
}
