package io.engramdb.node.sim;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.cluster.SlotCheck;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.commands.SlotMoveCommands;
import io.engramdb.node.engine.KeyPredicate;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.feature.Features;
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
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Connects the real {@link SlotMover} of one process to the other shard of a {@link MoveRun}. */
final class SimSlotNode implements SlotMover.Node {
  private static final long TICK_MS = 100;
  private static final CommandKeys KEYS = new CommandKeys(Features.installed());

  private final MoveRun run;
  private final int number;
  private final SimNode node;
  private final SimScheduler scheduler;
  private final SlotMover mover;
  private final ClusterNode self;
  private List<ShardDescriptor> others = List.of();
  private List<Move> offered = List.of();

  SimSlotNode(MoveRun run, int shardNumber, SimNode node) {
    this.run = run;
    this.node = node;
    number = shardNumber;
    scheduler = node.scheduler();
    self = new ClusterNode(shardId() + node.name(), node.name(), "", 1, 1, "", true);
    mover = new SlotMover(node.shard(), scheduler, node.workers(), this);
    scheduler.schedule(this::tick, TICK_MS);
  }

  CommandSet commands() {
    CommandFamily moves =
        SlotMoveCommands.of(
            mover,
            client -> new SimFeed(node, client).start(slotFinder()),
            this::view,
            node.durable()::heardIndex);
    return new CommandSet(
        SimNode.table(moves),
        List.of(new SlotCheck(this::view, _ -> false)),
        ExecutionListener.NONE);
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
    InitialSlots.logIfAbsent(node.shard(), number == 0 ? SlotSet.ALL : SlotSet.NONE, List::of);
    mover.look();
    if (node.shard().state().leads() && mover.isSettled()) {
      announce();
    }
  }

  private ShardDescriptor describe() {
    boolean leads = node.shard().state().leads();
    return new ShardDescriptor(
        shardId(), MoveRun.owned(node), List.of(self), leads ? self : null, leads, 0, 0);
  }

  private ClusterView view() {
    return new ClusterView(
        self,
        Stream.concat(Stream.of(describe()), others.stream()).toList(),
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
    Move leaving = node.shard().keyspaces().slots().leaving();
    List<Move> offers =
        leaving == null ? List.of() : List.of(new Move(leaving.slots(), shardId(), leaving.id()));
    for (SimSlotNode other : run.processes(1 - number)) {
      other.scheduler.schedule(
          () -> {
            other.others = List.of(report);
            other.offered = offers;
            other.mover.look();
          },
          run.reportDelayMs());
    }
  }

  @Override
  public long appliedIndex() {
    return node.durable().appliedIndex();
  }

  @Override
  public RespClient connect(ClusterNode address, int timeoutMs) throws IOException {
    SimNode other = run.shard(1 - number).node(address.ip());
    if (other == null || !other.isRunning()) {
      throw new IOException("connection refused");
    }
    return RespClient.over(new SimSocket(node, other, timeoutMs, run::requestDelayNanos));
  }

  @Override
  public List<ShardDescriptor> others() {
    return others;
  }

  @Override
  public List<Move> offered() {
    return offered;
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
    return "shard" + number;
  }

  @Override
  public EffectSlots.Finder slotFinder() {
    return KEYS::slotsOf;
  }
}
