package io.engramdb.node.extension;

import com.google.protobuf.MessageLite;
import io.engramdb.node.base.Futures;
import io.engramdb.node.peer.CallType;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.peer.PeerCallException;
import io.engramdb.node.shard.ShardScheduler;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls the primary of any shard, this node included. A result completes on the shard thread, with
 * the reply or a {@link PeerCallException}. The request is sent once, and may reach a node that is
 * no longer the primary, so the handler checks or confirms what it needs. Shard thread only.
 */
public final class PrimaryCall<Q extends MessageLite, R extends MessageLite> {
  private static final long WATCH_MS = 200;

  private final Peers peers;
  private final ShardScheduler scheduler;
  private final CallType<Q, R> type;
  private final Function<Q, CompletableFuture<R>> handler;

  PrimaryCall(
      Peers peers,
      ShardScheduler scheduler,
      CallType<Q, R> type,
      Function<Q, CompletableFuture<R>> handler) {
    this.peers = peers;
    this.scheduler = scheduler;
    this.type = type;
    this.handler = handler;
  }

  /** Calls the primary of the shard that owns a slot. */
  public CompletableFuture<R> callOwner(int slot, Q request, long timeoutMs) {
    Route route = peers.find(each -> each.slots().contains(slot));
    return route == null
        ? failed("slot " + slot + " has no shard")
        : callPrimary(route, request, timeoutMs);
  }

  public CompletableFuture<R> call(String shard, Q request, long timeoutMs) {
    return callPrimary(peers.route(shard), request, timeoutMs);
  }

  private CompletableFuture<R> callPrimary(@Nullable Route route, Q request, long timeoutMs) {
    if (route != null && route.leadsHere()) {
      // In a task of its own, because the caller may be a command.
      return CompletableFuture.completedFuture(request)
          .thenComposeAsync(handler, scheduler::execute);
    }
    return route == null || route.primary() == null
        ? failed("a shard has no primary")
        : callNode(route.shard(), route.primary(), request, timeoutMs);
  }

  /** Calls another node of a shard. A failed node gives no answer, so a failover ends the call. */
  public CompletableFuture<R> callNode(String shard, Peer node, Q request, long timeoutMs) {
    CompletableFuture<R> reply =
        node.router().call(node.address(), type, request, timeoutMs).copy();
    // The timer holds this reference instead of the reply, which may be large.
    AtomicReference<@Nullable CompletableFuture<R>> open = new AtomicReference<>(reply);
    Futures.whenDone(reply, (_, _) -> open.set(null));
    watch(shard, peers.primaryOf(shard), open);
    return reply;
  }

  private void watch(
      String shard, @Nullable Peer primary, AtomicReference<@Nullable CompletableFuture<R>> open) {
    Runnable check =
        () -> {
          CompletableFuture<R> reply = open.get();
          if (reply != null && Objects.equals(primary, peers.primaryOf(shard))) {
            watch(shard, primary, open);
          } else if (reply != null) {
            reply.completeExceptionally(PeerCallException.unavailable("its primary is changing"));
          }
        };
    scheduler.schedule(check, WATCH_MS);
  }

  private CompletableFuture<R> failed(String reason) {
    return CompletableFuture.failedFuture(PeerCallException.unavailable(reason));
  }
}
