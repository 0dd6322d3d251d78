package io.engramdb.node.transaction.coordinator;

import com.google.protobuf.ByteString;
import io.engramdb.node.command.Args;
import io.engramdb.node.transaction.common.MessageOrder;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.common.TransactionLog;
import io.engramdb.node.transaction.v1.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** What an attempt publishes. It leaves when the decision commits, and so in the log's order. */
final class AttemptMessages {
  private record Message(boolean sharded, Args request) {}

  private final List<Message> local = new ArrayList<>();

  /** The messages for the shard channels of other shards. */
  private final Map<String, List<Event>> remote = new TreeMap<>();

  void addLocal(boolean sharded, Args request) {
    local.add(new Message(sharded, request));
  }

  void addRemote(String shard, Args request) {
    List<ByteString> words = Protos.wordsOf(request);
    remote
        .computeIfAbsent(shard, _ -> new ArrayList<>())
        .add(Event.newBuilder().setChannel(words.get(1)).setPayload(words.get(2)).build());
  }

  boolean isEmpty() {
    return local.isEmpty() && remote.isEmpty();
  }

  void clear() {
    local.clear();
    remote.clear();
  }

  /** The decision is the newest record, for which the hub holds the messages back. */
  void decided(TransactionHost host) {
    host.shard().runInTurn(() -> publishLocal(host));
  }

  private void publishLocal(TransactionHost host) {
    for (Message message : local) {
      host.hub().publish(message.sharded(), message.request().bytes(1), message.request().copy(2));
    }
  }

  /** Passes the decision's index on once the participants may apply it and release their keys. */
  CompletableFuture<Long> committed(MessageOrder order, List<String> participants, long index) {
    if (isEmpty() || index == TransactionLog.UNKNOWN) {
      return CompletableFuture.completedFuture(index);
    }
    remote.forEach(order::publishOn);
    return order.afterArrival(participants, index);
  }
}
