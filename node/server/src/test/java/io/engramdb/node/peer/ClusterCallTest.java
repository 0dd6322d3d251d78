package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Int32Value;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.peer.v1.CallError;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.txlog.api.ClusterMessages;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls between two shards over their log ports. */
@NullMarked
@Tag("long")
class ClusterCallTest {
  private static final CallType<Int32Value, BytesValue> FETCH =
      new CallType<>("fetch", Int32Value.parser(), BytesValue.parser());

  private record Scheduler(ScheduledExecutorService thread) implements ShardScheduler {
    @Override
    public long nanoTime() {
      return System.nanoTime();
    }

    @Override
    public long wallMs() {
      return System.currentTimeMillis();
    }

    @Override
    public void execute(Runnable task) {
      thread.execute(task);
    }

    @Override
    public void schedule(Runnable task, long delayMs) {
      var _ = thread.schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }
  }

  private static String address(RatisLogCluster shard) {
    Member member = shard.members.getFirst();
    return member.host() + ":" + member.port();
  }

  private static MessageRouter router(
      RatisLogCluster shard, RatisLogCluster other, Scheduler scheduler) {
    ClusterMessages lane = shard.logs.values().iterator().next().cluster();
    lane.reach(Set.of(address(other)));
    return MessageRouter.attach(
        lane,
        new LaneFormat.Cluster(
            () -> FeatureVersion.EXTENSIONS, () -> address(shard), "secret", false),
        scheduler);
  }

  /** Together the replies exceed what the lane reads before it applies backpressure. */
  @Test
  void manySmallAndLargeRepliesArriveWhole(@TempDir Path root) throws IOException {
    byte[] bytes = new byte[20 << 20];
    new Random(1).nextBytes(bytes);
    ByteString data = ByteString.copyFrom(bytes);
    try (ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        RatisLogCluster one = new RatisLogCluster(root.resolve("one"), "a");
        RatisLogCluster other = new RatisLogCluster(root.resolve("other"), "a")) {
      other.clusterId = one.clusterId;
      MessageRouter caller = router(one.startAll(), other.startAll(), new Scheduler(thread));
      router(other, one, new Scheduler(thread))
          .serve(
              FETCH,
              request ->
                  CompletableFuture.completedFuture(
                      BytesValue.of(data.substring(0, request.body().getValue()))));
      List<Integer> sizes =
          IntStream.range(0, 2000).mapToObj(i -> i % 1000 == 7 ? data.size() : i).toList();
      var calls =
          sizes.stream()
              .map(size -> caller.call(address(other), FETCH, Int32Value.of(size), 60_000))
              .toList();
      for (int i = 0; i < sizes.size(); i++) {
        assertEquals(data.substring(0, sizes.get(i)), calls.get(i).join().getValue());
      }
      var unknown = caller.call("127.0.0.1:0", FETCH, Int32Value.of(1), 60_000);
      assertEquals(CallError.Code.UNAVAILABLE, ((PeerCallException) unknown.exceptionNow()).code());
    }
  }
}
