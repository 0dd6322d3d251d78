package io.engramdb.node.sim;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.Args;
import io.engramdb.node.feature.Features;
import io.engramdb.node.net.Link;
import io.engramdb.node.proxy.EndpointService;
import io.engramdb.node.proxy.ReceiptLog;
import io.engramdb.node.proxy.RelayHost;
import io.engramdb.node.security.NodeTrust;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.Shard;
import io.engramdb.txlog.sim.SimOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The real endpoint in front of three simulated shards, which own the keys a, b and c. It runs on a
 * replica of the last shard, which must not fail.
 */
@NullMarked
final class EndpointCluster implements AutoCloseable {
  private static final long TIMEOUT_MS = 10_000;

  final SimCluster cluster;
  final SimCalls calls;

  /** The value of {@code endpoint-receipts}. */
  boolean receipts = true;

  private final Map<Shard, RelayHost> hosts = new HashMap<>();
  private final List<NodeTrust> trusts = new ArrayList<>();
  private final List<SimLink> links = new ArrayList<>();
  private final SimScheduler scheduler;
  private final EndpointService endpoint;

  EndpointCluster(long seed, FeatureVersion version, SimWorld.Shape shape, SimOptions options) {
    Random random = new Random(seed);
    TransactionCluster run =
        new TransactionCluster(
            random,
            (to, slots) -> {
              SimWorld shard = new SimWorld(random.nextLong(), shape, options, (_, log) -> log);
              to.add(shard, slots);
              shard.snapshots().on(new SimDisks(), Long.MAX_VALUE);
            });
    cluster = run.cluster;
    calls = run.calls;
    cluster.observe(_ -> {});
    for (SimWorld shard : cluster.shards()) {
      shard.prepareKeyspaces(empty -> Features.installed().attach(empty).features().set(version));
    }
    run.start();
    SimNode home = cluster.shard(2).node("n3");
    scheduler = home.scheduler();
    endpoint =
        new EndpointService(
            hostOf(2, home),
            this::dial,
            message -> trusts.forEach(trust -> trust.received(message)),
            _ -> false,
            true,
            () -> TIMEOUT_MS,
            _ -> false);
  }

  private RelayHost hostOf(int shard, SimNode node) {
    return hosts.computeIfAbsent(node.shard(), _ -> newHost(shard, node));
  }

  private RelayHost newHost(int shard, SimNode node) {
    trusts.add(new NodeTrust(address(shard, node.name()).id(), ""));
    return new RelayHost(
        new RelayHost.Parts(
            node.shard(),
            node.scheduler(),
            node.sessions(),
            UserRegistry.open(),
            cluster.processOf(node).hub(),
            _ -> {},
            this::view,
            trusts.getLast(),
            () -> false,
            ReceiptLog.Parts.of(node.durable(), node.scheduler()::execute, () -> receipts, true)));
  }

  private static ClusterNode address(int shard, String name) {
    return new ClusterNode(shard + name, name, "", shard + 1, 1, "", true);
  }

  private ClusterView view() {
    List<ShardDescriptor> shards = new ArrayList<>();
    for (int shard = 0; shard < cluster.shards().size(); shard++) {
      SimNode node = calls.primaryOf(shard);
      ClusterNode primary = address(shard, node == null ? "none" : node.name());
      shards.add(
          new ShardDescriptor(
              SimSlotNode.idOf(shard),
              SimCluster.owned(node),
              List.of(primary),
              node == null ? null : primary,
              node != null,
              node == null ? 0 : node.shard().epoch(),
              0));
    }
    return new ClusterView(address(0, "endpoint"), shards, false, false, ClusterView.Endpoints.IP);
  }

  private Link dial(String name, int port, Link.Listener listener) {
    int shard = port - 1;
    SimNode node = cluster.shard(shard).node(name);
    SimLink link = new SimLink(shard, scheduler, node.scheduler(), hostOf(shard, node), listener);
    links.add(link);
    if (!node.isRunning()) {
      link.cut();
    }
    return link;
  }

  /** The links that have been opened to a shard so far. */
  List<SimLink> links(int shard) {
    return links.stream().filter(link -> link.shard == shard).toList();
  }

  void cut(int shard) {
    links(shard).forEach(SimLink::cut);
  }

  void loseOutput(int shard) {
    links(shard).forEach(link -> link.losesOutput = true);
  }

  void killPrimary(int shard) {
    cluster.shard(shard).leading().crash();
    cut(shard);
  }

  void move(String key, int to) {
    int slot = SimCluster.slotOf(key);
    cluster.move(SlotSet.of(slot, slot), cluster.ownerOf(key), to);
  }

  Client connect() {
    Client client = new Client();
    client.replaceHandler(endpoint.open(client, "client:1", "endpoint:1"));
    return client;
  }

  @Override
  public void close() {
    cluster.close();
  }

  /** A client of the endpoint. */
  final class Client extends SimPipe {
    /** An error appears as its code, and the end of the connection as "closed". */
    final List<String> replies = new ArrayList<>();

    /** Sends commands, separated by "; ", as one pipeline. */
    void send(String commands) {
      List<Args> requests =
          Stream.of(commands.split("; ", -1)).map(each -> Args.of(each.split(" ", -1))).toList();
      scheduler.execute(() -> submit(requests));
    }

    @Override
    public void flush() {
      byte[] bytes = output.toByteArray();
      int[] taken = new int[1];
      for (Object reply : SimReply.parse(bytes, bytes.length, taken)) {
        replies.add(reply.toString().replaceFirst("^(-\\w+) .*", "$1"));
      }
      output.reset();
      output.write(bytes, taken[0], bytes.length - taken[0]);
    }

    @Override
    public void close() {
      replies.add("closed");
      scheduler.execute(this::end);
    }
  }
}
