package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.security.UserRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Large and numerous requests against the budget of a 64 MB heap. */
@NullMarked
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RequestMemoryTest {

  private final MemoryBudget budget = new MemoryBudget(64 << 20);
  private final List<RespSocket> clients = new ArrayList<>();
  private LocalServer local;

  @BeforeEach
  void start() throws Exception {
    local =
        new LocalServer(
            TransportChoice.best(), UserRegistry.open(), ConnectionLimits.DEFAULT, null, budget);
  }

  @AfterEach
  void everythingIsReleased() throws Exception {
    try {
      for (RespSocket client : clients) {
        client.close();
      }
      Eventually.holds("no request memory", () -> usedBytes() == 0);
    } finally {
      local.close();
    }
  }

  private RespSocket client() throws IOException {
    clients.add(local.connect());
    return clients.getLast();
  }

  private long usedBytes() throws Exception {
    return local.onLoop(() -> budget.usedBytes(MemoryBudget.Use.REQUESTS));
  }

  private static String exists(int keys, int keyBytes) {
    String key = "$" + keyBytes + "\r\n" + "k".repeat(keyBytes) + "\r\n";
    return "*" + (keys + 1) + "\r\n$6\r\nEXISTS\r\n" + key.repeat(keys);
  }

  @Test
  void simultaneousLargeRequestsTakeTurns() throws Exception {
    List<String> shapes = List.of(exists(1, 6_000_000), exists(60, 100_000), exists(300_000, 1));
    try (ExecutorService senders = Executors.newCachedThreadPool()) {
      List<Future<String>> replies = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        RespSocket client = client();
        String request = shapes.get(i % shapes.size());
        replies.add(
            senders.submit(
                () -> {
                  client.send(request);
                  return client.reply();
                }));
      }
      while (!replies.stream().allMatch(Future::isDone)) {
        assertTrue(usedBytes() < budget.capacityBytes() / 2 + budget.overdraftBytes());
      }
      for (Future<String> reply : replies) {
        assertEquals(":0|", reply.get());
      }
    }
  }

  @Test
  void aStalledSenderLosesItsMemoryToAWaitingOne() throws Exception {
    assertANewSenderThatStallsIsSkipped();
  }

  private void assertANewSenderThatStallsIsSkipped() throws Exception {
    String request = exists(1, 11_000_000);
    RespSocket stalled = client();
    stalled.send(request.substring(0, 200_000));
    Eventually.holds("granted", () -> usedBytes() > 11_000_000);
    RespSocket waiting = client();
    waiting.send(request);
    assertEquals(":0|", waiting.reply());
    stalled.send(request.substring(200_000));
    assertTrue(stalled.reply().startsWith("-OOM "));
    assertEquals("+PONG|", stalled.ask("PING"));
  }

  /** The sender pauses by itself, because what the kernel drops differs from run to run. */
  @Test
  @Tag("long")
  void aSenderWhoseReceiveBufferHasShrunkHasTimeToRetransmit() throws Exception {
    String request = exists(1, 11_000_000);
    RespSocket sender = stallWithAShrunkBuffer(request);
    RespSocket waiting = client();
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<String> waitingReply = thread.submit(() -> exchange(waiting, request));
      assertThrows(TimeoutException.class, () -> waitingReply.get(4, TimeUnit.SECONDS));

      assertEquals(":0|", exchange(sender, request.substring(200_000)));
      assertEquals(":0|", waitingReply.get());
    }
  }

  @Test
  @Tag("long")
  void aSenderThatNeverRetransmitsLosesItsMemoryBeforeAWaitingOneGivesUp() throws Exception {
    String request = exists(1, 11_000_000);
    RespSocket stalled = stallWithAShrunkBuffer(request);

    assertEquals(":0|", exchange(client(), request));
    assertTrue(exchange(stalled, request.substring(200_000)).startsWith("-OOM "));
  }

  private RespSocket stallWithAShrunkBuffer(String request) throws Exception {
    RespSocket sender = client();
    assertEquals(":0|", exchange(sender, request));
    // This takes as long as a socket keeps its large buffer, so the new clients take that away.
    assertANewSenderThatStallsIsSkipped();
    Eventually.holds("released", () -> usedBytes() < 1_000_000);
    for (int i = 0; i < 8; i++) {
      assertEquals("+PONG|", client().ask("PING"));
    }
    sender.send(request.substring(0, 200_000));
    Eventually.holds("granted", () -> usedBytes() > 11_000_000);
    return sender;
  }

  private static String exchange(RespSocket client, String request) throws IOException {
    client.send(request);
    return client.reply();
  }

  @Test
  void aRequestThatCanNeverFitIsSkippedAndFailsItsTransaction() throws Exception {
    RespSocket client = client();
    // The second one is too large only with the index of its arguments.
    for (String request : List.of(exists(1, 25_000_000), exists(2_000_000, 0))) {
      client.ask("MULTI");
      client.send(request);
      assertTrue(client.reply().startsWith("-OOM "));
      assertTrue(client.ask("EXEC").startsWith("-EXECABORT"));
    }
  }

  @Test
  void manyUnfinishedRequestsStayBoundedAndSmallOnesGetThrough() throws Exception {
    String unfinished = exists(1, 60_000).substring(0, 30_000);
    for (int i = 0; i < 450; i++) {
      client().send(unfinished);
    }
    assertEquals("+OK|", client().ask("SET key value"));
    assertTrue(usedBytes() < budget.capacityBytes() / 2);
  }

  @Test
  void aWaitForTooManyKeysIsRefused() throws Exception {
    RespSocket client = client();
    client.send("*200002\r\n$5\r\nBLPOP\r\n" + "$1\r\n0\r\n".repeat(200_001));
    assertTrue(client.reply().startsWith("-OOM "));
    assertEquals("+PONG|", client.ask("PING"));
  }
}
