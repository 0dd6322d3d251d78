package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Callers that repeat their transactions on any node, while primaries end without warning and their
 * slot moves. Receipts are off. The tag {b} starts on the shard of three nodes.
 */
@NullMarked
@Tag("long")
class OnceFailoverTest {
  private static final List<Integer> SHARD = List.of(0, 1, 2);
  private static final int OTHER = 3;

  private TestCluster cluster;
  private volatile boolean stopped;

  @Test
  void eachTransactionHasOneEffectAndOneReply(@TempDir Path root) throws Exception {
    try (TestCluster started = new TestCluster(root, OTHER + 1)) {
      cluster = started;
      for (int node = 0; node <= OTHER; node++) {
        start(node);
      }
      cluster.awaitLatestVersion();
      List<Caller> callers =
          List.of(
              new Caller("{b}direct", false),
              new Caller("{b}inPlace", true),
              new Caller("{a}crossing", true));
      List<TestNode> shard = cluster.nodes().subList(0, OTHER);
      try {
        for (int round = 0; round < 4; round++) {
          checkProgress(callers);
          if (round == 2) {
            cluster.move("b", OTHER);
          } else {
            int primary = round == 3 ? OTHER : shard.indexOf(TestCluster.awaitPrimary(shard));
            cluster.stop(primary);
            start(primary);
          }
        }
        checkProgress(callers);
      } finally {
        stopped = true;
      }
      for (Caller caller : callers) {
        int count = caller.end.get();
        check(cluster.endpoint(OTHER), "INCRBY " + caller.key + " 0", ":" + count + "|");
      }
    }
  }

  private void start(int node) throws Exception {
    boolean alone = node == OTHER;
    cluster.start(
        node,
        alone ? List.of(OTHER) : SHARD,
        "endpoint-receipts no",
        "cluster-enabled yes",
        "cluster-slots " + (alone ? "8192-16383" : "0-8191"));
  }

  private static void checkProgress(List<Caller> callers) throws Exception {
    for (Caller caller : callers) {
      int goal = caller.answered.get() + 5;
      Eventually.holds(caller.key, () -> caller.answered.get() >= goal || caller.end.isDone());
      assertEquals(0, caller.end.isDone() ? caller.end.get() : 0);
    }
  }

  private final class Caller {
    final String key;
    final AtomicInteger answered = new AtomicInteger();
    final FutureTask<Integer> end = new FutureTask<>(this::run);
    private final boolean viaEndpoint;
    private int node;

    Caller(String key, boolean viaEndpoint) {
      this.key = key;
      this.viaEndpoint = viaEndpoint;
      Thread.ofPlatform().daemon().start(end);
    }

    /** Sends each transaction until it is answered, and then the previous one again. */
    private int run() throws Exception {
      String previous = "";
      while (!stopped) {
        int number = answered.get() + 1;
        String reply = insist(number);
        assertTrue(reply.startsWith("*3|+OK|:" + number + "|"), reply);
        assertEquals(previous, number > 1 ? insist(number - 1) : "");
        previous = reply;
        answered.set(number);
      }
      return answered.get();
    }

    private String insist(int number) throws Exception {
      String commands = "MULTI; ONCE {b}%1$s:%2$d 600; INCR %1$s; TIME".formatted(key, number);
      String[] reply = {""};
      Eventually.holds(
          commands,
          () -> {
            reply[0] = attempt(commands);
            node += reply[0].startsWith("*") ? 0 : 1;
            return reply[0].startsWith("*");
          });
      return reply[0];
    }

    private String attempt(String commands) {
      TestNode target = cluster.node(node % (OTHER + 1));
      try (RespSocket socket = new RespSocket(viaEndpoint ? target.endpointPort : target.port)) {
        Pipelines.pipeline(socket, commands);
        return socket.ask("EXEC");
      } catch (IOException e) {
        return e.toString();
      }
    }
  }
}
