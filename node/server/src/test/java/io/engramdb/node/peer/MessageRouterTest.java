package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageRouterTest {
  private final List<Runnable> shardTasks = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final MessageRouter router = new MessageRouter(shardTasks::add);

  @Test
  void theFirstMatchingHandlerRunsBeforeTheMessageIsReleased() {
    router.onShardThread(_ -> false, (_, _) -> events.add("other"));
    router.onShardThread(_ -> true, (from, _) -> events.add(from));
    router.onShardThread(_ -> true, (_, _) -> events.add("later"));
    router.received("sender", new byte[1], () -> events.add("done"));
    assertEquals(List.of(), events);
    shardTasks.forEach(Runnable::run);
    assertEquals(List.of("sender", "done"), events);
  }

  @Test
  void unrecognizedMessagesAreReleased() {
    router.onMessagingThread(PubSubRelay::takes, (_, _) -> events.add("handled"));
    router.received("sender", new byte[0], () -> events.add("done"));
    assertEquals(List.of("done"), events);
  }
}
