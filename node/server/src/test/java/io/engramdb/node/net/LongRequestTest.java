package io.engramdb.node.net;

import static io.engramdb.node.command.StringValues.MIN_CHUNKED_BYTES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests whose values arrive in chunks, against the budget of a 64 MB heap. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LongRequestTest {
  private final long seed = Seeds.orRandom();
  private final SplittableRandom random = new SplittableRandom(seed);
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
      Eventually.holds("no request memory", () -> requestBytes() == 0);
    } finally {
      local.close();
    }
  }

  private RespSocket client() throws IOException {
    clients.add(local.connect());
    return clients.getLast();
  }

  private long requestBytes() throws Exception {
    return local.onLoop(() -> budget.usedBytes(MemoryBudget.Use.REQUESTS));
  }

  private static String request(String... words) {
    StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return text.toString();
  }

  /** Any bytes, between letters that {@link RespSocket#reply} does not strip. */
  private String value(int length) {
    byte[] bytes = new byte[length - 2];
    random.nextBytes(bytes);
    return "a" + new String(bytes, ISO_8859_1) + "z";
  }

  private String longValue() {
    return value(MIN_CHUNKED_BYTES * random.nextInt(1, 4) + random.nextInt(-2, 3));
  }

  private void assertHolds(RespSocket client, String key, String value) throws IOException {
    client.send(request("GET", key));
    assertTrue(client.reply().equals("$" + value.length() + "|" + value + "|"), "-Dseed=" + seed);
  }

  @Test
  void aPipelineMayBeCutAnywhere() throws Exception {
    RespSocket client = client();
    for (int round = 0; round < 6; round++) {
      String key = longValue();
      List<String> values = List.of(longValue(), longValue(), longValue(), longValue());
      List<String> requests =
          List.of(
              request("SET", "a", values.get(0), "EX", "1000"),
              request("SETNX", "a", longValue()),
              request("MSET", "b", values.get(1), "c", "short", key, values.get(2)),
              request("APPEND", "c", values.get(3)),
              request("MSETEX", "1", "d", "x", longValue()),
              request("PING"));
      for (String request : requests) {
        // Also within the line end of a value.
        int cut = request.length() - random.nextInt(random.nextBoolean() ? 4 : request.length());
        client.send(request.substring(0, cut));
        local.roundTrip();
        client.send(request.substring(cut));
      }
      int length = "short".length() + values.get(3).length();
      for (String reply : List.of("+OK", ":0", "+OK", ":" + length, "-ERR syntax error", "+PONG")) {
        assertEquals(reply + "|", client.reply(), "-Dseed=" + seed);
      }
      assertHolds(client, "a", values.get(0));
      assertHolds(client, "b", values.get(1));
      assertHolds(client, "c", "short" + values.get(3));
      assertHolds(client, key, values.get(2));
    }
  }

  @Test
  void aValueIsInMemoryOnceAndLeavesTheChunksToItsSuccessor() throws Exception {
    RespSocket client = client();
    String request = request("SET", "k", value(400_000));
    long[] allocated = new long[4];
    for (int i = 0; i < allocated.length; i++) {
      long before = local.onLoop(LongRequestTest::allocatedBytes);
      client.send(request);
      assertEquals("+OK|", client.reply());
      allocated[i] = local.onLoop(LongRequestTest::allocatedBytes) - before;
    }
    // What remains are the records and the buffer for the first read.
    assertTrue(allocated[3] < 700_000, allocated[3] + " bytes");
  }

  private static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  @Test
  void aSetNeedsTwiceItsSizeAndALargerOneChangesNothing() throws Exception {
    RespSocket client = client();
    local.onLoop(
        () -> {
          budget.charge(MemoryBudget.Use.DATA, budget.workingBytes() - 17_000_000);
          return 0;
        });
    client.send(request("SET", "k", value(9_000_000)) + request("EXISTS", "k"));
    assertTrue(client.reply().startsWith("-OOM "));
    assertEquals(":0|", client.reply());

    String value = value(8_000_000);
    client.send(request("SET", "k", value) + request("STRLEN", "k"));
    assertEquals("+OK|", client.reply());
    assertEquals(":8000000|", client.reply());
    assertHolds(client, "k", value);
  }

  @Test
  void aVeryLongReplyIsNoCopyAndOutlivesItsValue() throws Exception {
    RespSocket reader = client();
    RespSocket writer = client();
    String value = value(9_000_000);
    writer.send(request("SET", "k", value));
    assertEquals("+OK|", writer.reply());

    long before = local.onLoop(LongRequestTest::allocatedBytes);
    reader.send(request("GET", "k"));
    Eventually.holds(
        "a waiting reply",
        () -> local.onLoop(() -> budget.usedBytes(MemoryBudget.Use.REPLIES)) > 1_000_000);
    assertTrue(local.onLoop(LongRequestTest::allocatedBytes) - before < value.length() / 2);
    assertEquals(":9000000|", writer.ask("SETRANGE k 8999000 changed"));
    assertEquals(":1|", writer.ask("DEL k"));
    writer.send(request("SET", "next", value(4_000_000)));
    assertEquals("+OK|", writer.reply());

    assertTrue(reader.reply().equals("$9000000|" + value + "|"), "-Dseed=" + seed);
  }

  @Test
  void aStalledSenderLosesItsChunksAndStaysInSync() throws Exception {
    String request = request("SET", "k", value(10_500_000));
    RespSocket stalled = client();
    stalled.send(request.substring(0, 200_000));
    Eventually.holds("granted", () -> requestBytes() > 10_500_000);
    RespSocket waiting = client();
    waiting.send(request);
    assertEquals("+OK|", waiting.reply());
    stalled.send(request.substring(200_000));
    assertTrue(stalled.reply().startsWith("-OOM "));
    assertEquals("+PONG|", stalled.ask("PING"));
  }

  @Test
  void requestsThatGrowInStepsTakeTurns() throws Exception {
    String value = value(2_000_000);
    String request = request("MSET", "a", value, "b", value, "c", value);
    try (ExecutorService senders = Executors.newCachedThreadPool()) {
      List<Future<String>> replies = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        RespSocket client = client();
        replies.add(
            senders.submit(
                () -> {
                  client.send(request);
                  return client.reply();
                }));
      }
      for (Future<String> reply : replies) {
        assertEquals("+OK|", reply.get());
      }
    }
    assertHolds(client(), "c", value);
  }
}
