package io.engramdb.node.search.fanout;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.peer.PeerCallException;
import io.engramdb.node.search.fanout.v1.FetchRequest;
import io.engramdb.node.search.fanout.v1.PartRelease;
import io.engramdb.node.search.fanout.v1.PartReply;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.QueryBudget;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets one part from one node. Messages can be lost, so the request is repeated until the part
 * arrives; the repetitions also prove to each end that the other is alive. A large part is charged
 * to the budget first, and then fetched in pieces.
 */
public final class PartCall {
  private static final long FIRST_REPEAT_NS = MILLISECONDS.toNanos(100);
  private static final long LONGEST_REPEAT_NS = MILLISECONDS.toNanos(1000);

  /** Longer than the interval of repetitions, so that the peer always has a call to reply to. */
  private static final long CALL_TIMEOUT_MS = 5000;

  /** A peer that works acknowledges a repetition well within this time. */
  private static final long SILENCE_NS = MILLISECONDS.toNanos(500);

  private final PartClient client;
  private final Peer peer;
  private final PartRequest.Builder request;
  private final QueryBudget budget;
  private final CompletableFuture<EncodedPart> result = new CompletableFuture<>();

  /** The reply that began the part; null while the peer computes it. */
  private @Nullable PartReply head;

  private byte[] bytes = new byte[0];
  private int received;
  private long repeatNs = FIRST_REPEAT_NS;
  private long sentNs;

  /** When the newest request that the peer has answered was sent; at first, when the call began. */
  private long confirmedNs;

  /** Repetitions since the peer's last reply, and the time of the first of them. */
  private int unanswered;

  private long unansweredSinceNs;
  private @Nullable String sendFailure;

  PartCall(PartClient client, Peer peer, PartRequest.Builder request, QueryBudget budget) {
    this.client = client;
    this.peer = peer;
    this.request = request;
    this.budget = budget;
    confirmedNs = client.ticker().nowNs();
  }

  /**
   * Completes with the part, whose bytes stay reserved in the budget, or fails with a {@link
   * RetryException}, a {@link DeniedException} or a {@link CommandError}.
   */
  public CompletableFuture<EncodedPart> result() {
    return result;
  }

  Peer peer() {
    return peer;
  }

  public void tick(long nowNs) {
    if (!result.isDone() && nowNs - sentNs >= repeatNs) {
      repeatNs = Math.min(2 * repeatNs, LONGEST_REPEAT_NS);
      if (unanswered++ == 0) {
        unansweredSinceNs = nowNs;
      }
      send();
    }
  }

  /** Says why the peer seems unavailable, or returns null. */
  public @Nullable String problem(long nowNs) {
    if (sendFailure != null) {
      return sendFailure;
    }
    boolean silent = unanswered > 0 && nowNs - unansweredSinceNs >= SILENCE_NS;
    return silent ? peer.address() + " does not answer" : null;
  }

  /** The longest time for which the peer may have heard nothing of this call. */
  public long unconfirmedNs(long nowNs) {
    return nowNs - confirmedNs;
  }

  /** Stops the peer's work and returns the memory. Has no effect on a call that has ended. */
  public void cancel() {
    fail(new RetryException("the request was canceled"));
  }

  void send() {
    sentNs = client.ticker().nowNs();
    if (head == null) {
      PartRequest run = request.setTimeoutMs(Math.max(1, budget.remainingMs())).build();
      await(
          peer.router().call(peer.address(), PartMessages.RUN, run, CALL_TIMEOUT_MS), this::begin);
      return;
    }
    FetchRequest fetch =
        FetchRequest.newBuilder()
            .setId(request.getId())
            .setExecution(head.getExecution())
            .setOffset(received)
            .build();
    await(
        peer.router().call(peer.address(), PartMessages.FETCH, fetch, CALL_TIMEOUT_MS),
        piece -> append(fetch.getOffset(), piece));
  }

  private void await(CompletableFuture<PartReply> call, Consumer<PartReply> onData) {
    long requestNs = sentNs;
    Futures.whenDone(
        call,
        (reply, failure) -> {
          try {
            if (result.isDone()) {
              return;
            }
            if (reply == null) {
              callFailed(Failures.causeOf(failure));
            } else {
              confirmedNs += Math.max(0, requestNs - confirmedNs);
              replied(reply, onData);
            }
          } catch (RuntimeException e) {
            fail(e);
          }
        },
        this::fail);
  }

  private void callFailed(RuntimeException failure) {
    if (!(failure instanceof PeerCallException call)) {
      throw failure;
    }
    switch (call.code()) {
      case TIMED_OUT -> {}
      case UNAVAILABLE, OVERLOADED, UNKNOWN_TYPE -> sendFailure = call.getMessage();
      default -> throw CommandError.err(peer.address() + " failed: " + call.getMessage());
    }
  }

  private void replied(PartReply reply, Consumer<PartReply> onData) {
    unanswered = 0;
    sendFailure = null;
    switch (reply.getStatus()) {
      case RUNNING -> {}
      case DONE -> onData.accept(reply);
      case FAILED -> throw new CommandError(reply.getErrorCode(), reply.getMessage());
      case DENIED -> throw new DeniedException(Bytes.wrap(reply.getData().toByteArray()));
      default -> throw new RetryException(reply.getMessage());
    }
  }

  private void begin(PartReply reply) {
    if (head == null) {
      budget.reserve(reply.getTotalBytes());
      bytes = new byte[reply.getTotalBytes()];
      head = reply;
      append(0, reply);
    }
  }

  private void append(int offset, PartReply piece) {
    if (head == null || offset != received) {
      return;
    }
    piece.getData().asReadOnlyByteBuffer().get(bytes, offset, piece.getData().size());
    received += piece.getData().size();
    if (received < bytes.length) {
      repeatNs = 2 * FIRST_REPEAT_NS;
      send();
      return;
    }
    if (offset > 0 || PartMessages.runsOnce(request.getKind())) {
      release();
    }
    result.complete(new EncodedPart(client.slots(head.getSlots()), bytes));
  }

  private void fail(RuntimeException failure) {
    if (!result.isDone()) {
      release();
      budget.release(bytes.length);
      bytes = new byte[0];
      result.completeExceptionally(failure);
    }
  }

  private void release() {
    PartRelease release = PartRelease.newBuilder().setId(request.getId()).build();
    peer.router().send(peer.address(), PartMessages.RELEASE, release);
  }
}
