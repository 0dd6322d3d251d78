package io.engramdb.node.search;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.search.fanout.DeniedException;
import io.engramdb.node.search.fanout.EncodedPart;
import io.engramdb.node.search.fanout.PartCall;
import io.engramdb.node.search.fanout.RetryException;
import io.engramdb.node.search.fanout.Ticker;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.results.ReplyShape;
import io.engramdb.node.security.AclLog;
import io.engramdb.node.security.PrefixCheck;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One FT.CURSOR command, which tries each node whose tag the cursor carries. If a page may have
 * been taken but does not reach the client, the cursor is closed. Shard thread only.
 */
final class CursorCall implements AsyncReply, Ticker.Task {
  /** Shorter than the time for which the owner remembers its reply. */
  private static final long MAX_SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

  private final SearchNode node;
  private final CursorRequest cursor;
  private final ClientState client;
  private final ReplyShape shape;
  private final long startNanos = System.nanoTime();
  private final QueryBudget budget;
  private final CompletableFuture<Reply> result = new CompletableFuture<>();
  private final Queue<Peer> candidates = new ArrayDeque<>();
  private @Nullable PartCall call;

  /** Closes the cursor; null unless a page may have been taken that the client has not got. */
  private @Nullable Runnable afterLoss;

  CursorCall(SearchNode node, CursorRequest cursor, ClientState client, ReplyShape shape) {
    this.node = node;
    this.cursor = cursor;
    this.client = client;
    this.shape = shape;
    // Only the owner knows the cursor's TIMEOUT, and applies it.
    budget = node.newBudget(0);
  }

  /** Never throws. The caller must call {@link #ended} in the end. */
  void start(@Nullable IndexDefinition index) {
    CommandError notHere = cursor.request().noSuchIndex();
    if (node.cursors().mayOwn(cursor.id())) {
      try {
        Futures.whenDone(
            new CursorUse(node, cursor, index).start(_ -> {}),
            this::usedHere,
            result::completeExceptionally);
        afterLoss = index == null ? null : () -> node.cursors().closeAfterLoss(cursor, index);
        return;
      } catch (CommandError error) {
        notHere = error;
      }
    }
    candidates.addAll(node.host().peers().dataNodes(id -> NodeCursors.mayOwn(id, cursor.id())));
    node.client().ticker().add(this);
    askNext(notHere);
  }

  private void usedHere(@Nullable Reply reply, Throwable failure) {
    if (reply != null) {
      result.complete(reply);
    } else if (!result.isDone()) {
      RuntimeException cause = Failures.causeOf(failure);
      result.completeExceptionally(
          cause instanceof DeniedException denied
              ? PrefixCheck.refuse(client, AclLog.Context.TOP_LEVEL, denied.prefix())
              : cause);
    }
  }

  private void askNext(CommandError lastError) {
    Peer owner = candidates.poll();
    if (owner == null) {
      result.completeExceptionally(lastError);
      return;
    }
    PartRequest.Builder message =
        cursor.request().toMessage().setProtocol(client.protocol).setMaps(shape == ReplyShape.MAPS);
    call = node.client().call(owner, message.build(), budget);
    afterLoss =
        () -> node.client().send(owner, message.setKind(PartRequest.Kind.DELETE_CURSOR).build());
    Futures.whenDone(call.result(), this::answered, result::completeExceptionally);
  }

  private void answered(@Nullable EncodedPart part, Throwable failure) {
    if (result.isDone()) {
      return;
    }
    if (part != null) {
      result.complete((reply, _) -> reply.encoded(part.bytes()));
      return;
    }
    switch (Failures.causeOf(failure)) {
      case DeniedException denied -> {
        afterLoss = null;
        result.completeExceptionally(
            PrefixCheck.refuse(client, AclLog.Context.TOP_LEVEL, denied.prefix()));
      }
      case CommandError error when error.code().equals(cursor.request().noSuchIndex().code()) -> {
        afterLoss = null;
        askNext(error);
      }
      case RetryException _ -> result.completeExceptionally(unreachable());
      case RuntimeException other -> result.completeExceptionally(other);
    }
  }

  private static CommandError unreachable() {
    return SearchErrors.of("Cursor lost: the node that has it does not answer");
  }

  @Override
  public void tick(long nowNs) {
    if (call != null && call.unconfirmedNs(nowNs) > MAX_SILENCE_NS) {
      result.completeExceptionally(unreachable());
    } else if (call != null) {
      call.tick(nowNs);
    }
  }

  @Override
  public CompletableFuture<?> completion() {
    return result;
  }

  @Override
  public Args request() {
    return cursor.request().args();
  }

  @Override
  public long startNanos() {
    return startNanos;
  }

  @Override
  public void write(ReplyWriter reply) {
    if (result.isCompletedExceptionally()) {
      throw Failures.causeOf(result.exceptionNow());
    }
    result.join().write(reply, shape);
    afterLoss = null;
  }

  @Override
  public void ended() {
    result.cancel(false);
    node.client().ticker().remove(this);
    if (call != null) {
      call.cancel();
    }
    if (afterLoss != null && cursor.reads()) {
      afterLoss.run();
    }
    budget.close();
  }
}
