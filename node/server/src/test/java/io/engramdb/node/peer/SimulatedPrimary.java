package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.fail;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.catalog.CatalogService;
import io.engramdb.node.catalog.CatalogTopology;
import io.engramdb.node.catalog.CatalogTransport;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.AclCommands;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.peer.ClusterNews.Report;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.EffectLog;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.sim.ManualScheduler;
import io.engramdb.txlog.api.ClusterMessages;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A primary with the real shard, topology and catalog code, and a log that commits at once. */
@NullMarked
final class SimulatedPrimary implements CatalogTopology {
  static final int NODES = 3;
  private static final Configuration CONFIGURATION = new Configuration(ConfigTable.standard());

  final ManualScheduler scheduler = new ManualScheduler(1);
  final UserRegistry users = UserRegistry.open();
  final ClusterNews news;
  final CatalogService catalog;
  private final Shard shard;
  private final List<String> logs;
  private ShardDescriptor descriptor;

  /** Its configuration names only the nodes of shard 0. */
  SimulatedPrimary(int number, SlotSet slots, ClusterMessages network) {
    logs = logsOf(number);
    List<ClusterNode> nodes =
        IntStream.range(0, NODES)
            .mapToObj(
                i ->
                    new ClusterNode(
                        String.format(Locale.ROOT, "%040d", number * NODES + i),
                        host(number, i),
                        "",
                        6379,
                        16379,
                        "zone-" + i,
                        true))
            .toList();
    descriptor =
        new ShardDescriptor(
            String.format(Locale.ROOT, "%040d", number),
            slots,
            nodes,
            nodes.getFirst(),
            true,
            1,
            1);
    news = new ClusterNews(network, logsOf(0), scheduler::nanoTime);

    CommandTable.Builder builder = new CommandTable.Builder();
    new AclCommands(users, () -> fail("no client is connected")).register(builder);
    CommandTable table = builder.build();
    users.speakOf(table);
    EffectLog log = (epoch, sequence, _, _, _, _) -> commitSoon(epoch, sequence);
    shard =
        new Shard(
            new Shard.Parts(
                new Keyspaces(1, null),
                log,
                scheduler,
                new SplittableRandom(number),
                new NodeMetrics(),
                1000,
                MemoryBudget.ofHeap()));
    shard.keyspaces().users().listen(users::logged);
    catalog =
        new CatalogService(
            shard,
            scheduler,
            users,
            CONFIGURATION,
            this,
            new CatalogTransport(network, network, "", true, () -> FeatureVersion.LATEST));
    shard.start(CommandSet.of(table));
    shard.enter(ShardState.CATCHING_UP);
    shard.enter(ShardState.WAITING_OUT);
    shard.lead(1, null);
  }

  private static String host(int shard, int node) {
    return String.format(Locale.ROOT, "10.%d.%d.%d", node, shard / 256, shard % 256);
  }

  private static List<String> logsOf(int shard) {
    return IntStream.range(0, NODES).mapToObj(i -> host(shard, i) + ":16379").toList();
  }

  private EffectLog.Position commitSoon(long epoch, long sequence) {
    scheduler.execute(() -> shard.committed(epoch, sequence));
    return new EffectLog.Position(epoch, sequence);
  }

  /** Reports another node as the primary from now on. */
  void failOver() {
    descriptor =
        new ShardDescriptor(
            shardId(),
            slots(),
            descriptor.nodes(),
            descriptor.nodes().getLast(),
            true,
            descriptor.epoch() + 1,
            1);
  }

  Keyspaces keyspaces() {
    return shard.keyspaces();
  }

  void tick() {
    scheduler.advance(100);
    news.look(new Report(descriptor, logs, null), true);
    catalog.tick();
    scheduler.runTimers();
  }

  @Override
  public String shardId() {
    return descriptor.id();
  }

  @Override
  public String memberName() {
    return "node-a";
  }

  @Override
  public String address() {
    return logs.getFirst();
  }

  @Override
  public boolean isDataNode() {
    return true;
  }

  @Override
  public List<String> otherDataMembers() {
    return List.of();
  }

  @Override
  public List<String> otherReplayers() {
    return List.of();
  }

  @Override
  public SlotSet slots() {
    return descriptor.slots();
  }

  @Override
  public List<ShardDescriptor> otherShards() {
    return news.others();
  }

  @Override
  public Set<String> otherAddresses() {
    return news.addresses();
  }

  @Override
  public List<String> dataAddresses() {
    return logs;
  }

  @Override
  public boolean isInUse(String other) {
    return news.isInUse(other);
  }

  @Override
  public void registered(Set<String> addresses, Set<String> removedShards) {
    news.registered(addresses, removedShards);
  }
}
