package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionAccess;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Several clusters in this JVM, whose links to each other can be cut. Their ids count from 1. */
@NullMarked
final class RegionClusters implements AutoCloseable {
  static final String GROUP = "test-group";

  private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(30);

  private final Path root;
  private final List<Cluster> clusters = new ArrayList<>();
  private final long sinceMs = System.currentTimeMillis();

  RegionClusters(Path root) {
    this.root = root;
  }

  /** Starts a cluster in cluster mode with equal shares of the slots, which is in no group yet. */
  Cluster start(int shards, int nodesPerShard, String... directives) throws Exception {
    Cluster cluster = define(shards, nodesPerShard, directives);
    cluster.start();
    return cluster;
  }

  /** As {@link #start}, but the caller may still add directives, and starts it. */
  Cluster define(int shards, int nodesPerShard, String... directives) throws IOException {
    Cluster cluster = new Cluster(clusters.size() + 1, shards, nodesPerShard, directives);
    clusters.add(cluster);
    return cluster;
  }

  /** Makes all clusters, which must be empty, the regions of one group. */
  void link() throws Exception {
    for (Cluster cluster : clusters) {
      cluster.describe(groupOf(cluster));
    }
  }

  /** The description of all clusters as one of them has it. */
  RegionGroup groupOf(Cluster own) {
    List<Region> regions = new ArrayList<>();
    for (Cluster each : clusters) {
      String password =
          each.id == own.id
              ? ""
              : String.format(
                  Locale.ROOT,
                  "secret-%d-%d-",
                  Math.min(each.id, own.id),
                  Math.max(each.id, own.id));
      regions.add(
          new Region(
              each.id,
              "region-" + each.id,
              RegionState.ACTIVE,
              sinceMs,
              each.access(),
              password.repeat(3)));
    }
    return new RegionGroup(GROUP, own.id, clusters.size(), regions);
  }

  /** Waits until every cluster gives this reply. */
  void await(String command, String reply) throws Exception {
    for (Cluster cluster : clusters) {
      cluster.await(command, reply);
    }
  }

  /** Waits until every node has all operations so far, and no journal. */
  void awaitStable() throws Exception {
    long startMs = System.currentTimeMillis();
    for (Cluster cluster : clusters) {
      for (int node : cluster.running) {
        until("the stable time passes", () -> cluster.stableMs(node), timeMs -> timeMs > startMs);
        cluster.awaitInfo(node, "journals", "0");
      }
    }
  }

  /** Polls with pauses, because all nodes share few CPUs. A failure shows the last result. */
  static <T> T until(String what, Callable<T> probe, Predicate<T> isWanted) throws Exception {
    long startNs = System.nanoTime();
    while (true) {
      T result = probe.call();
      if (isWanted.test(result)) {
        return result;
      }
      if (System.nanoTime() - startNs > LIMIT_NS) {
        fail("never: " + what + "; last: " + result);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  @Override
  public void close() throws IOException {
    for (Cluster cluster : clusters) {
      for (CutRelay relay : cluster.relays) {
        relay.close();
      }
      cluster.nodes.close();
    }
  }

  /** One region. The nodes of a shard have consecutive numbers. */
  final class Cluster {
    final int id;
    final TestCluster nodes;
    final List<String> directives;

    /** One for each node. Peers use them, and they lead to the client ports. */
    final List<CutRelay> relays = new ArrayList<>();

    /** With a certificate in PEM, peers use TLS. */
    String authority = "";

    private final int shards;
    private final int nodesPerShard;
    private final Set<Integer> running = new ConcurrentSkipListSet<>();

    private Cluster(int id, int shards, int nodesPerShard, String... more) throws IOException {
      this.id = id;
      this.shards = shards;
      this.nodesPerShard = nodesPerShard;
      directives = new ArrayList<>(List.of(more));
      nodes = new TestCluster(root.resolve("region-" + id), shards * nodesPerShard);
      for (int node = 0; node < shards * nodesPerShard; node++) {
        relays.add(new CutRelay(nodes.node(node).port, Long.MAX_VALUE));
      }
    }

    void start() throws Exception {
      for (int node = 0; node < relays.size(); node++) {
        start(node);
      }
      for (int node = 0; node < relays.size(); node++) {
        awaitReady(node);
      }
    }

    void start(int node) throws Exception {
      int shard = node / nodesPerShard;
      List<String> lines = new ArrayList<>();
      lines.add("cluster-id " + Integer.toString(id).repeat(40));
      lines.add("endpoint-timeout-ms 19000");
      if (!directives.contains("cluster-enabled no")) {
        lines.add("cluster-enabled yes");
        lines.add("cluster-slots " + SlotSet.share(shard, shards));
      }
      lines.addAll(directives);
      nodes.start(node, membersOf(shard), lines.toArray(String[]::new));
      running.add(node);
    }

    void stop(int node) {
      running.remove(node);
      nodes.stop(node);
    }

    void restart(int node) throws Exception {
      stop(node);
      start(node);
      awaitReady(node);
    }

    void awaitReady(int node) throws Exception {
      until("a node is ready", () -> direct(node, "MODULE LIST"), r -> r.contains("ReJSON"));
      until("the catalog", () -> direct(node, "INFO catalog"), r -> r.contains("state:active"));
      until(
          "it has loaded", () -> direct(node, "INFO persistence"), r -> r.contains("\nloading:0"));
    }

    List<Integer> membersOf(int shard) {
      return IntStream.range(shard * nodesPerShard, (shard + 1) * nodesPerShard).boxed().toList();
    }

    int primary(int shard) throws Exception {
      return until("shard " + shard + " has a primary", () -> leader(shard), node -> node >= 0);
    }

    private int leader(int shard) throws IOException {
      for (int node : membersOf(shard)) {
        if (running.contains(node) && direct(node, "INFO raft").contains("raft_state:leading")) {
          return node;
        }
      }
      return -1;
    }

    /** Moves slots of one other shard to a shard, once the previous move has ended. */
    void move(SlotSet.Range slots, int shard) throws Exception {
      String command = "CLUSTER MIGRATION IMPORT " + slots.first() + " " + slots.last();
      int target = primary(shard);
      until(command, () -> outcome(target, command), status -> status.contains("|completed|"));
    }

    private String outcome(int node, String importCommand) throws Exception {
      String reply = direct(node, importCommand);
      if (!reply.startsWith("$40|")) {
        return reply;
      }
      String status = "CLUSTER MIGRATION STATUS ID " + reply.substring(4, 44);
      return until(status, () -> direct(node, status), text -> !text.contains("|copying|"));
    }

    RegionAccess access() {
      List<Endpoint> addresses =
          relays.stream().map(relay -> new Endpoint("127.0.0.1", relay.port())).toList();
      return new RegionAccess(addresses, !authority.isEmpty(), authority);
    }

    /** Stores a description of the group, on all shards. */
    void describe(RegionGroup group) throws Exception {
      String command = "REGIONS SET " + group.encode();
      String reply =
          until(
              "the catalog works",
              () -> direct(anyNode(), command),
              r -> !r.startsWith("-TRYAGAIN"));
      assertEquals("+OK|", reply);
    }

    /** Until {@link #heal}, no peer can pull from this region. */
    void cut() throws IOException {
      for (CutRelay relay : relays) {
        relay.refusing = true;
        relay.cut();
      }
    }

    void heal() {
      relays.forEach(relay -> relay.refusing = false);
    }

    /** Sends commands, separated by "; ", through the endpoint of a running node. */
    String ask(String commands) throws IOException {
      try (RespSocket client = new RespSocket(nodes.endpointPort(anyNode()))) {
        return Pipelines.pipeline(client, commands);
      }
    }

    private int anyNode() throws IOException {
      return running.stream().findFirst().orElseThrow(() -> new IOException("no node runs"));
    }

    String direct(int node, String commands) throws IOException {
      try (RespSocket client = new RespSocket(nodes.node(node).port)) {
        return Pipelines.pipeline(client, commands);
      }
    }

    void await(String command, String reply) throws Exception {
      until("region " + id + ": " + command + " is " + reply, () -> ask(command), reply::equals);
    }

    /** The fields of {@code INFO regions}, without the section's prefix. */
    Map<String, String> info(int node) throws IOException {
      return RespClient.infoFields(
          direct(node, "INFO regions").replace("regions_", "").replace("|", "\n"));
    }

    long stableMs(int node) throws IOException {
      long nowMs = System.currentTimeMillis();
      return nowMs - (long) (1000 * Double.parseDouble("" + info(node).get("stable_age_seconds")));
    }

    Map<String, String> awaitInfo(int node, String field, String value) throws Exception {
      return until(
          "region " + id + ", node " + node + ": " + field + " is " + value,
          () -> info(node),
          fields -> value.equals(fields.get(field)));
    }
  }
}
