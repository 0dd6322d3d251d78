package io.engramdb.node.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.resp.RespLimits;
import io.engramdb.node.resp.RespRequestDecoder;
import io.engramdb.node.session.RequestHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A sender's stalls and its request's waits for memory count against separate limits. */
class RequestInputTest {
  private static final int KEY_BYTES = 500_000;
  private static final int PART_BYTES = 200_000;

  /** Offers no chunks, which is all that the input asks of a session. */
  private static final RequestHandler SESSION =
      (RequestHandler)
          Proxy.newProxyInstance(
              RequestHandler.class.getClassLoader(),
              new Class<?>[] {RequestHandler.class},
              (_, _, _) -> null);

  private final MemoryBudget memory = new MemoryBudget(64 << 20);
  private final InputBudget budget = new InputBudget(memory, Runnable::run);
  private final RequestInput.Scratch scratch = new RequestInput.Scratch();
  private final Sender oldest = new Sender();
  private final Sender younger = new Sender();
  private long replyBytes;

  @BeforeEach
  void bothRequestsHoldMemoryAndNoneIsLeft() {
    memory.track(MemoryBudget.Use.REPLIES, () -> replyBytes);
    assertTrue(oldest.send(PART_BYTES));
    assertTrue(younger.send(PART_BYTES));
    replyBytes = memory.availableBytes();
    assertFalse(oldest.send(KEY_BYTES));
    // The first check accounts for the bytes that have arrived.
    assertNull(younger.input.skipIfOverdue(0, false));
  }

  @Test
  void aStallDoesNotCountAsObstruction() {
    assertNull(younger.input.skipIfOverdue(10_000, true));
    assertFalse(younger.send(KEY_BYTES));

    assertNull(younger.input.skipIfOverdue(2000, true));
    assertEquals(Overdue.OBSTRUCTED, younger.input.skipIfOverdue(1, true));
  }

  @Test
  void aWaitForMemoryGivesTheSenderItsWholeTimeAgain() {
    assertTrue(younger.send(KEY_BYTES - PART_BYTES));
    assertNull(younger.input.skipIfOverdue(0, false));
    assertNull(younger.input.skipIfOverdue(1500, false));
    assertFalse(younger.send(1000));
    assertNull(younger.input.skipIfOverdue(1500, false));
    replyBytes = 0;
    assertTrue(younger.send(1));

    assertNull(younger.input.skipIfOverdue(2000, false));
    assertEquals(Overdue.STALLED, younger.input.skipIfOverdue(1, false));
  }

  @Test
  void anObstructionCountsFromZeroAfterTheRequestHasResumed() {
    assertFalse(younger.send(KEY_BYTES));
    assertNull(younger.input.skipIfOverdue(1500, false));
    long scarceBytes = replyBytes;
    replyBytes = 0;
    assertTrue(younger.send(1));
    assertNull(younger.input.skipIfOverdue(0, false));
    replyBytes = scarceBytes;
    assertFalse(younger.send(KEY_BYTES + PART_BYTES));

    assertNull(younger.input.skipIfOverdue(2000, false));
    assertEquals(Overdue.OBSTRUCTED, younger.input.skipIfOverdue(1, false));
  }

  /** Sends a request with three long keys, each of which needs a grant. */
  private final class Sender {
    private final RespRequestDecoder decoder = new RespRequestDecoder();
    private final RequestInput input = new RequestInput(decoder, scratch, budget, () -> {});
    private final ByteBuf request;

    Sender() {
      String key = "$" + KEY_BYTES + "\r\n" + "k".repeat(KEY_BYTES) + "\r\n";
      request = Unpooled.copiedBuffer("*4\r\n$6\r\nEXISTS\r\n" + key.repeat(3), US_ASCII);
    }

    /** Returns false if the request waits for memory. */
    boolean send(int bytes) {
      request.writerIndex(request.readerIndex() + bytes);
      while (request.isReadable()) {
        if (!input.fill(request, Long.MAX_VALUE, SESSION)) {
          return false;
        }
        decoder.next(true, RespLimits.DEFAULT);
        input.settle();
      }
      return true;
    }
  }
}
