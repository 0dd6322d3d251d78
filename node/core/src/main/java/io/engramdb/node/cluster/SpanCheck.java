package io.engramdb.node.cluster;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.command.RequestState;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.command.TransactionState.Queued;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SlotCheck}, extended for clients of the endpoint, whose requests may span slots. Such
 * a request runs in place if this shard has all its keys. Otherwise the check sets {@link
 * RequestState#spansShards}, and the request runs as a transaction across shards.
 */
@NullMarked
public final class SpanCheck implements AdmissionCheck {
  /** What the check needs to know of the shard. */
  public record Parts(
      SlotCheck slots,
      IntPredicate serves,
      BooleanSupplier isAvailable,
      BooleanSupplier exportsSlots) {}

  private final Parts parts;
  private final SlotCheck slots;

  public SpanCheck(Parts parts) {
    this.parts = parts;
    slots = parts.slots();
  }

  @Override
  public @Nullable CommandError refuse(CommandSpec spec, Args args, ClientState client) {
    CommandError refusal = slots.refuse(spec, args, client);
    client.request.spansShards = false;
    if (!client.viaEndpoint) {
      return refusal;
    }
    client.request.scriptMayLeave =
        (spec.isExec() ? client.transaction.runsScripts() : spec.runsScript()) && isActive();
    if (client.transaction.open) {
      return refuseInTransaction(spec, args, client, refusal);
    }
    boolean spans = refusal == null ? spec.mayLeaveSlot() : isCrossSlot(refusal);
    if (!spans || !spec.usesData() || !mayCross(spec, args, client.database) || !isActive()) {
      return refusal;
    }
    client.request.spansShards = needsCoordinator(spec, args, client.database);
    return null;
  }

  /** Whether the client's next request will run as a transaction across shards. */
  public boolean spansShards(CommandSpec spec, Args args, ClientState client) {
    return client.viaEndpoint && refuse(spec, args, client) == null && client.request.spansShards;
  }

  /** Whether the shards that store a request's data check their memory, instead of this one. */
  public boolean leavesMemoryCheckToOthers(CommandSpec spec, Args args, ClientState client) {
    TransactionState transaction = client.transaction;
    return client.request.spansShards
        || (transaction.open
            && transaction.spansSlots
            && !spec.isExec()
            && isActive()
            && (transaction.selects() || needsCoordinator(spec, args, client.database)));
  }

  private boolean isActive() {
    return parts.isAvailable().getAsBoolean() && !slots.isUnsharded();
  }

  private static boolean isCrossSlot(CommandError refusal) {
    return refusal.code().equals(CommandError.CROSS_SLOT.code());
  }

  private @Nullable CommandError refuseInTransaction(
      CommandSpec spec, Args args, ClientState client, @Nullable CommandError refusal) {
    TransactionState transaction = client.transaction;
    if (!spec.isExec() && !TransactionState.queues(spec)) {
      // WATCH fails here whatever its keys. The endpoint would repeat it after a redirection.
      return null;
    }
    // Without that flag, all keys are in one slot, and the endpoint follows a redirection.
    if (!transaction.spansSlots
        && (refusal != null || !spec.isExec() || !mayLeaveSlot(transaction))) {
      return refusal;
    }
    if (!isActive()) {
      transaction.broken |= !hasAllWatches(transaction);
      if (spec.isExec() && !slots.isUnsharded() && listsAllShards(client)) {
        return EndpointScope.SPANS_SHARDS;
      }
      return refusal != null && refusal.isRedirect() ? CommandError.CROSS_SLOT : refusal;
    }
    if (!spec.isExec()) {
      return mayCross(spec, args, client.database) ? null : CommandError.CROSS_SLOT;
    }
    // A marker takes precedence over a broken watch, and may be on another shard.
    boolean isAnswered = transaction.failed || (transaction.broken && !transaction.isOnce());
    return isAnswered ? null : judgeQueue(client);
  }

  private static boolean listsAllShards(ClientState client) {
    int database = client.database;
    for (Queued queued : client.transaction.queue()) {
      database = ClusterDatabases.selectedAfter(queued.spec(), queued.args(), database);
      if (database == 0 && queued.spec().listsDatabase()) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasAllWatches(TransactionState transaction) {
    return transaction.watched().containsAll(transaction.watchedElsewhere);
  }

  private static boolean mayLeaveSlot(TransactionState transaction) {
    return transaction.queue().stream().anyMatch(queued -> queued.spec().mayLeaveSlot());
  }

  private @Nullable CommandError judgeQueue(ClientState client) {
    TransactionState transaction = client.transaction;
    boolean spans = !hasAllWatches(transaction);
    int database = client.database;
    for (Queued queued : transaction.queue()) {
      CommandSpec spec = queued.spec();
      database = ClusterDatabases.selectedAfter(spec, queued.args(), database);
      if (!mayCross(spec, queued.args(), database)) {
        return CommandError.CROSS_SLOT;
      }
      spans |=
          needsCoordinator(spec, queued.args(), database)
              || (database == 0 && namesForeignChannel(spec, queued.args()));
    }
    client.request.spansShards = spans;
    return null;
  }

  /** The coordinator passes the message on, for the subscribers on that shard's cluster ports. */
  private boolean namesForeignChannel(CommandSpec spec, Args args) {
    return spec.has(CommandFlag.PUBLISHES)
        && !spec.keys().isEmpty()
        && !parts.serves().test(SlotHash.slotOf(args, 1));
  }

  private static boolean mayCross(CommandSpec spec, Args args, int database) {
    return spec.crossing().way() != Crossing.Way.NONE
        || !RequestKeys.spanSlots(RequestKeys.of(spec, args, database));
  }

  private boolean needsCoordinator(CommandSpec spec, Args args, int database) {
    if (database != 0 && spec.usesDatabase() && !parts.serves().test(DatabaseSlots.of(database))) {
      return true;
    }
    List<Use> keys = RequestKeys.of(spec, args, database);
    if ((database == 0 && spec.listsDatabase())
        || RequestKeys.reachesAnySlot(spec, args, database)
        || !keys.stream().allMatch(use -> parts.serves().test(use.slot()))) {
      return true;
    }
    // A slot move cannot follow an effect that has keys in several slots.
    return RequestKeys.spanSlots(keys)
        && (spec.runsScript() || (spec.isWrite() && parts.exportsSlots().getAsBoolean()));
  }

  @Override
  public @Nullable CommandError refuseQueued(CommandSpec spec, Args args, ClientState client) {
    if (client.request.spansShards && (spec.usesDatabase() || spec.has(CommandFlag.PUBLISHES))) {
      return null;
    }
    CommandError refusal = slots.refuseQueued(spec, args, client);
    boolean isLocal =
        refusal != null
            && client.viaEndpoint
            && isCrossSlot(refusal)
            && !needsCoordinator(spec, args, client.database);
    return isLocal ? null : refusal;
  }

  @Override
  public @Nullable CommandError refuseInScript(CommandSpec spec, Args args, ClientState client) {
    if (client.request.spansShards
        && (spec.usesDatabase() || spec.isSelect() || spec.has(CommandFlag.PUBLISHES))) {
      return mayCross(spec, args, client.database) ? null : CommandError.CROSS_SLOT;
    }
    CommandError refusal = slots.refuseInScript(spec, args, client);
    boolean spans = refusal == null ? spec.mayLeaveSlot() : isCrossSlot(refusal);
    if (!client.request.scriptMayLeave
        || !spans
        || !spec.usesDatabase()
        || !mayCross(spec, args, client.database)) {
      return refusal;
    }
    return needsCoordinator(spec, args, client.database) ? CommandError.CROSS_SLOT : null;
  }
}
