package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Invariant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks the shard of a lost link for the receipts of its unanswered requests, wherever their slots
 * are now. The requests count as in flight meanwhile.
 */
@NullMarked
final class LinkRecovery {
  /** A request that ends every link, such as one above a primary's input limit, must not loop. */
  private static final int MAX_LOSSES = 8;

  /** ASKING ends in one of the other states. */
  enum State {
    ASKING,
    ANSWERED,
    UNKNOWN
  }

  final Backend lost;
  final List<Request> requests;

  /** By the index in {@link #requests}. */
  final Map<Integer, Receipt> receipts = new HashMap<>();

  private final ReceiptPromise promise;
  private long deadlineMs;
  private State state = State.ASKING;
  private @Nullable Backend asked;
  private long heapBytes;

  /** Takes over the requests of a link for which recovery {@link #isPossible}. */
  LinkRecovery(Backend lost, long deadlineMs) {
    this.lost = lost;
    this.deadlineMs = deadlineMs;
    promise = requireNonNull(lost.promise);
    requests = List.copyOf(lost.pending);
    oldest(lost).losses++;
    lost.pending.clear();
  }

  /** Whether a missing receipt would prove, for each request, that it may be sent again. */
  static boolean isPossible(Backend lost) {
    return lost.promise != null
        && !lost.settingsPrecedeReply
        && oldest(lost).losses < MAX_LOSSES
        && lost.pending.stream().allMatch(LinkRecovery::isCovered);
  }

  private static Request oldest(Backend lost) {
    return lost.pending.stream()
        .filter(each -> !each.operation.isComplete())
        .findFirst()
        .orElseThrow();
  }

  private static boolean isCovered(Request request) {
    Operation operation = request.operation;
    if (operation.isComplete() || request.isRepeatable()) {
      return true;
    }
    // The arguments are gone if the request ran locally before the promise arrived.
    if (request.args().count() == 0) {
      return false;
    }
    Transaction transaction = operation.transaction;
    return transaction == null
        ? ReceiptRules.covers(operation.spec)
        : transaction.journal.stream().allMatch(entry -> ReceiptRules.coversQueued(entry.spec()));
  }

  /** Asks the shard's primary, and asks again whenever that link ends too. */
  State advance(Dispatcher dispatcher) {
    if (state != State.ASKING) {
      return state;
    }
    Route route = dispatcher.endpoint.routes().ofShard(lost.route.shard());
    if (route == null
        || dispatcher.endpoint.nowMs() >= deadlineMs
        || !dispatcher.client.mayWait()) {
      state = State.UNKNOWN;
    } else if (asked == null || asked.end != null) {
      Backend backend = dispatcher.backends.to(route);
      if (backend != null && backend.awaitsItsTurn()) {
        deadlineMs = Math.max(deadlineMs, dispatcher.endpoint.nowMs() + Primaries.ANSWERING_MS);
      }
      ask(backend);
    }
    return state;
  }

  private void ask(@Nullable Backend backend) {
    if (backend != null && backend.attached && backend.end == null) {
      Invariant.check(backend.recovery == null, "two lost links of one shard");
      receipts.clear();
      heapBytes = 0;
      asked = backend;
      backend.recovery = this;
      backend.link.send(Control.RECEIPTS.with(promise.encode()));
    }
  }

  void add(Receipt receipt) {
    int index = Objects.checkIndex(receipt.number() - promise.number, requests.size());
    // A request that has run in several batches also has a receipt of the kind INCOMPLETE.
    receipts.merge(
        index, receipt, (one, other) -> one.kind() == Receipt.Kind.INCOMPLETE ? one : other);
    heapBytes += receipt.heapBytes();
  }

  void end(State result) {
    Invariant.check(state == State.ASKING, "a question for receipts is answered twice");
    state = result;
    asked().recovery = null;
  }

  Backend asked() {
    return requireNonNull(asked);
  }

  /** The route under which the requests ran. */
  Route route() {
    Route last = lost.route;
    return new Route(last.shard(), last.slots(), lost.node, promise.epoch, last.fingerprint());
  }

  long heapBytes() {
    return heapBytes;
  }
}
