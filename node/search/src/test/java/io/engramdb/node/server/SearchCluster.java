package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Three shards of three nodes in this JVM, their faults, and clients that use any node. */
@NullMarked
final class SearchCluster implements AutoCloseable {
  static final int SHARDS = 3;
  private static final int SHARD_SIZE = 3;
  static final int NODES = SHARDS * SHARD_SIZE;

  /** Slots move in blocks, four of which each shard has at first. */
  private static final int BLOCKS = 4 * SHARDS;

  final TestCluster nodes;
  private final IntFunction<List<String>> directivesOfShard;
  private final int[] owners = IntStream.range(0, BLOCKS).map(block -> block / 4).toArray();

  /** Counts each node's stops and starts, so it is odd while the node is down. */
  private final AtomicIntegerArray lives = new AtomicIntegerArray(NODES);

  SearchCluster(Path root) throws IOException {
    this(root, _ -> List.of());
  }

  SearchCluster(Path root, IntFunction<List<String>> directivesOfShard) {
    nodes = new TestCluster(root, NODES);
    this.directivesOfShard = directivesOfShard;
  }

  void start() throws Exception {
    for (int node = 0; node < NODES; node++) {
      start(node);
    }
    for (int node = 0; node < NODES; node++) {
      await(node, "MODULE LIST", "search");
    }
  }

  private void start(int node) throws Exception {
    int shard = node / SHARD_SIZE;
    SlotSet slots =
        IntStream.range(4 * shard, 4 * shard + 4)
            .mapToObj(block -> SlotSet.share(block, BLOCKS))
            .reduce(SlotSet.NONE, SlotSet::plus);
    List<String> directives = new ArrayList<>(directivesOfShard.apply(shard));
    Collections.addAll(
        directives,
        "cluster-enabled yes",
        "cluster-slots " + slots,
        "search-timeout 19000",
        "endpoint-timeout-ms 19000");
    nodes.start(node, membersOf(shard), directives.toArray(String[]::new));
  }

  static List<Integer> membersOf(int shard) {
    return IntStream.range(shard * SHARD_SIZE, (shard + 1) * SHARD_SIZE).boxed().toList();
  }

  private void await(int node, String command, String part) throws Exception {
    RespSocket client = nodes.direct(node);
    Eventually.holds(command + " returns " + part, () -> paced(client, command).contains(part));
  }

  /** Nine nodes may share two CPUs, so polling must leave them time. */
  private static String paced(RespSocket client, String command) throws IOException {
    LockSupport.parkNanos(20_000_000);
    return client.ask(command);
  }

  int primary(int shard) throws Exception {
    AtomicInteger found = new AtomicInteger(-1);
    Eventually.holds(
        "shard " + shard + " has a primary",
        () -> {
          for (int node : membersOf(shard)) {
            if (lives.get(node) % 2 == 0) {
              try (RespSocket client = nodes.direct(node)) {
                if (paced(client, "INFO raft").contains("raft_state:leading")) {
                  found.set(node);
                }
              }
            }
          }
          return found.get() >= 0;
        });
    return found.get();
  }

  void handOver(int shard) throws Exception {
    int successor = shard * SHARD_SIZE + (primary(shard) + 1) % SHARD_SIZE;
    String command = "FAILOVER TO 127.0.0.1 " + nodes.node(successor).port;
    // A successor that has just restarted may not count as online yet.
    await(primary(shard), command, "+OK");
    await(successor, "INFO raft", "raft_state:leading");
  }

  /** Stops the primary without a handover, and restarts it once it has a successor. */
  void kill(int shard) throws Exception {
    int node = primary(shard);
    stop(node);
    restart(node);
  }

  void stop(int node) {
    lives.incrementAndGet(node);
    nodes.stop(node);
  }

  /** Starts a stopped node once its shard has a primary. */
  void restart(int node) throws Exception {
    primary(node / SHARD_SIZE);
    start(node);
    await(node, "INFO raft", "raft_state:following");
    await(node, "MODULE LIST", "search");
    lives.incrementAndGet(node);
  }

  void moveSlots(Random random) throws Exception {
    int block = random.nextInt(BLOCKS);
    int shard = (owners[block] + 1 + random.nextInt(SHARDS - 1)) % SHARDS;
    SlotSet.Range range = SlotSet.share(block, BLOCKS).ranges().getFirst();
    RespSocket target = nodes.direct(primary(shard));
    String command = "CLUSTER MIGRATION IMPORT " + range.first() + " " + range.last();
    // The previous move may still be ending, or be unknown to the target.
    Eventually.holds(
        command + " completes",
        () -> {
          String id = paced(target, command);
          String status = id.startsWith("$40|") ? "|copying|" : id;
          while (status.contains("|copying|")) {
            status = paced(target, "CLUSTER MIGRATION STATUS ID " + id.substring(4, 44));
          }
          return status.contains("|completed|");
        });
    owners[block] = shard;
  }

  /** Sends each request to a random node. One thread only. */
  final class Client {
    private final Random random;
    private final Map<List<Integer>, RespSocket> sockets = new HashMap<>();

    Client(long seed) {
      random = new Random(seed);
    }

    /** A read must succeed, unless the very node that it asks stops or reloads its data. */
    String read(List<Bytes> words) throws IOException {
      while (true) {
        int node = random.nextInt(NODES);
        int life = lives.get(node);
        try {
          String reply = life % 2 == 0 ? ask(node, life, random.nextBoolean(), words) : "-LOADING";
          if (!reply.startsWith("-LOADING") && lives.get(node) == life) {
            assertTrue(!reply.startsWith("-"), () -> "n" + node + ": " + words + ": " + reply);
            return reply;
          }
        } catch (IOException e) {
          if (lives.get(node) == life) {
            throw new IOException("n" + node + ": " + words, e);
          }
        }
      }
    }

    /** Repeats an idempotent write through endpoints until it is acknowledged. */
    void write(List<Bytes> words) throws Exception {
      Eventually.holds(
          words + " is acknowledged",
          () -> {
            int node = random.nextInt(NODES);
            int life = lives.get(node);
            try {
              return life % 2 == 0 && !ask(node, life, true, words).startsWith("-");
            } catch (IOException unknownOutcome) {
              return false;
            }
          });
    }

    private String ask(int node, int life, boolean viaEndpoint, List<Bytes> words)
        throws IOException {
      List<Integer> key = List.of(node, life, viaEndpoint ? 1 : 0);
      RespSocket socket = sockets.remove(key);
      if (socket == null) {
        socket = viaEndpoint ? nodes.endpoint(node) : nodes.direct(node);
      }
      String reply = SearchReplies.ask(socket, words);
      sockets.put(key, socket);
      return reply;
    }
  }

  @Override
  public void close() throws IOException {
    nodes.close();
  }
}
