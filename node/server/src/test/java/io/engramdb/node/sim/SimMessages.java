package io.engramdb.node.sim;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Published messages among three shards. Each arrives as late as the order of its lane allows. */
@NullMarked
final class SimMessages {
  private static final int SHARDS = 3;

  private record Message(int sender, String text) {}

  private final List<Message> sent = new ArrayList<>();
  private final List<Set<String>> received =
      List.of(new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());

  /** Each payload must be unique. */
  void send(int shard, byte[] payload) {
    sent.add(new Message(shard, new String(payload, StandardCharsets.UTF_8)));
    sentSoFar(shard, shard).run();
  }

  /** Returns what delivers the messages that are on a lane now. */
  Runnable sentSoFar(int from, int to) {
    List<String> texts =
        sent.stream().filter(each -> each.sender() == from).map(Message::text).toList();
    return () -> texts.forEach(text -> received.get(to).add(text));
  }

  /** Delivers the rest, the newest sender's first, and returns the orders that shards have seen. */
  Set<List<String>> orders() {
    for (int shard = 0; shard < SHARDS; shard++) {
      for (Message message : sent.reversed()) {
        sentSoFar(message.sender(), shard).run();
      }
    }
    return received.stream().map(List::copyOf).collect(Collectors.toSet());
  }
}
