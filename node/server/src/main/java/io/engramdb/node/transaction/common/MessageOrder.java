package io.engramdb.node.transaction.common;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.transaction.v1.Event;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the messages of transactions that share a key in their commit order. A lane keeps only the
 * order of one sender. So before a shard passes a key on to another one that may publish next, it
 * waits until its own messages have reached the other primaries, where the endpoint subscribes.
 */
public final class MessageOrder {
  private static final long TIMEOUT_MS = 1_000;

  /** Does nothing, but is answered only after the messages before it were delivered. */
  private static final Request PING = Request.newBuilder().setKind(Request.Kind.KEEP_ALIVE).build();

  private final TransactionHost host;
  private final Calls calls;

  /** The shards that have not answered. Nobody waits for them until they do. */
  private final Set<String> absent = new HashSet<>();

  public MessageOrder(TransactionHost host, Calls calls) {
    this.host = host;
    this.calls = calls;
  }

  /**
   * Returns the result once the messages that have left this node have arrived.
   *
   * @param successors the shards that will learn the result. A single one does so after the
   *     messages anyway
   */
  public <T> CompletableFuture<T> afterArrival(List<String> successors, T result) {
    CompletableFuture<T> all = CompletableFuture.completedFuture(result);
    for (String shard : host.shards().owners().keySet()) {
      if (successors.isEmpty()
          || successors.equals(List.of(shard))
          || shard.equals(host.shards().ownId())) {
        continue;
      }
      CompletableFuture<Void> ping =
          calls.call(shard, PING, TIMEOUT_MS).thenAccept(reply -> answered(shard, reply));
      if (absent.contains(shard)) {
        host.inBackground(ping);
      } else {
        all = all.thenCombine(ping, (_, _) -> result);
      }
    }
    return all;
  }

  private void answered(String shard, Reply reply) {
    if (reply.getStatus() == Reply.Status.UNKNOWN) {
      absent.add(shard);
    } else {
      absent.remove(shard);
    }
  }

  /** Has another shard publish to its shard channels, at most once. */
  public void publishOn(String shard, List<Event> messages) {
    Request request =
        Request.newBuilder().setKind(Request.Kind.PUBLISH).addAllMessages(messages).build();
    host.inBackground(calls.call(shard, request, Timeouts.LOCK_WAIT_MS));
  }

  /** The receiver's side of {@link #publishOn}. */
  public CompletableFuture<Reply> publishHere(List<Event> messages) {
    host.shard().runInTurn(() -> messages.forEach(this::publishSharded));
    return CompletableFuture.completedFuture(Protos.reply(Reply.Status.OK));
  }

  private void publishSharded(Event message) {
    host.hub()
        .publish(
            true,
            Bytes.wrap(message.getChannel().toByteArray()),
            message.getPayload().toByteArray());
  }
}
