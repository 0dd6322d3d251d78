package io.engramdb.node.sim;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.cluster.SlotCheck;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DatabaseUse;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.commands.PubSubCommands;
import io.engramdb.node.commands.SlotMoveCommands;
import io.engramdb.node.engine.KeyPredicate;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.feature.Features;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.resharding.InitialSlots;
import io.engramdb.node.resharding.SlotMover;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.ExecutionListener;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects the real {@link SlotMover} of one process to the other shards of its cluster. */
final class SimSlotNode implements SlotMover.Node {
  private static final long TICK_MS = 100;
  private static final CommandKeys KEYS = new CommandKeys(Features.installed());

  private final SimCluster cluster;
  private final int number;
  private final SimNode node;
  private final SimScheduler scheduler;
  private final SlotMover mover;
  private final ClusterNode self;
  private final Map<Integer, ShardDescriptor> others = new TreeMap<>();
  private @Nullable MessageHub hub;
  private final Map<Integer, Move> offered = new TreeMap<>();

  SimSlotNode(SimCluster cluster, int shardNumber, SimNode node, SlotSet initialSlots) {
    this.cluster = cluster;
    this.node = node;
    number = shardNumber;
    scheduler = node.scheduler();
    self = new ClusterNode(shardId() + node.name(), node.name(), "", number + 1, 1, "", true);
    mover = new SlotMover(node.shard(), scheduler, node.workers(), this);
    node.durable()
        .onPromotion(() -> InitialSlots.logIfAbsent(node.shard(), initialSlots, List::of));
    scheduler.schedule(this::tick, TICK_MS);
  }

  static String idOf(int shard) {
    return Integer.toString(shard + 1).repeat(40);
  }

  static int numberOf(String shardId) {
    return shardId.charAt(0) - '1';
  }

  SimNode node() {
    return node;
  }

  SlotCheck slotCheck() {
    return new SlotCheck(this::view, this::serves);
  }

  boolean serves(int slot) {
    return node.shard().state() == ShardState.LEADING && SimCluster.owned(node).contains(slot);
  }

  MessageHub hub() {
    return Objects.requireNonNull(hub);
  }

  /** Lets the process publish messages. */
  void publishThrough(MessageHub newHub) {
    hub = newHub;
  }

  CommandSet commands(AdmissionCheck check) {
    CommandFamily moves =
        SlotMoveCommands.of(
            mover,
            client -> new SimFeed(node, client).start(slotFinder()),
            this::view,
            node.durable()::heardIndex);
    return new CommandSet(
        SimNode.table(
            moves,
            SimSlotNode::addSelect,
            new PubSubCommands(node::sessions, () -> Objects.requireNonNull(hub))),
        List.of(check),
        ExecutionListener.NONE);
  }

  private static void addSelect(CommandTable.Builder table) {
    table
        .group(CommandGroup.CONNECTION, FeatureVersion.INITIAL)
        .other(
            "select",
            "1.0.0",
            2,
            (context, args, reply) -> {
              context.client().database = (int) args.longAt(1);
              reply.ok();
            })
        .add(Traits.KEYLESS, Routing.of(Routing.Policy.SETTING), DatabaseUse.SELECTS);
  }

  /** Replaces CLUSTER MIGRATION IMPORT, whose random ids would not follow from the seed. */
  void begin(Move move) {
    Shard shard = node.shard();
    ShardSlots slots = shard.keyspaces().slots();
    if (shard.state() == ShardState.LEADING
        && slots.arriving() == null
        && slots.leaving() == null
        && slots.visible().common(move.slots()).isEmpty()) {
      shard.beginTurn();
      shard.replicated().decideSlots(ShardSlots.words(slots.visible(), null, move, false));
      mover.begin(move);
      shard.runEnded();
    }
  }

  private void tick() {
    scheduler.schedule(this::tick, TICK_MS);
    mover.look();
    if (node.shard().state().leads() && mover.isSettled()) {
      announce();
    }
  }

  private ShardDescriptor describe() {
    boolean leads = node.shard().state().leads();
    return new ShardDescriptor(
        shardId(), SimCluster.owned(node), List.of(self), leads ? self : null, leads, 0, 0);
  }

  private ClusterView view() {
    return new ClusterView(
        self,
        Stream.concat(Stream.of(describe()), others.values().stream()).toList(),
        false,
        node.shard().state() == ShardState.LEADING,
        ClusterView.Endpoints.IP);
  }

  /**
   * Reports arrive out of order and also from deposed primaries: safety must not depend on them.
   */
  @Override
  public void announce() {
    ShardDescriptor report = describe();
    Move move = node.shard().keyspaces().slots().leaving();
    for (int shard = 0; shard < cluster.shards().size(); shard++) {
      for (SimSlotNode other :
          shard == number ? List.<SimSlotNode>of() : cluster.processes(shard)) {
        other.scheduler.schedule(
            () -> other.receive(number, report, move), cluster.reportDelayMs());
      }
    }
  }

  private void receive(int shard, ShardDescriptor report, Move move) {
    others.put(shard, report);
    offered.remove(shard);
    if (move != null && move.shard().equals(shardId())) {
      offered.put(shard, new Move(move.slots(), report.id(), move.id()));
    }
    mover.look();
  }

  @Override
  public long appliedIndex() {
    return node.durable().appliedIndex();
  }

  @Override
  public RespClient connect(ClusterNode address, int timeoutMs) throws IOException {
    SimNode other = cluster.shard(address.port() - 1).node(address.ip());
    if (other == null || !other.isRunning()) {
      throw new IOException("connection refused");
    }
    return RespClient.over(new SimSocket(node, other, timeoutMs, cluster::requestDelayNanos));
  }

  @Override
  public List<ShardDescriptor> others() {
    return List.copyOf(others.values());
  }

  @Override
  public List<Move> offered() {
    return List.copyOf(offered.values());
  }

  @Override
  public void invalidateCaches(KeyPredicate keys) {}

  @Override
  public void unsubscribe(Predicate<Bytes> channels) {}

  @Override
  public Path spoolDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  @Override
  public String shardId() {
    return idOf(number);
  }

  @Override
  public EffectSlots.Finder slotFinder() {
    return KEYS::slotsOf;
  }
}
