package io.engramdb.node.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.engramdb.node.base.Failures;
import io.engramdb.node.peer.v1.CallError;
import io.engramdb.node.peer.v1.Envelope;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.txlog.api.MemberMessages;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives the messages of one lane. A peer is a member name within the shard, and a log
 * address between shards. Register handlers before the log starts; any thread may send and call.
 *
 * <p>The router survives an exception of a typed handler. A handler that changes keys must
 * therefore do so in a scheduler task of its own, whose failure ends the member.
 */
@NullMarked
public final class MessageRouter implements MemberMessages.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(MessageRouter.class);
  private static final Executor MESSAGING_THREAD = Runnable::run;
  private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** A parsed message, ready for its handler's thread. */
  private record Delivery(Executor thread, Runnable task) {
    static final Delivery NONE = new Delivery(MESSAGING_THREAD, () -> {});
  }

  /** Parses a message on the messaging thread. */
  private interface Route<T> {
    Delivery prepare(String from, T message) throws IOException;
  }

  private record TypedRoute(Envelope.Kind kind, Route<Envelope> route) {}

  private final MemberMessages lane;
  private final LaneFormat format;
  private final ShardScheduler scheduler;
  private final Executor shardThread;
  private final PendingCalls pending;
  private final Map<String, TypedRoute> byType = new HashMap<>();
  private final Map<Byte, Route<byte[]>> byTag = new HashMap<>();

  /** Messaging thread only. */
  private long nextWarningNs;

  private MessageRouter(MemberMessages lane, LaneFormat format, ShardScheduler scheduler) {
    this.lane = lane;
    this.format = format;
    this.scheduler = scheduler;
    shardThread = scheduler::execute;
    pending = new PendingCalls(scheduler);
    nextWarningNs = scheduler.nanoTime();
  }

  /** Creates a router and makes it the lane's receiver. */
  public static MessageRouter attach(
      MemberMessages lane, LaneFormat format, ShardScheduler scheduler) {
    MessageRouter router = new MessageRouter(lane, format, scheduler);
    lane.receive(router);
    return router;
  }

  // --- registration

  /** Registers a handler that receives the sender and the message on the shard thread. */
  public <M extends MessageLite> void onShardThread(
      MessageType<M> type, BiConsumer<String, M> handler) {
    register(type, shardThread, handler);
  }

  /** Registers the handler of a family that predates the envelope, by its first bytes. */
  public void onShardThread(List<Byte> tags, BiConsumer<String, byte[]> handler) {
    // These handlers change the shard's state, so their failure must end the member.
    register(tags, (from, frame) -> new Delivery(shardThread, () -> handler.accept(from, frame)));
  }

  /** Registers a non-blocking handler that must run even while the shard thread is stuck. */
  public <M extends MessageLite> void onMessagingThread(
      MessageType<M> type, BiConsumer<String, M> handler) {
    register(type, MESSAGING_THREAD, handler);
  }

  /** Registers the non-blocking handler of a family that predates the envelope. */
  public void onMessagingThread(List<Byte> tags, BiConsumer<String, byte[]> handler) {
    register(
        tags,
        (from, frame) -> {
          handler.accept(from, frame);
          return Delivery.NONE;
        });
  }

  /**
   * Registers the handler of a call. It starts on the shard thread and may finish on any other. A
   * handler that finishes later must bound its own work.
   */
  public <Q extends MessageLite, R extends MessageLite> void serve(
      CallType<Q, R> type, Function<PeerRequest<Q>, CompletionStage<R>> handler) {
    Envelopes.preload(type.replyParser());
    register(
        type.name(),
        type.requestParser(),
        Envelope.Kind.REQUEST,
        (from, envelope) -> {
          long timeoutMs = Integer.toUnsignedLong(envelope.getTimeoutMs());
          long deadlineNs = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
          Q body = type.requestParser().parseFrom(envelope.getPayload());
          Envelope.Builder header = replyHeader(envelope);
          PeerRequest<Q> request = new PeerRequest<>(from, body, deadlineNs);
          return new Delivery(shardThread, () -> execute(handler, request, header));
        });
  }

  private <M extends MessageLite> void register(
      MessageType<M> type, Executor thread, BiConsumer<String, M> handler) {
    register(
        type.name(),
        type.parser(),
        Envelope.Kind.ONE_WAY,
        (from, envelope) -> {
          M message = type.parser().parseFrom(envelope.getPayload());
          return new Delivery(
              thread,
              () -> {
                try {
                  handler.accept(from, message);
                } catch (RuntimeException e) {
                  LOG.error("The handler of {} from {} failed", type.name(), from, e);
                }
              });
        });
  }

  private void register(
      String name,
      Parser<? extends MessageLite> parser,
      Envelope.Kind kind,
      Route<Envelope> route) {
    if (byType.putIfAbsent(name, new TypedRoute(kind, route)) != null) {
      throw new IllegalArgumentException("the message type " + name + " is taken");
    }
    Envelopes.preload(parser);
  }

  private void register(List<Byte> tags, Route<byte[]> route) {
    for (byte tag : tags) {
      boolean reserved = tag == Envelopes.TAG || tag == LegacyMessages.PROGRESS_REPORT;
      if (reserved || byTag.putIfAbsent(tag, route) != null) {
        throw new IllegalArgumentException(
            String.format(Locale.ROOT, "the message tag 0x%02x is taken", tag));
      }
    }
  }

  // --- sending

  /** Sends a message, which arrives at most once. Use a call to learn of a failure. */
  public <M extends MessageLite> void send(String peer, MessageType<M> type, M message) {
    try {
      lane.send(peer, format.write(Envelope.newBuilder().setType(type.name()), message));
    } catch (PeerCallException e) {
      LOG.debug("Cannot send {} to {}: {}", type.name(), peer, e.getMessage());
    }
  }

  /**
   * Sends a request once. The result completes on the shard thread, with the reply or a {@link
   * PeerCallException}. It has failed already if the request cannot be sent.
   */
  public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(
      String peer, CallType<Q, R> type, Q request, long timeoutMs) {
    int limitedMs = Math.clamp(timeoutMs, 0, Integer.MAX_VALUE);
    PendingCalls.Call<R> call = null;
    try {
      call = pending.add(peer, type, limitedMs);
      Envelope.Builder header =
          Envelope.newBuilder()
              .setType(type.name())
              .setKind(Envelope.Kind.REQUEST)
              .setRequestId(call.id())
              .setTimeoutMs(limitedMs);
      if (!lane.offer(peer, format.write(header, request))) {
        throw new PeerCallException(
            CallError.Code.UNAVAILABLE, peer + " is unknown, or its queue is full");
      }
      return call.result();
    } catch (PeerCallException e) {
      if (call != null) {
        pending.remove(call.id(), type.name());
      }
      return CompletableFuture.failedFuture(e);
    }
  }

  // --- receiving

  @Override
  public void received(String from, byte[] frame, Runnable done) {
    Delivery delivery = prepare(from, frame);
    delivery
        .thread()
        .execute(
            () -> {
              try {
                delivery.task().run();
              } finally {
                done.run();
              }
            });
  }

  private Delivery prepare(String from, byte[] frame) {
    try {
      Envelope envelope = format.read(frame);
      if (envelope != null) {
        return prepare(format.sender(from, envelope), envelope);
      }
      Route<byte[]> route = frame.length == 0 ? null : byTag.get(frame[0]);
      if (route == null) {
        throw new IOException("its tag is unknown");
      }
      return route.prepare(from, frame);
    } catch (IOException | RuntimeException e) {
      long nowNs = scheduler.nanoTime();
      if (nowNs - nextWarningNs >= 0) {
        nextWarningNs = nowNs + WARNING_INTERVAL_NS;
        LOG.warn("Ignoring a message of {} bytes from {}: {}", frame.length, from, e.toString());
      }
      return Delivery.NONE;
    }
  }

  private Delivery prepare(String from, Envelope envelope) throws IOException {
    String type = envelope.getType();
    if (envelope.getKind() == Envelope.Kind.REPLY) {
      PendingCalls.Call<?> call = pending.remove(envelope.getRequestId(), type);
      return call == null ? Delivery.NONE : new Delivery(shardThread, call.completion(envelope));
    }
    TypedRoute typed = byType.get(type);
    if (typed == null || typed.kind() != envelope.getKind()) {
      // No warning: a newer build may send types that this one does not need.
      refuse(from, envelope, CallError.Code.UNKNOWN_TYPE, "no handler for this type");
      return Delivery.NONE;
    }
    try {
      return typed.route().prepare(from, envelope);
    } catch (InvalidProtocolBufferException e) {
      refuse(from, envelope, CallError.Code.MALFORMED, "malformed request");
      throw e;
    }
  }

  // --- replying

  private <Q, R extends MessageLite> void execute(
      Function<PeerRequest<Q>, CompletionStage<R>> handler,
      PeerRequest<Q> request,
      Envelope.Builder header) {
    if (isExpired(request)) {
      return;
    }
    CompletableFuture.completedStage(request)
        .thenCompose(handler)
        .thenAccept(body -> reply(request, header, Objects.requireNonNull(body)))
        .exceptionally(
            failure -> {
              replyError(request.from(), header, asCallException(header.getType(), failure));
              return null;
            });
  }

  private void reply(PeerRequest<?> request, Envelope.Builder header, MessageLite body) {
    if (!isExpired(request) && !lane.offer(request.from(), format.write(header, body))) {
      throw new PeerCallException(CallError.Code.OVERLOADED, "the queue of replies is full");
    }
  }

  private boolean isExpired(PeerRequest<?> request) {
    return scheduler.nanoTime() - request.deadlineNs() >= 0;
  }

  private PeerCallException asCallException(String type, Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    if (cause instanceof PeerCallException intended) {
      return intended;
    }
    LOG.error("The handler of {} failed", type, cause);
    if (cause instanceof Error error) {
      // A future would swallow a violated invariant, which must end the member.
      scheduler.execute(
          () -> {
            throw error;
          });
    }
    return new PeerCallException(CallError.Code.FAILED, cause.toString());
  }

  private void refuse(String from, Envelope envelope, CallError.Code code, String reason) {
    if (envelope.getKind() == Envelope.Kind.REQUEST) {
      replyError(from, replyHeader(envelope), new PeerCallException(code, reason));
    }
  }

  private void replyError(String peer, Envelope.Builder header, PeerCallException failure) {
    lane.send(peer, format.write(header.setError(failure.toError()), null));
  }

  private static Envelope.Builder replyHeader(Envelope request) {
    return Envelope.newBuilder()
        .setType(request.getType())
        .setKind(Envelope.Kind.REPLY)
        .setRequestId(request.getRequestId());
  }
}
