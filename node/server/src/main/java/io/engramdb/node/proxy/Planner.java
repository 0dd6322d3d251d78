package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.command.KeyGroups;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.commands.ScanCursor;
import io.engramdb.node.shard.RefusedWatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides, in request order, where the commands of one client go. */
final class Planner {
  private final EndpointService endpoint;
  private final ClientMirror mirror;
  private @Nullable Transaction transaction;

  Planner(EndpointService endpoint, ClientMirror mirror) {
    this.endpoint = endpoint;
    this.mirror = mirror;
  }

  /**
   * Gives the operation its parts or its plan.
   *
   * @throws CommandError if the endpoint refuses the command itself
   */
  void plan(Operation operation) {
    CommandSpec spec = operation.spec;
    if (operation.policy == Policy.HIDDEN) {
      CommandSpec container = spec == null ? null : spec.container();
      throw container != null && container.routing().policy() != Policy.HIDDEN
          ? CommandError.err("unknown subcommand '" + operation.args.briefToZero(1) + "'")
          : CommandError.err("unknown command '" + operation.args.briefToZero(0) + "'");
    }
    operation.repeatable = Policies.isRepeatable(spec);
    // SELECT is a barrier, so the mirror is up to date.
    operation.database = mirror.state.database;
    if (transaction != null && transaction.isOpen() && operation.policy != Policy.RESET) {
      planInTransaction(operation, transaction);
    } else if (spec == null) {
      operation.sendTo(Request.NEAREST);
    } else if (operation.policy.isDirect() || Policies.staysInOneSlot(spec, operation.database)) {
      planKeyed(operation, spec);
    } else {
      planSpecial(operation, spec);
    }
    if (mirror.caching) {
      operation.caching = true;
      mirror.caching = inTransaction() || (spec != null && spec.fullName().startsWith("client|"));
    }
  }

  private void planKeyed(Operation operation, CommandSpec spec) {
    operation.sendTo(Request.BY_KEYS);
    operation.blocking = spec.has(CommandFlag.BLOCKING);
    // An EVALSHA for another shard may follow a new script at once.
    operation.barrier =
        operation.blocking
            || (spec.runsScript()
                && !endpoint.routes().unsharded
                && endpoint.scripts.isNew(spec, operation.args));
    operation.ordered = operation.barrier || spec.keys().isEmpty() || !spec.usesData();
    if (spec.keys().isEmpty()
        && !endpoint.routes().unsharded
        && KillPlan.suits(spec, operation.args)) {
      operation.plan = new KillPlan(operation.args, mirror::clientId);
      operation.barrier = true;
    }
    if (mayLeaveShard(operation)) {
      operation.spans = true;
      operation.ordered = true;
    }
    if (!spec.hasOneSlot() && endpoint.spans.mayCrossShards()) {
      List<RequestKeys.Use> keys = RequestKeys.of(spec, operation.args, operation.database);
      if (RequestKeys.spanSlots(keys)
          || (!keys.isEmpty()
              && RequestKeys.reachesAnySlot(spec, operation.args, operation.database))) {
        operation.sendTo(keys.getFirst().slot());
        operation.spans = true;
        operation.ordered = true;
      }
    }
  }

  /** Also with one shard, because the script may run after a slot has moved. */
  private boolean mayLeaveShard(Operation operation) {
    CommandSpec spec = operation.spec;
    return spec != null
        && spec.runsScript()
        && spec.acceptsWords(operation.args.count())
        && (endpoint.spans.isAvailable() || endpoint.spans.mayCrossShards())
        && (endpoint.routes().unsharded || endpoint.scriptReach.mayUseAnyKey(spec, operation.args));
  }

  private void planSpecial(Operation operation, CommandSpec spec) {
    operation.ordered = true;
    switch (operation.policy) {
      case SETTING, REPLY_MODE, CACHING -> changeConnection(operation, Request.NEAREST, false);
      case LISTEN -> {
        operation.silent &= !spec.has(CommandFlag.PUBSUB);
        changeConnection(operation, Request.NEAREST, true);
      }
      case RESET -> {
        transaction = null;
        changeConnection(operation, Request.NEAREST, false);
      }
      case MULTI -> begin(operation);
      case WATCH -> planWatch(operation, spec);
      case UNWATCH -> end(operation, join(operation));
      case MULTI_KEY -> planMultiKey(operation, spec);
      case SCAN, ALL_SLOTS, ALL_SHARDS, WAIT, INFO, REPLICATE -> planClusterWide(operation, spec);
      default -> {
        operation.sendTo(Request.NEAREST);
        operation.blocking = spec.has(CommandFlag.BLOCKING);
        operation.barrier |= operation.blocking;
      }
    }
  }

  /** Each key is watched by the client's session on its own shard. */
  private void planWatch(Operation operation, CommandSpec spec) {
    int slot = commonSlot(operation);
    Transaction joined = join(operation);
    joined.slot = slot;
    if (joined.spans) {
      operation.plan = bySlot(spec);
      operation.barrier = true;
      operation.costBytes += MultiKeyPlan.heapBytes(spec, operation.args);
    }
  }

  private MultiKeyPlan bySlot(CommandSpec spec) {
    return new MultiKeyPlan(spec, whole -> endpoint.host.permits(mirror.state, spec, whole.args));
  }

  /** In a further database, the transaction's shard is known before its first key. */
  private void begin(Operation multi) {
    Transaction begun = join(multi);
    begun.append(multi);
    if (multi.database != 0 && begun.slot == Request.NO_SLOT) {
      begun.slot = DatabaseSlots.of(multi.database);
    }
  }

  private void changeConnection(Operation operation, int target, boolean startsListening) {
    operation.plan = new ConnectionPlan(mirror, target, startsListening);
    operation.barrier = true;
  }

  private void planMultiKey(Operation operation, CommandSpec spec) {
    operation.ordered = false;
    if (!endpoint.clusterMode()
        || Request.slotOf(spec, operation.args, operation.database) != Request.SEVERAL_SLOTS) {
      operation.sendTo(Request.BY_KEYS);
    } else if (!KeyGroups.of(spec, operation.args).isComplete()) {
      throw CommandError.arity(spec.fullName());
    } else if (!endpoint.spans.keepsMultiKeyWhole()) {
      // A read that fails in one part has no other effect.
      operation.barrier = !operation.repeatable && mirror.login != null && mirror.login.limitsKeys;
      operation.plan = operation.barrier ? new CheckedPlan(spec) : bySlot(spec);
      operation.costBytes += splitBytes(operation);
    } else if (endpoint.spans.mayCrossShards() || !endpoint.routes().unsharded) {
      operation.plan =
          new AtomicPlan(
              endpoint, endpoint.spans.coordinatorSlot(spec, operation.args), bySlot(spec));
      operation.spans = true;
      operation.barrier = true;
      operation.costBytes += splitBytes(operation);
    } else {
      // A plan would split the command if a second shard joined before it has run.
      operation.sendTo(Request.BY_KEYS);
      operation.ordered = true;
    }
  }

  /** The most heap that the parts of an operation take, if it is split by slot. */
  long splitBytes(Operation operation) {
    CommandSpec spec = operation.spec;
    boolean splits =
        operation.policy == Policy.MULTI_KEY
            && mirror.state.database == 0
            && !endpoint.routes().unsharded;
    return splits && spec != null && !inTransaction()
        ? MultiKeyPlan.heapBytes(spec, operation.args)
        : 0;
  }

  private void planClusterWide(Operation operation, CommandSpec spec) {
    operation.barrier = true;
    operation.blocking = operation.policy == Policy.WAIT;
    if (operation.policy == Policy.REPLICATE && !endpoint.routes().unsharded) {
      throw EndpointScope.SPANS_SHARDS;
    }
    if (!endpoint.clusterMode() || operation.policy == Policy.REPLICATE) {
      operation.sendTo(Request.NEAREST);
      return;
    }
    operation.plan =
        switch (operation.policy) {
          case SCAN -> new ScanPlan(ScanCursor.parse(operation.args, 1));
          case INFO -> new InfoPlan();
          default -> new BroadcastPlan(spec, operation.args);
        };
  }

  private void planInTransaction(Operation operation, Transaction open) {
    boolean queues = queues(operation);
    if (queues) {
      operation.database = databaseAfter(operation, open);
      if (listsAllShards(operation, operation.database) && endpoint.spans.isExtended()) {
        open.spans = true;
      } else if (endpoint.routes().serving.size() > 1
          && operation.spec != null
          && !operation.spec.has(CommandFlag.NO_MULTI)
          && Policies.spansShards(
              operation.policy, operation.spec, operation.args, operation.database)) {
        throw EndpointScope.SPANS_SHARDS;
      }
      open.slot = commonSlot(operation);
    }
    join(operation);
    operation.repeatable = operation.policy != Policy.EXEC || open.repeatable;
    if (queues) {
      open.append(operation);
      open.mayLeaveShard |= mayLeaveShard(operation);
    } else if (operation.policy == Policy.EXEC || operation.policy == Policy.DISCARD) {
      operation.spans = open.spans || open.mayLeaveShard;
      end(operation, open);
      if (open.changesConnection) {
        changeConnection(operation, Request.BY_TRANSACTION, open.startsListening);
      }
    }
  }

  private static boolean listsAllShards(Operation operation, int database) {
    return database == 0 && operation.spec != null && operation.spec.listsDatabase();
  }

  private static boolean queues(Operation operation) {
    return operation.spec == null
        || TransactionState.queues(operation.spec)
        || operation.policy == Policy.ANYWHERE;
  }

  private static int databaseAfter(Operation operation, Transaction open) {
    return operation.spec == null
        ? open.database
        : ClusterDatabases.selectedAfter(operation.spec, operation.args, open.database);
  }

  private static int slotOf(Operation operation, int database) {
    return database == 0
        ? Request.slotOf(operation.spec, operation.args, 0)
        : DatabaseSlots.of(database);
  }

  /** Whether the operation needs a control that only transactions across shards have. */
  boolean needsSpanSupport(Operation operation) {
    int database = mirror.state.database;
    if (transaction != null && transaction.isOpen()) {
      if (!queues(operation)) {
        return false;
      }
      database = databaseAfter(operation, transaction);
      if (listsAllShards(operation, database)) {
        return true;
      }
    } else if (operation.policy != Policy.WATCH) {
      return operation.policy == Policy.WAIT && mirror.crossedShards;
    }
    int before = transaction == null ? Request.NO_SLOT : transaction.slot;
    return before != Request.SEVERAL_SLOTS
        && Request.combine(before, slotOf(operation, database)) == Request.SEVERAL_SLOTS;
  }

  /** Returns the slot of the transaction with this operation in it. */
  private int commonSlot(Operation operation) {
    int before = transaction == null ? Request.NO_SLOT : transaction.slot;
    int own = slotOf(operation, operation.database);
    int slot = Request.combine(before, own);
    if (slot != Request.SEVERAL_SLOTS) {
      return slot;
    }
    // Also with one shard, because the endpoint may discover another before EXEC.
    if (endpoint.spans.isAvailable() && before != Request.SEVERAL_SLOTS) {
      ensureTransaction().spans = true;
      return before >= 0
          ? before
          : Request.firstSlotOf(requireNonNull(operation.spec), operation.args);
    }
    if (endpoint.routes().unsharded) {
      return slot;
    }
    boolean crossesDatabases =
        operation.database != 0 || (transaction != null && transaction.usesFurtherDatabase);
    if (!crossesDatabases || before < 0 || own < 0) {
      throw CommandError.CROSS_SLOT;
    }
    if (!endpoint.routes().isOneShard(before, own)) {
      throw ClusterDatabases.OTHER_SHARD;
    }
    return before;
  }

  private Transaction ensureTransaction() {
    if (transaction == null) {
      transaction = new Transaction();
    }
    return transaction;
  }

  private Transaction join(Operation operation) {
    Transaction joined = ensureTransaction();
    joined.usesFurtherDatabase |= operation.database != 0;
    operation.transaction = joined;
    operation.position = joined.journal.size();
    operation.ordered = true;
    operation.sendTo(Request.BY_TRANSACTION);
    return joined;
  }

  private void end(Operation operation, Transaction ended) {
    operation.costBytes += ended.heapBytes;
    transaction = null;
  }

  /** Whether keys are watched or a transaction is open. */
  boolean hasTransaction() {
    return transaction != null;
  }

  boolean inTransaction() {
    return transaction != null && transaction.isOpen();
  }

  /** The endpoint has answered a request with an error. */
  void rejected(@Nullable CommandSpec spec, CommandError error) {
    if (transaction != null && transaction.isOpen()) {
      transaction.failed = true;
    } else if (RefusedWatch.breaksTransaction(spec, error)) {
      ensureTransaction().watchFailed = true;
    }
  }

  void answered(Request request) {
    Operation operation = request.operation;
    mirror.replicates |= operation.policy == Policy.REPLICATE && !request.failed;
    Transaction owner = operation.transaction;
    if (owner == null) {
      return;
    }
    owner.answered(request);
    // A client that waits for the reply to MULTI knows that no transaction has begun.
    if (request.failed
        && operation.journaled
        && owner.journal.size() == 1
        && operation.next == null) {
      owner.journal.clear();
      owner.failed = false;
    }
  }

  long heapBytes() {
    return transaction == null ? 0 : transaction.heapBytes;
  }
}
