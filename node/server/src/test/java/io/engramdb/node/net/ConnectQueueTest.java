package io.engramdb.node.net;

import static io.engramdb.node.net.ConnectQueue.MAX_UNANSWERED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.net.ConnectQueue.Attempt;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ConnectQueueTest {
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final ConnectQueue queue = new ConnectQueue(loop::add);
  private final List<Attempt> attempts = new ArrayList<>();
  private final List<Integer> started = new ArrayList<>();
  private final List<Integer> failed = new ArrayList<>();

  private void submit(int port, int count) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    for (int i = 0; i < count; i++) {
      int number = attempts.size();
      attempts.add(queue.attempt(address, _ -> started.add(number), _ -> failed.add(number)));
      attempts.getLast().submit();
    }
  }

  private List<Integer> startedBeyondTheLimit() {
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
    return started.subList(MAX_UNANSWERED, started.size());
  }

  @Test
  void eachAnswerStartsTheOldestAttemptThatIsStillOpen() {
    submit(1, MAX_UNANSWERED + 3);
    attempts.get(MAX_UNANSWERED).end();
    assertEquals(List.of(), startedBeyondTheLimit());
    attempts.get(5).end();
    attempts.get(5).end();
    assertEquals(List.of(MAX_UNANSWERED + 1), startedBeyondTheLimit());
  }

  @Test
  void anAttemptWaitsOnlyUntilItStarts() {
    submit(1, MAX_UNANSWERED + 1);
    assertEquals(
        List.of(attempts.getLast()), attempts.stream().filter(Attempt::isWaiting).toList());
    attempts.getFirst().end();
    assertEquals(List.of(MAX_UNANSWERED), startedBeyondTheLimit());
    assertEquals(0, attempts.stream().filter(Attempt::isWaiting).count());
  }

  @Test
  void aSilentAddressDelaysNoOther() {
    submit(1, MAX_UNANSWERED + 1);
    submit(2, 1);
    assertEquals(List.of(MAX_UNANSWERED + 1), startedBeyondTheLimit());
  }

  @Test
  void aFailureEndsTheWaitingAttemptsButNotTheStartedOnes() {
    submit(1, MAX_UNANSWERED + 2);
    attempts.get(7).failed("refused");
    assertEquals(List.of(7, MAX_UNANSWERED, MAX_UNANSWERED + 1), failed);
    assertEquals(List.of(), startedBeyondTheLimit());
    submit(1, 2);
    assertEquals(List.of(MAX_UNANSWERED + 2), startedBeyondTheLimit());
  }

  @Test
  void theFailureOfAClosedLinkEndsNoOther() {
    submit(1, MAX_UNANSWERED + 1);
    attempts.getFirst().end();
    attempts.getFirst().failed("closed");
    assertEquals(List.of(), failed);
    assertEquals(List.of(MAX_UNANSWERED), startedBeyondTheLimit());
  }
}
