package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Routing.Policy;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One request of a client, or one push, until its output has reached the client's connection. */
final class Operation {
  /** The heap of an operation or of an additional part, without the arguments. */
  static final int OVERHEAD_BYTES = 256;

  /** Replaces arguments that are no longer needed. */
  static final Args NO_ARGS = new Args();

  final @Nullable CommandSpec spec;
  final Policy policy;

  /** Borrowed from the decoder until {@link #retain}. */
  Args args;

  private boolean retained;

  /** The database that is selected when the request has run. */
  int database;

  long costBytes = OVERHEAD_BYTES;

  List<Request> parts = List.of();
  int unanswered;

  /** Null if there is one fixed part, whose reply passes through. */
  @Nullable Plan plan;

  @Nullable Routes plannedFor;

  /** May be sent again after a link is lost. */
  boolean repeatable;

  /** Must not run concurrently with requests of this client on other shards. */
  boolean ordered;

  /** No later request is taken until this one is answered. */
  boolean barrier;

  boolean blocking;

  /** May run as a transaction across shards. */
  boolean spans;

  boolean caching;
  boolean silent;

  @Nullable Transaction transaction;

  /** Entries of the transaction's journal that precede this operation. */
  int position;

  boolean journaled;

  /** Endpoint time since which no primary takes the operation; 0 if one does. */
  long waitingSinceMs;

  /** Shard time at which a blocked command times out; 0 until it has blocked. */
  long deadlineMs;

  // The state in ReplyOrder.
  @Nullable Operation next;
  long sequence;
  @Nullable List<byte[]> buffered;

  /** The rest of a merged reply that has not reached the connection. */
  @Nullable Iterator<byte[]> merged;

  /** The heap of the parts' replies. */
  long collectedBytes;

  /** A push has the {@link #sequence} of the operation that it follows. */
  boolean push;

  private OperationState state = OperationState.PENDING;

  Operation(@Nullable CommandSpec spec, Policy policy, Args args) {
    this.spec = spec;
    this.policy = policy;
    this.args = args;
  }

  /** The heap of a request's arguments. */
  static long bytesOf(Args args) {
    return args.sizeBytes() + 2L * Integer.BYTES * args.count();
  }

  /** Creates an operation that only has output. */
  static Operation output() {
    return new Operation(null, Policy.ANYWHERE, NO_ARGS);
  }

  /** Creates the operation of a request whose reply the client does not get. */
  static Operation ignored() {
    Operation operation = output();
    operation.silent = true;
    operation.state = OperationState.DELIVERED;
    return operation;
  }

  void enter(OperationState next) {
    state.checkTransitionTo(next);
    state = next;
  }

  boolean isOverflowed() {
    return state == OperationState.OVERFLOWED;
  }

  /** Whether the client is in the middle of this output, so that no other may precede it. */
  boolean isPartlyDelivered() {
    return state == OperationState.STREAMING || state == OperationState.DELIVERING;
  }

  /** Whether all output has arrived. */
  boolean isComplete() {
    return state == OperationState.COMPLETE || state == OperationState.DELIVERING || isDelivered();
  }

  boolean isDelivered() {
    return state == OperationState.DELIVERED;
  }

  void sendTo(int target) {
    parts = List.of(new Request(this, target));
    unanswered = 1;
  }

  void replaceParts(List<Request> newParts) {
    parts = newParts;
    unanswered = 0;
    newParts.forEach(part -> unanswered += part.answered ? 0 : 1);
  }

  boolean merges() {
    return plan != null && !plan.passesThrough();
  }

  /** Whether this is an unanswered read whose parts' replies may be as large as the data. */
  boolean collectsData() {
    return !isComplete()
        && repeatable
        && merges()
        && (policy == Policy.MULTI_KEY || policy == Policy.ALL_SLOTS || policy == Policy.SCAN);
  }

  /** Copies the arguments out of the decoder's buffer. */
  void retain() {
    if (!retained) {
      retained = true;
      args = args.detached();
    }
  }

  void dropArgs() {
    retained = true;
    args = NO_ARGS;
  }
}
