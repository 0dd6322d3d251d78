package io.engramdb.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Bytes that one connection has received but cannot decode yet. They are kept in small chunks, so
 * growth copies nothing and draining frees memory at once. Event loop only.
 */
final class InputBacklog {

  private static final int MIN_CHUNK_BYTES = 256;

  /** With its header, a chunk of this size divides a collector region evenly. */
  private static final int MAX_CHUNK_BYTES = 32 * 1024 - 16;

  private static final int CHUNK_OVERHEAD_BYTES = 96;

  /** This much can arrive without the budget being asked, and counts as a small buffer. */
  private static final int SMALL_BYTES = 2 * RequestInput.MAX_READ_BYTES;

  private final InputBudget budget;
  private final ArrayDeque<ByteBuf> chunks = new ArrayDeque<>(0);
  private long sizeBytes;
  private long costBytes;

  InputBacklog(InputBudget budget) {
    this.budget = budget;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  boolean isEmpty() {
    return sizeBytes == 0;
  }

  /** Appends all readable bytes. */
  void add(ByteBuf bytes) {
    sizeBytes += bytes.readableBytes();
    while (bytes.isReadable()) {
      ByteBuf last = chunks.peekLast();
      if (last == null || !last.isWritable()) {
        int size = Math.clamp(sizeBytes, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES);
        last = Unpooled.wrappedBuffer(new byte[size]).clear();
        chunks.add(last);
        setCost(costBytes + size + CHUNK_OVERHEAD_BYTES);
      }
      last.writeBytes(bytes, Math.min(bytes.readableBytes(), last.writableBytes()));
    }
  }

  /** The oldest bytes, or null if there are none. Reading from it requires {@link #consumed}. */
  @Nullable ByteBuf first() {
    return chunks.peekFirst();
  }

  /** That many bytes were read from {@link #first}. */
  void consumed(int bytes) {
    sizeBytes -= bytes;
    if (!chunks.getFirst().isReadable()) {
      setCost(costBytes - chunks.removeFirst().capacity() - CHUNK_OVERHEAD_BYTES);
    }
  }

  void clear() {
    chunks.clear();
    sizeBytes = 0;
    setCost(0);
  }

  private void setCost(long newCostBytes) {
    long smallChange = Math.min(newCostBytes, SMALL_BYTES) - Math.min(costBytes, SMALL_BYTES);
    budget.chargeSmall(smallChange);
    budget.chargeBacklog(newCostBytes - costBytes - smallChange);
    costBytes = newCostBytes;
  }
}
