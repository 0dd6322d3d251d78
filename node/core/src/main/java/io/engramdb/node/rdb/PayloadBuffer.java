package io.engramdb.node.rdb;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.MemoryBudget;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Collects a payload of unknown size in pages, and reserves each page before it allocates it. */
@NullMarked
final class PayloadBuffer extends OutputStream {
  private static final int FIRST_PAGE_BYTES = 256;
  private static final int MAX_PAGE_BYTES = 32 << 10;
  private static final int MAX_PAYLOAD_BYTES = Integer.MAX_VALUE - MAX_PAGE_BYTES;

  private final CommandMemory memory;
  private final List<byte[]> pages = new ArrayList<>();
  private byte[] page = new byte[0];
  private int filled;
  private int sizeBytes;

  private PayloadBuffer(CommandMemory memory) {
    this.memory = memory;
  }

  /**
   * Returns what the encoder writes. Only the result stays reserved.
   *
   * @param workingBytes what the encoder needs while it runs
   */
  static byte[] collect(CommandMemory memory, long workingBytes, Consumer<OutputStream> encoder) {
    long mark = memory.reservedBytes();
    memory.reserve(workingBytes);
    PayloadBuffer buffer = new PayloadBuffer(memory);
    encoder.accept(buffer);
    memory.releaseTo(memory.reservedBytes() - workingBytes);
    long payloadBytes = HeapCost.ofTable(buffer.sizeBytes);
    memory.reserve(payloadBytes);
    byte[] payload = buffer.join();
    memory.releaseTo(mark + payloadBytes);
    return payload;
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (length > MAX_PAYLOAD_BYTES - sizeBytes) {
      throw MemoryBudget.Exceeded.permanently();
    }
    for (int done = 0; done < length; ) {
      if (filled == page.length) {
        addPage();
      }
      int piece = Math.min(length - done, page.length - filled);
      System.arraycopy(bytes, offset + done, page, filled, piece);
      filled += piece;
      done += piece;
      sizeBytes += piece;
    }
  }

  private void addPage() {
    // Joining holds the pages and the payload at once.
    memory.expect(2L * sizeBytes);
    int length = Math.clamp(sizeBytes, FIRST_PAGE_BYTES, MAX_PAGE_BYTES);
    memory.reserve(HeapCost.ofArray(length));
    page = new byte[length];
    pages.add(page);
    filled = 0;
  }

  private byte[] join() {
    byte[] whole = new byte[sizeBytes];
    int at = 0;
    for (byte[] each : pages) {
      int length = Math.min(each.length, sizeBytes - at);
      System.arraycopy(each, 0, whole, at, length);
      at += length;
    }
    return whole;
  }
}
