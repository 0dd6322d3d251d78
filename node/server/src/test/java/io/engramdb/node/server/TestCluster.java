package io.engramdb.node.server;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.feature.Features;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.Tiers;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Shards in this JVM, with real disks and connections. A test either adds shards and then starts
 * them, or reserves numbered nodes and assigns each to a shard when it starts it.
 */
public final class TestCluster implements AutoCloseable {
  public Features features = Features.installed();

  /** The heap of the nodes that start from now on. */
  long heapBytes;

  /** Whether {@link #endpoint} leads to {@code engram endpoint} instead of the node's own. */
  boolean usesSidecars = Boolean.getBoolean("endpoint.sidecars");

  private final Map<Integer, TestSidecar> sidecars = new HashMap<>();
  private final Path root;
  private final List<TestNode> nodes = new ArrayList<>();
  private final List<RespSocket> sockets = Collections.synchronizedList(new ArrayList<>());

  public TestCluster(Path root) {
    this(root, 0);
  }

  public TestCluster(Path root, int reservedNodes) {
    this(root, reservedNodes, Runtime.getRuntime().maxMemory());
  }

  /** The memory budget of each member is that of the given heap. */
  public TestCluster(Path root, int reservedNodes, long heapBytes) {
    Tiers.requireCluster();
    this.root = root;
    this.heapBytes = heapBytes;
    for (int i = 0; i < reservedNodes; i++) {
      addNode("", null);
    }
  }

  /** Defines a shard in cluster mode without starting it. */
  public List<TestNode> addShard(String slots, int size) {
    String id = shardId(nodes.size());
    return IntStream.range(0, size).mapToObj(_ -> addNode(id, slots)).toList();
  }

  /** Defines a member that asks to join, and whose configuration names only one other node. */
  public TestNode addJoining(TestNode contact, String role) {
    TestNode node = addNode(contact.shardId, contact.slots);
    node.role = role;
    node.joins = true;
    node.known = List.of(contact, node);
    return node;
  }

  private TestNode addNode(String shardId, @Nullable String slots) {
    String name = "n" + nodes.size();
    TestNode node = new TestNode(this, name, root.resolve(name));
    node.shardId = shardId;
    node.slots = slots;
    nodes.add(node);
    return node;
  }

  private static String shardId(int firstNode) {
    return Integer.toString(firstNode + 1).repeat(40);
  }

  NodeRuntime newRuntime() {
    return new NodeRuntime(1, heapBytes, features);
  }

  public List<TestNode> nodes() {
    return nodes;
  }

  public TestNode node(int number) {
    return nodes.get(number);
  }

  /** Starts the stopped nodes and waits until all serve with the catalog. */
  public void start(String... directives) throws Exception {
    for (TestNode node : nodes) {
      if (!node.isRunning()) {
        node.start(directives);
      }
    }
    for (TestNode node : nodes) {
      node.await("INFO catalog", "catalog_state:active");
      node.await("INFO catalog", "feature_version:" + FeatureVersion.LATEST.number() + "\r");
      node.await("INFO catalog", "catalog_pending_shards:\r");
      node.await("INFO persistence", "\nloading:0");
    }
  }

  /** Starts a reserved node, with its endpoint, in the shard that has these members. */
  public void start(int node, List<Integer> shard, String... directives) throws Exception {
    shard.forEach(member -> node(member).shardId = shardId(shard.getFirst()));
    List<String> lines = new ArrayList<>(List.of(directives));
    lines.add("endpoint-port " + endpointPort(node));
    lines.add("notify-keyspace-events E$");
    node(node).start(lines.toArray(String[]::new));
  }

  /** Starts one shard of one node for each range of slots, and waits until they know each other. */
  public void startShards(String... slots) throws Exception {
    for (int node = 0; node < slots.length; node++) {
      start(node, List.of(node), "cluster-enabled yes", "cluster-slots " + slots[node]);
    }
    for (int node = 0; node < slots.length; node++) {
      await(node, "INFO catalog", "catalog_state:active");
      await(node, "CLUSTER INFO", "cluster_known_nodes:" + slots.length);
    }
  }

  /** Waits until every node has the newest feature version. All must be running. */
  public void awaitLatestVersion() throws Exception {
    for (int node = 0; node < nodes.size(); node++) {
      await(node, "INFO catalog", "feature_version:" + FeatureVersion.LATEST.number());
    }
  }

  /** Adds and starts a shard of three nodes without cluster mode. */
  public List<TestNode> startReplicatedShard() throws Exception {
    List<TestNode> shard = IntStream.range(0, 3).mapToObj(_ -> addNode(shardId(0), null)).toList();
    start("cluster-enabled no");
    return shard;
  }

  public void stop(int node) {
    node(node).stop();
  }

  /** Moves the slot of a key to a node's shard. */
  public boolean move(String key, int node) throws Exception {
    RespSocket target = direct(node);
    SlotImports.awaitCompletion(target, SlotImports.beginMove(target, key));
    return true;
  }

  /** Moves the slot of a database other than 0 to a node's shard. */
  public boolean moveDatabase(int database, int node) throws Exception {
    RespSocket target = direct(node);
    SlotImports.awaitCompletion(target, SlotImports.beginMove(target, DatabaseSlots.of(database)));
    return true;
  }

  public void await(int node, String command, String part) throws Exception {
    RespSocket client = direct(node);
    Eventually.holds(command + " returns " + part, () -> client.ask(command).contains(part));
  }

  /** Waits for the primary of a cluster with one shard, and returns its number. */
  public int primary() {
    return nodes.indexOf(awaitPrimary(nodes));
  }

  public static TestNode awaitPrimary(List<TestNode> shard) {
    return awaitState(shard, "leading", 1).getFirst();
  }

  /** Waits until all members but one follow, and returns them. */
  public static List<TestNode> awaitReplicas(List<TestNode> shard) {
    return awaitState(shard, "following", shard.size() - 1);
  }

  private static List<TestNode> awaitState(List<TestNode> shard, String state, int count) {
    List<TestNode> found = new ArrayList<>();
    RatisLogCluster.await(
        count + " " + state + " nodes",
        () -> {
          found.clear();
          shard.stream().filter(node -> node.isInState(state)).limit(count).forEach(found::add);
          return found.size() == count;
        });
    return found;
  }

  public int endpointPort(int node) {
    return node(node).endpointPort;
  }

  public RespSocket endpoint(int node) throws IOException {
    return connect(usesSidecars ? sidecarPort(node) : endpointPort(node));
  }

  /** Starts {@code engram endpoint} in this JVM, once for each node that is its only seed. */
  synchronized int sidecarPort(int seed) throws IOException {
    TestSidecar sidecar = sidecars.get(seed);
    if (sidecar == null) {
      sidecar = new TestSidecar(node(seed).port, heapBytes);
      sidecars.put(seed, sidecar);
    }
    return sidecar.port;
  }

  public RespSocket direct(int node) throws IOException {
    return node(node).connect();
  }

  RespSocket connect(int port) throws IOException {
    RespSocket socket = new RespSocket(port);
    sockets.add(socket);
    return socket;
  }

  public void disconnectClients() throws IOException {
    for (RespSocket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }

  @Override
  public void close() throws IOException {
    disconnectClients();
    sidecars.values().forEach(TestSidecar::close);
    nodes.parallelStream().forEach(TestNode::stop);
    nodes.forEach(TestNode::checkNoUnexpectedFailure);
  }
}
