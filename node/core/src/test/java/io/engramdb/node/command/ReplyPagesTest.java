package io.engramdb.node.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.engramdb.node.resp.RespReplyWriter;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReplyPagesTest {
  private final MemoryBudget budget = new MemoryBudget(256 << 20);
  private final CommandMemory memory = new CommandMemory(budget);
  private final ReplyPages pages = new ReplyPages(memory);
  private final SplittableRandom random = new SplittableRandom(1);

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private long used() {
    return budget.usedBytes(MemoryBudget.Use.REPLIES);
  }

  private static byte[] take(ReplyBuffer buffer, int length) {
    ByteArrayOutputStream taken = new ByteArrayOutputStream();
    buffer.take(length, taken::write);
    return taken.toByteArray();
  }

  @Test
  void readersOfOneValueShareOneCopyThatLaterChangesDoNotReach() {
    byte[] value = bytes(4 << 20);
    byte[] original = value.clone();
    List<ReplyBuffer> readers = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      ReplyBuffer buffer = new ReplyBuffer(pages);
      buffer.append(bytes(i), 0, i);
      buffer.append(value, 0, value.length);
      readers.add(buffer);
    }
    Arrays.fill(value, (byte) 0);
    assertTrue(used() < value.length * 1.05, used() + " bytes");
    for (ReplyBuffer reader : readers) {
      reader.take(reader.sizeBytes() - value.length);
      assertArrayEquals(original, take(reader, value.length));
      reader.release();
    }
    assertEquals(0, used());
  }

  @Test
  void aReplyThatDoesNotFitIsRefusedAndLeavesEarlierOnes() {
    ReplyBuffer buffer = new ReplyBuffer(pages);
    byte[] earlier = bytes(100);
    buffer.append(earlier, 0, earlier.length);
    budget.charge(MemoryBudget.Use.DATA, budget.availableBytes() - (1 << 20));
    byte[] value = bytes(2 << 20);
    memory.begin(() -> false, false);
    buffer.limit(Long.MAX_VALUE);
    assertThrows(MemoryBudget.Exceeded.class, () -> buffer.append(value, 0, value.length));
    buffer.truncate(earlier.length);
    assertArrayEquals(earlier, take(buffer, buffer.sizeBytes()));
  }

  @Test
  void aPagedBufferHoldsWhatOneArrayWould() {
    ReplyBuffer paged = new ReplyBuffer(pages);
    ReplyBuffer plain = new ReplyBuffer();
    RespReplyWriter writer = new Resp2ReplyWriter();
    for (int round = 0; round < 300; round++) {
      for (ReplyBuffer buffer : List.of(paged, plain)) {
        writer.target(buffer);
        write(writer, new SplittableRandom(round), 0);
      }
      assertEquals(plain.sizeBytes(), paged.sizeBytes());
      int length = random.nextBoolean() ? plain.sizeBytes() : random.nextInt(plain.sizeBytes() + 1);
      assertArrayEquals(take(plain, length), take(paged, length), "round " + round);
    }
    paged.release();
    assertEquals(0, used());
  }

  private static void write(ReplyWriter writer, SplittableRandom choices, int depth) {
    int start = writer.mark();
    if (depth < 2 && choices.nextBoolean()) {
      int mark = writer.beginArray();
      int count = choices.nextInt(15);
      for (int i = 0; i < count; i++) {
        write(writer, choices, depth + 1);
      }
      writer.endArray(mark, count);
    } else {
      byte[] value = new byte[(int) Math.pow(200_000, choices.nextDouble())];
      choices.nextBytes(value);
      if (choices.nextBoolean()) {
        writer.bulk(value);
      } else {
        writer.encoded(value);
      }
    }
    if (choices.nextInt(8) == 0) {
      writer.rewind(start);
      writer.error(CommandError.SYNTAX);
    }
  }
}
