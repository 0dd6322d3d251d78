package io.engramdb.node.cluster;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.TransactionState.Queued;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * In cluster mode: are all keys of the command in one slot, and does this node serve it?
 *
 * <p>Refuses with CROSSSLOT, MOVED or CLUSTERDOWN. A replica serves reads of clients that sent
 * READONLY, and shard channels. A command without keys is always accepted. For EXEC the keys of the
 * whole transaction count. Allocates nothing unless it refuses. One per shard, shard thread only.
 *
 * <p>A database other than 0 has one slot, which also decides about its commands without keys.
 */
public final class SlotCheck implements AdmissionCheck {

  private static final int NO_SLOT = -1;
  private static final int SEVERAL_SLOTS = -2;

  private static final CommandError DOWN = CommandError.CLUSTER_DOWN;
  private static final CommandError UNBOUND =
      new CommandError("CLUSTERDOWN", "Hash slot not served");

  private static final CommandError NO_CLUSTER =
      CommandError.err("This instance has cluster support disabled");

  private final Supplier<ClusterView> views;
  private final IntPredicate served;

  // The request at hand, for the visitor below, which is made once and not for each request.
  private Args args = new Args();
  private int slot;

  /** The request is about shard channels, which every node of the shard serves. */
  private boolean sharded;

  private final KeySpec.PlaceVisitor visitor = this::visitKey;

  /**
   * @param views the newest picture of the cluster
   * @param served whether this node is the serving primary of a slot; if so, no view is needed
   */
  public SlotCheck(Supplier<ClusterView> views, IntPredicate served) {
    this.views = views;
    this.served = served;
  }

  @Override
  public @Nullable CommandError refuse(CommandSpec spec, Args request, ClientState client) {
    if (client.database != 0 && !client.transaction.open && spec.usesDatabase()) {
      // Any node answers a label query, by asking the shards.
      return spec.routing().policy() == Routing.Policy.ANYWHERE
          ? null
          : judgeDatabase(client.database, spec.isWrite(), client);
    }
    boolean exec = isExec(spec, client);
    if (spec.keys().isEmpty() && !exec) {
      return client.viaEndpoint && spec.group() == CommandGroup.CLUSTER ? NO_CLUSTER : null;
    }
    if (client.viaEndpoint && spec.group() == CommandGroup.PUBSUB && !spec.mayReplicate(request)) {
      // An endpoint subscribes to shard channels on every shard.
      return null;
    }
    if (client.transaction.open && leavesDatabaseZero(client)) {
      // Only EXEC knows all the databases.
      return exec ? judgeAcrossDatabases(client) : null;
    }
    slot = NO_SLOT;
    sharded = spec.has(CommandFlag.PUBSUB);
    boolean write = spec.isWrite();
    if (exec) {
      write = visitQueue(client.transaction.queue());
    } else {
      visitRequest(spec, request);
    }
    return slot == NO_SLOT ? null : judge(write, client);
  }

  /** A transaction in a further database also publishes to shard channels on that shard. */
  @Override
  public @Nullable CommandError refuseQueued(CommandSpec spec, Args request, ClientState client) {
    return client.database != 0 && spec.has(CommandFlag.PUBSUB)
        ? null
        : refuse(spec, request, client);
  }

  @Override
  public @Nullable CommandError refuseInScript(CommandSpec spec, Args request, ClientState client) {
    if (!spec.isSelect() || !client.mayUseClusterDatabases()) {
      return refuseQueued(spec, request, client);
    }
    int database = ClusterDatabases.selectedAfter(spec, request, client.database);
    return database == 0 || judgeDatabase(database, false, client) == null
        ? null
        : ClusterDatabases.OTHER_SHARD;
  }

  boolean isUnsharded() {
    return views.get().isUnsharded();
  }

  private static boolean leavesDatabaseZero(ClientState client) {
    return client.database != 0
        || (client.transaction.selects() && client.mayUseClusterDatabases());
  }

  /** The first slot of the transaction may redirect it. The others must be on the same shard. */
  private @Nullable CommandError judgeAcrossDatabases(ClientState client) {
    boolean write = client.transaction.changesData();
    int database = client.database;
    boolean first = true;
    sharded = false;
    for (Queued queued : client.transaction.queue()) {
      database = ClusterDatabases.selectedAfter(queued.spec(), queued.args(), database);
      if (database == 0) {
        slot = NO_SLOT;
        visitRequest(queued.spec(), queued.args());
      } else {
        slot = DatabaseSlots.of(database);
      }
      CommandError refusal = slot == NO_SLOT ? null : judge(write, client);
      if (refusal != null) {
        return first || !refusal.code().equals("MOVED") ? refusal : ClusterDatabases.OTHER_SHARD;
      }
      first &= slot == NO_SLOT;
    }
    return null;
  }

  private @Nullable CommandError judgeDatabase(int database, boolean write, ClientState client) {
    slot = DatabaseSlots.of(database);
    sharded = false;
    return judge(write, client);
  }

  private static boolean isExec(CommandSpec spec, ClientState client) {
    return client.transaction.open && spec.isExec();
  }

  /** Whether a command of the queue writes. */
  private boolean visitQueue(List<Queued> queue) {
    boolean write = false;
    for (int i = 0; i < queue.size(); i++) {
      Queued queued = queue.get(i);
      write |= queued.spec().isWrite();
      sharded |= queued.spec().has(CommandFlag.PUBSUB);
      visitRequest(queued.spec(), queued.args());
    }
    return write;
  }

  private void visitRequest(CommandSpec spec, Args request) {
    args = request;
    List<KeySpec> keys = spec.keys();
    for (int i = 0; i < keys.size(); i++) {
      // A count of keys that can't be right is the handler's to refuse: it knows the error text.
      keys.get(i).visit(request, visitor);
    }
  }

  private void visitKey(int place) {
    int found = SlotHash.slotOf(args, place);
    if (slot == NO_SLOT) {
      slot = found;
    } else if (slot != found) {
      slot = SEVERAL_SLOTS;
    }
  }

  private @Nullable CommandError judge(boolean write, ClientState client) {
    if (slot == SEVERAL_SLOTS) {
      return client.viaEndpoint && views.get().isUnsharded() ? null : CommandError.CROSS_SLOT;
    }
    if (served.test(slot)) {
      return null;
    }
    ClusterView view = views.get();
    ShardDescriptor shard = view.shardOf(slot);
    if (shard == null) {
      return UNBOUND;
    }
    boolean own = shard.nodes().contains(view.self());
    if (own && view.selfServes()) {
      return null;
    }
    boolean mayReplica = client.readsOnReplica() || sharded;
    if (own && mayReplica && !write && !shard.isPrimary(view.self())) {
      return null;
    }
    ClusterNode primary = shard.primary();
    // A node that is named as primary and does not serve yet would only redirect to itself.
    if (primary == null || !shard.live() || primary.id().equals(view.self().id())) {
      return DOWN;
    }
    return view.moved(slot, primary);
  }
}
