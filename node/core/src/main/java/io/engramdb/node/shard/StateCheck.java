package io.engramdb.node.shard;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ScriptPort.Obstacle;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.engine.ExpiryHolds;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import org.jspecify.annotations.Nullable;

/**
 * Memory, disk, role, state: what depends on the shard and not on the client. Shard thread only.
 */
final class StateCheck {

  /** A smaller {@code maxmemory}, which is cluster-wide, leaves no shard room for data. */
  private static final long NO_ROOM_BYTES = 1024;

  private final Keyspaces keyspaces;
  private final ShardLimits limits;
  private final MemoryBudget budget;
  private NodeServices services = NodeServices.NONE;
  private ShardState state = ShardState.LOADING;

  StateCheck(Keyspaces keyspaces, ShardLimits limits, MemoryBudget budget) {
    this.budget = budget;
    this.keyspaces = keyspaces;
    this.limits = limits;
  }

  void install(NodeServices newServices) {
    services = newServices;
  }

  NodeServices services() {
    return services;
  }

  void enter(ShardState newState) {
    state = newState;
    // Another primary may expire keys.
    keyspaces.expiryHolds().endAll();
  }

  ShardLimits limits() {
    return limits;
  }

  ShardState state() {
    return state;
  }

  /** As {@link #refuse}, for a client's request, whose data may belong on other shards. */
  @Nullable CommandError refuseRequest(CommandSpec spec, Args args, ClientState client) {
    CommandError refusal = refuse(spec, client);
    boolean isFull = refusal == CommandError.OOM || refusal == CommandError.NO_SPACE;
    boolean fillsAllShards = limits.maxMemoryBytes > 0 && limits.maxMemoryBytes < NO_ROOM_BYTES;
    return isFull
            && !fillsAllShards
            && services.spanning() instanceof SpanningPort spanning
            && spanning.leavesMemoryCheckToOthers(spec, args, client)
        ? null
        : refusal;
  }

  /** Why this command may not run now, or null. */
  @Nullable CommandError refuse(CommandSpec spec, ClientState client) {
    boolean grows = spec.isDenyOom() || (spec.isExec() && client.transaction.needsMemory());
    boolean follows = followsSource();
    CommandError full = grows ? refuseGrowth() : null;
    if (full != null && !mayBeDuplicate(spec, client)) {
      return full;
    }
    if (follows) {
      CommandError refusal = refuseAsReplica(spec, client);
      if (refusal != null) {
        return refusal;
      }
    }
    if (!CommandExecutor.usesData(spec, client)) {
      return null;
    }
    if (!state.showsData() || (keyspaces.source().isLoading() && !spec.isLogged())) {
      return CommandError.LOADING;
    }
    CommandError ofFeature = limits.admission.refuse(spec, client);
    if (ofFeature != null) {
      return ofFeature;
    }
    boolean writes =
        spec.isWrite() || spec.isLogged() || (spec.isExec() && client.transaction.writes());
    if (writes && lacksReplicas()) {
      return CommandError.NO_REPLICAS;
    }
    return writes && state != ShardState.LEADING && !writesOnlyCatalog(spec, client)
        ? CommandError.READ_ONLY
        : null;
  }

  /** Why no data may be added now, or null. */
  @Nullable CommandError refuseGrowth() {
    if (!state.leads() || followsSource()) {
      return null;
    }
    if (isMemoryFull()) {
      return CommandError.OOM;
    }
    return limits.logDiskLow ? CommandError.NO_SPACE : null;
  }

  /** A duplicate gets its reply however full the shard is. {@link OnceGuard} refuses the rest. */
  private static boolean mayBeDuplicate(CommandSpec spec, ClientState client) {
    return client.transaction.isOnce() || (spec.isOnce() && client.transaction.open);
  }

  /** A replica accepts changes of users, because the catalog forwards them. */
  private boolean writesOnlyCatalog(CommandSpec spec, ClientState client) {
    if (services.catalog() == null || !services.catalog().handlesChanges()) {
      return false;
    }
    if (!spec.isExec()) {
      return spec.has(CommandFlag.CHANGES_CATALOG);
    }
    return !client.transaction.changesData()
        && client.transaction.queue().stream()
            .allMatch(
                queued ->
                    !queued.spec().isLogged() || queued.spec().has(CommandFlag.CHANGES_CATALOG));
  }

  /** Whether this is a primary that has the data of another server, which says when they change. */
  boolean followsSource() {
    return keyspaces.source().exists() && state.leads();
  }

  private ExpiryMode expiryModeWithoutHolds(CommandSpec spec) {
    // In a pause as well: once a client has not seen a key, no later primary may show it again.
    // Whoever may write beside a source must not take a key for absent that is there.
    boolean writesBeside = !limits.readOnlyReplica && !spec.onlyReads();
    // DEBUG and its like can reach keys that are being copied from another shard.
    boolean meetsOthers =
        (limits.slotsArrive && spec.keys().isEmpty()) || limits.admission.isIncomplete();
    boolean decides =
        state == ShardState.LEADING && !meetsOthers && (!followsSource() || writesBeside);
    return decides ? ExpiryMode.PRIMARY : ExpiryMode.REPLICA_READ;
  }

  /**
   * What a client's command does with a key whose time has passed. Ends the {@link ExpiryHolds}
   * where they cannot work, and when another client writes, whose keys must expire.
   *
   * @param recordsOperations whether a {@link WriteRecorder} decides about expiry
   */
  ExpiryMode expiryMode(CommandSpec spec, ClientState client, boolean recordsOperations) {
    ExpiryHolds holds = keyspaces.expiryHolds();
    ExpiryMode usual = expiryModeWithoutHolds(spec);
    if (!holds.isActive()) {
      return usual;
    }
    boolean isHolder = holds.isHeldBy(client.id);
    boolean writesBeside = !isHolder && spec.isWrite() && !spec.keys().isEmpty();
    if (usual != ExpiryMode.PRIMARY || followsSource() || recordsOperations || writesBeside) {
      holds.endAll();
      return usual;
    }
    return isHolder ? ExpiryMode.REPLAY : usual;
  }

  private @Nullable CommandError refuseAsReplica(CommandSpec spec, ClientState client) {
    boolean exec = spec.isExec() && client.transaction.open;
    if (limits.readOnlyReplica && (spec.isWrite() || (exec && client.transaction.changesData()))) {
      return CommandError.READ_ONLY;
    }
    boolean needsLink = exec ? !client.transaction.takesStaleData() : !spec.has(CommandFlag.STALE);
    return needsLink && isStale() ? CommandError.MASTER_DOWN : null;
  }

  /** Whether the data are a source's that can't be reached, and must not be read then. */
  boolean isStale() {
    return followsSource() && !limits.servesStaleData && !services.linkedToSource().getAsBoolean();
  }

  /** Whether this is a primary with too few replicas to take a write. */
  boolean lacksReplicas() {
    return limits.replicasToWrite > 0
        && state == ShardState.LEADING
        && services.replicasOnline().getAsInt() < limits.replicasToWrite;
  }

  /** What keeps the commands of a script from writing. */
  Obstacle obstacle() {
    if (state != ShardState.LEADING
        || limits.admission.isReadOnly()
        || (followsSource() && limits.readOnlyReplica)) {
      return Obstacle.NOT_PRIMARY;
    }
    if (isMemoryFull()) {
      return Obstacle.MEMORY_FULL;
    }
    return limits.logDiskLow ? Obstacle.LOG_DISK_LOW : Obstacle.NONE;
  }

  private boolean isMemoryFull() {
    long limitBytes = limits.maxMemoryBytes > 0 ? limits.maxMemoryBytes : budget.dataLimitBytes();
    return !limits.makesRoom && keyspaces.exceeds(limitBytes);
  }
}
