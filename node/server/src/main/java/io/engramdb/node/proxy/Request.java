package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.Routing.Policy;
import org.jspecify.annotations.Nullable;

/** The part of an {@link Operation} that one shard executes. */
final class Request {
  /** Targets, besides the slots from 0 on. */
  static final int BY_KEYS = -1;

  static final int NEAREST = -2;
  static final int BY_TRANSACTION = -3;
  static final int BY_SHARD = -4;
  static final int NOWHERE = -5;

  /** Results of {@link #slotOf}. */
  static final int NO_SLOT = -1;

  static final int SEVERAL_SLOTS = -2;

  final Operation operation;
  private final int target;

  /** The route that the request was planned for, if it addresses a shard. */
  @Nullable Route planned;

  /** Whether the shard must still match {@link #planned}. */
  boolean exact;

  /** Whether the operation goes on without this part if the shard is unavailable. */
  boolean optional;

  /** Null if the client's request is sent as it is. */
  @Nullable Args rewritten;

  /** Set while the request is in flight. */
  @Nullable Backend backend;

  /** See {@link TransactionCursor#generation}. */
  @Nullable Object generation;

  /** The reply, if the operation merges replies. */
  @Nullable CollectedReply reply;

  /** Endpoint time before which the request is not sent. */
  long notBeforeMs;

  /** How many links in a row were lost while this was their oldest request. */
  int losses;

  boolean answered;
  boolean failed;

  Request(Operation operation, int target) {
    this.operation = operation;
    this.target = target;
  }

  static Request toShard(Operation operation, Route route, boolean exact) {
    Request request = new Request(operation, BY_SHARD);
    request.planned = route;
    request.exact = exact;
    return request;
  }

  Args args() {
    return rewritten != null ? rewritten : operation.args;
  }

  boolean isUnsent() {
    return backend == null && !answered;
  }

  /** Whether the request may be sent again although it may have run. */
  boolean isRepeatable() {
    return operation.repeatable || optional;
  }

  void checkSendable() {
    Invariant.check(isUnsent() && !operation.isComplete(), "a request is sent twice");
    Policy policy = operation.policy;
    boolean coversShard =
        operation.plan != null && (policy == Policy.ALL_SLOTS || policy == Policy.SCAN);
    Invariant.check(exact || !coversShard, "a request covers a shard without its fingerprint");
    boolean indivisible =
        operation.transaction != null
            ? policy != Policy.WATCH
            : operation.spec != null && operation.spec.runsScript();
    Invariant.check(!indivisible || operation.unanswered == 1, "a transaction or script is split");
  }

  @Nullable Route route(Routes routes) {
    if (target == BY_SHARD) {
      return routes.ofShard(requireNonNull(planned).shard());
    }
    if (routes.unsharded || target == NEAREST) {
      return routes.nearest;
    }
    if (target == NOWHERE) {
      return null;
    }
    if (target == BY_TRANSACTION) {
      int slot = requireNonNull(operation.transaction).slot;
      return slot < 0 ? routes.nearest : routes.ofSlot(slot);
    }
    // Any shard answers CROSSSLOT.
    int slot = target == BY_KEYS ? slotOf(operation.spec, args(), operation.database) : target;
    return slot < 0 ? routes.anchor : routes.ofSlot(slot);
  }

  /** Returns the slot of all keys of a request. */
  static int slotOf(@Nullable CommandSpec spec, Args args, int database) {
    if (database != 0 && spec != null && spec.usesDatabase()) {
      return DatabaseSlots.of(database);
    }
    if (spec == null || !spec.acceptsWords(args.count())) {
      return NO_SLOT;
    }
    int first = spec.hasOneSlot() ? spec.likelyKeyPlace(args) : -1;
    if (first > 0 && first < args.count()) {
      return SlotHash.slotOf(args, first);
    }
    int[] common = {NO_SLOT};
    for (KeySpec keys : spec.keys()) {
      keys.visit(args, place -> common[0] = combine(common[0], SlotHash.slotOf(args, place)));
    }
    return common[0];
  }

  /** Returns the slot of the first key of a request in database 0 that has keys. */
  static int firstSlotOf(CommandSpec spec, Args args) {
    int[] first = {NO_SLOT};
    for (KeySpec keys : spec.keys()) {
      keys.visit(args, place -> first[0] = first[0] < 0 ? SlotHash.slotOf(args, place) : first[0]);
    }
    return first[0];
  }

  static int combine(int slot, int other) {
    if (slot == NO_SLOT || slot == other) {
      return other;
    }
    return other == NO_SLOT ? slot : SEVERAL_SLOTS;
  }
}
