package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.feature.Features;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Data nodes with endpoints in this JVM, and the connections of a test. */
@NullMarked
final class EndpointCluster implements AutoCloseable {
  final MemberArguments arguments;
  Features features = Features.installed();
  private final int size;
  private final long heapBytes;
  private final Map<Integer, DataMember> members = new TreeMap<>();
  private final List<RespSocket> sockets = Collections.synchronizedList(new ArrayList<>());

  EndpointCluster(Path root, int size) throws IOException {
    this(root, size, Runtime.getRuntime().maxMemory());
  }

  /** The memory budget of each member is that of the given heap. */
  EndpointCluster(Path root, int size, long heapBytes) throws IOException {
    this.size = size;
    this.heapBytes = heapBytes;
    // The second half only reserves the endpoint ports.
    arguments = new MemberArguments(root, Collections.nCopies(2 * size, "127.0.0.1"));
  }

  void start(int node, List<Integer> shard, String... directives) throws Exception {
    List<String> lines = new ArrayList<>(List.of(directives));
    lines.add("endpoint-port " + endpointPort(node));
    lines.add("notify-keyspace-events E$");
    IntStream.range(0, size)
        .filter(other -> !shard.contains(other))
        .forEach(other -> lines.add("cluster-peers 127.0.0.1:" + arguments.logPorts[other]));
    DataMember member =
        new DataMember(
            ServerArguments.load(arguments.of(node, shard, lines.toArray(String[]::new)), Map.of()),
            new NodeRuntime(1, heapBytes, features),
            MemberExit.PROCESS);
    members.put(node, member);
    member.start();
  }

  /** Starts one shard of one node for each range of slots, and waits until they know each other. */
  void startShards(String... slots) throws Exception {
    for (int node = 0; node < slots.length; node++) {
      start(node, List.of(node), "cluster-enabled yes", "cluster-slots " + slots[node]);
    }
    for (int node = 0; node < slots.length; node++) {
      await(node, "INFO catalog", "catalog_state:active");
      await(node, "CLUSTER INFO", "cluster_known_nodes:" + slots.length);
    }
  }

  /** Moves the slot of a key to a node's shard. */
  boolean move(String key, int node) throws Exception {
    TwoShards.Node target = new TwoShards.Node(0, direct(node));
    String status = TwoShards.outcome(target, TwoShards.beginMove(target, key));
    assertTrue(status.contains("|completed|"), status);
    return true;
  }

  void stop(int node) {
    members.remove(node).close();
  }

  int endpointPort(int node) {
    return arguments.clientPorts[size + node];
  }

  RespSocket endpoint(int node) throws IOException {
    return connect(endpointPort(node));
  }

  RespSocket direct(int node) throws IOException {
    return connect(arguments.clientPorts[node]);
  }

  private RespSocket connect(int port) throws IOException {
    RespSocket socket = new RespSocket(port);
    sockets.add(socket);
    return socket;
  }

  void await(int node, String command, String part) throws Exception {
    RespSocket client = direct(node);
    Eventually.holds(command + " returns " + part, () -> client.ask(command).contains(part));
  }

  /** Waits for the primary of a cluster with one shard. */
  int primary() throws Exception {
    Map<Integer, RespSocket> nodes = new TreeMap<>();
    for (int node : members.keySet()) {
      nodes.put(node, direct(node));
    }
    List<Integer> leading = new ArrayList<>();
    Eventually.holds(
        "a node leads",
        () -> {
          for (Map.Entry<Integer, RespSocket> node : nodes.entrySet()) {
            if (node.getValue().ask("INFO raft").contains("raft_state:leading")) {
              leading.add(node.getKey());
            }
          }
          return !leading.isEmpty();
        });
    return leading.getFirst();
  }

  /** Blocks a node's shard thread until the result is released. */
  Semaphore stall(int node) {
    Semaphore resume = new Semaphore(0);
    Semaphore stalled = new Semaphore(0);
    members
        .get(node)
        .shard()
        .scheduler()
        .execute(
            () -> {
              stalled.release();
              resume.acquireUninterruptibly();
            });
    stalled.acquireUninterruptibly();
    return resume;
  }

  /** Moves leadership without the node's shard thread, which may be stalled. */
  void depose(int node, String successor) {
    var _ = members.get(node).shard().durable().log().transferLeadership(successor, 10_000);
  }

  /** Sends commands, separated by "; ", as one pipeline and returns their replies. */
  static String pipeline(RespSocket client, String commands) throws IOException {
    client.send(commands.replace("; ", "\r\n") + "\r\n");
    StringBuilder replies = new StringBuilder();
    for (int left = commands.split("; ", -1).length; left > 0; left--) {
      replies.append(client.reply());
    }
    return replies.toString();
  }

  static void check(RespSocket client, String commands, String replies) throws IOException {
    assertEquals(replies, pipeline(client, commands), commands);
  }

  static void checkContains(RespSocket client, String commands, String part) throws IOException {
    String replies = pipeline(client, commands);
    assertTrue(replies.contains(part), commands + ": " + replies);
  }

  static String id(RespSocket client) throws IOException {
    return client.ask("CLIENT ID").replaceAll("\\D", "");
  }

  static String set(String key, String value) {
    return "*3\r\n$3\r\nSET\r\n$"
        + key.length()
        + "\r\n"
        + key
        + "\r\n$"
        + value.length()
        + "\r\n"
        + value
        + "\r\n";
  }

  /**
   * Keeps pipelines in flight while the action runs, and returns how often the key was incremented.
   */
  static int countDuring(RespSocket client, String key, Callable<?> action) throws Exception {
    int depth = 50;
    String batch =
        ("INCR " + key + "\r\nMULTI\r\nINCRBY " + key + " 0\r\nEXEC\r\nGET " + key + "\r\n")
            .repeat(depth);
    FutureTask<?> task = new FutureTask<>(action);
    client.send(batch);
    Thread.ofPlatform().start(task);
    int count = 0;
    for (boolean more = true; more; ) {
      more = !task.isDone();
      client.send(more ? batch : "");
      for (int i = 0; i < depth; i++) {
        String n = Integer.toString(++count);
        assertEquals(
            ":" + n + "|+OK|+QUEUED|*1|:" + n + "|$" + n.length() + "|" + n + "|",
            client.reply() + client.reply() + client.reply() + client.reply() + client.reply());
      }
    }
    task.get();
    return count;
  }

  /** Keeps pipelines of reads in flight while the action runs. Every value names its key. */
  static void readDuring(RespSocket client, List<String> keys, Callable<?> action)
      throws Exception {
    StringBuilder batch = new StringBuilder();
    StringBuilder expected = new StringBuilder();
    for (String key : keys) {
      check(client, "SET " + key + " " + key, "+OK|");
      batch.append("GET ").append(key).append("\r\n");
      expected.append('$').append(key.length()).append('|').append(key).append('|');
    }
    FutureTask<?> task = new FutureTask<>(action);
    client.send(batch.toString());
    Thread.ofPlatform().start(task);
    for (boolean more = true; more; ) {
      more = !task.isDone();
      client.send(more ? batch.toString() : "");
      StringBuilder replies = new StringBuilder();
      for (int i = 0; i < keys.size(); i++) {
        replies.append(client.reply());
      }
      assertEquals(expected.toString(), replies.toString());
    }
    task.get();
  }

  void disconnectClients() throws IOException {
    for (RespSocket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }

  @Override
  public void close() throws IOException {
    disconnectClients();
    members.values().parallelStream().forEach(DataMember::close);
  }
}
