package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.LogPosition;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Interleavings of a real sender with the thread that appends. */
@NullMarked
@Timeout(120)
@Tag("cluster")
class FollowerSenderTest {
  private final ThreadLocal<Runnable> beforeLogRead = ThreadLocal.withInitial(() -> () -> {});

  @Test
  void anEntryAppendedDuringASendAttemptIsSent(@TempDir Path root) throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "ab")) {
      cluster.electRarely();
      String leader = cluster.startAll().awaitLeader();
      cluster.awaitCommittedEverywhere(cluster.write(leader, 1));
      MemberRpc rpc = (MemberRpc) cluster.logs.get(leader).server().getServerRpc();
      FollowerSender sender =
          CompletableFuture.supplyAsync(() -> intercept(rpc), rpc.appends()).get();
      for (int read = 1; read <= 5; read++) {
        AtomicInteger remaining = new AtomicInteger(read);
        CompletableFuture<LogPosition> appended = new CompletableFuture<>();
        rpc.appends()
            .execute(
                () -> {
                  beforeLogRead.set(
                      () -> {
                        if (remaining.decrementAndGet() == 0) {
                          appended.complete(cluster.propose(leader, "late"));
                        }
                      });
                  sender.step();
                  sender.notifyLogAppender();
                });
        cluster.awaitCommitted(leader, appended.get(30, TimeUnit.SECONDS));
      }
    }
  }

  /** Replaces the leader's sender with one that runs the hook whenever it reads the log. */
  private FollowerSender intercept(MemberRpc rpc) {
    FollowerSender original = rpc.round().senders().getFirst();
    RaftServer.Division division =
        (RaftServer.Division)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RaftServer.Division.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("getRaftLog")) {
                    beforeLogRead.get().run();
                  }
                  return method.invoke(original.getServer(), arguments);
                });
    var _ = original.stopAsync();
    FollowerSender sender =
        (FollowerSender) rpc.newSender(division, original.getLeaderState(), original.getFollower());
    sender.start();
    return sender;
  }
}
