package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.PeerMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests and replies between a log voter and data nodes, over member messages. A message is a
 * type byte and a {@code PeerMessage}; members without an admin API ignore it. Thread-safe.
 */
public final class PeerCalls {

  private static final Logger LOG = LoggerFactory.getLogger(PeerCalls.class);

  /** The first byte of a message. */
  public static final byte TYPE = 0x6a;

  /** Member messages can be lost, for example on a connection to a member that has restarted. */
  private static final long RESEND_MS = 1000;

  private record Key(String member, long id) {}

  private final BiConsumer<String, byte[]> transport;
  private final Map<Key, CompletableFuture<PeerMessage.Reply>> pending = new ConcurrentHashMap<>();

  public PeerCalls(BiConsumer<String, byte[]> transport) {
    this.transport = transport;
  }

  public static boolean accepts(byte[] message) {
    return message.length > 0 && message[0] == TYPE;
  }

  /** Returns the reply, or nothing if none arrives. Throws the error of a negative reply. */
  Optional<PeerMessage.Reply> call(
      String member, PeerMessage.Builder request, Duration timeout, BooleanSupplier giveUp) {
    // Random, so that a late reply to a previous process cannot authorize another caller.
    Key key = new Key(member, new SecureRandom().nextLong());
    CompletableFuture<PeerMessage.Reply> result = new CompletableFuture<>();
    pending.put(key, result);
    try {
      long deadline = System.nanoTime() + timeout.toNanos();
      do {
        ShardInvoker.checkCancelled();
        send(member, request.setId(key.id()));
        PeerMessage.Reply none = PeerMessage.Reply.getDefaultInstance();
        result.copy().completeOnTimeout(none, RESEND_MS, TimeUnit.MILLISECONDS).join();
      } while (!result.isDone() && System.nanoTime() - deadline < 0 && !giveUp.getAsBoolean());
    } finally {
      pending.remove(key);
    }
    if (!result.isDone()) {
      return Optional.empty();
    }
    PeerMessage.Reply reply = result.join();
    if (reply.hasError()) {
      throw new AdminException(reply.getError().getReason(), reply.getErrorMessage());
    }
    return Optional.of(reply);
  }

  /** Returns the message if it is a request. A reply completes its call instead. */
  @Nullable PeerMessage received(String from, byte[] bytes) {
    PeerMessage message;
    try {
      message = PeerMessage.parseFrom(ByteBuffer.wrap(bytes, 1, bytes.length - 1));
    } catch (IOException e) {
      LOG.warn("Ignoring a malformed admin message from {}: {}", from, e.getMessage());
      return null;
    }
    if (!message.hasReply()) {
      return message;
    }
    CompletableFuture<PeerMessage.Reply> call = pending.get(new Key(from, message.getId()));
    if (call != null) {
      call.complete(message.getReply());
    }
    return null;
  }

  void reply(String member, PeerMessage request, PeerMessage.Reply.Builder reply) {
    send(member, PeerMessage.newBuilder().setId(request.getId()).setReply(reply));
  }

  void fail(String member, PeerMessage request, AdminException failure) {
    reply(
        member,
        request,
        PeerMessage.Reply.newBuilder()
            .setError(failure.detail())
            .setErrorMessage(failure.getMessage()));
  }

  private void send(String member, PeerMessage.Builder message) {
    byte[] body = message.build().toByteArray();
    transport.accept(member, ByteBuffer.allocate(1 + body.length).put(TYPE).put(body).array());
  }
}
