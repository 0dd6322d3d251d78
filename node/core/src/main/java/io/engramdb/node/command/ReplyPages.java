package io.engramdb.node.command;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget.Use;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The immutable pages that large replies consist of. Pages with equal content are stored once, so
 * all readers of one value, and all receivers of one message, share one copy of it. Comparing the
 * content works for every data type and leaves the engine free to change values in place. Shard
 * thread only.
 */
public final class ReplyPages {
  /** The size of a full page; with its header, 32 of them fill a collector region. */
  public static final int PAGE_BYTES = (64 << 10) - 64;

  /** The page object, its table entry and its place in a queue. */
  private static final int OVERHEAD_BYTES = 96;

  /** A reference-counted piece of a reply. */
  public final class Page {
    private final byte[] bytes;
    private final int checksum;
    private int references = 1;

    private Page(byte[] bytes, int checksum) {
      this.bytes = bytes;
      this.checksum = checksum;
    }

    /** The content, which must not be changed. */
    public byte[] bytes() {
      return bytes;
    }

    /** Drops one reference. */
    public void release() {
      if (--references == 0) {
        byChecksum.remove(checksum, this);
        usedBytes -= bytes.length + OVERHEAD_BYTES;
      }
    }
  }

  private final CommandMemory memory;
  private final Map<Integer, Page> byChecksum = new HashMap<>();
  private final CRC32C crc = new CRC32C();
  private long usedBytes;

  public ReplyPages(CommandMemory memory) {
    this.memory = memory;
    memory.budget().track(Use.REPLIES, () -> usedBytes);
  }

  /** Whether replies take so much that clients get backpressure early and keep no idle buffer. */
  public boolean isScarce() {
    return usedBytes > memory.budget().heapBytes() / 32;
  }

  /** Records a change in the size of a buffer's own array. */
  void charge(long bytes) {
    usedBytes += bytes;
  }

  /**
   * A page with this content; the caller owns one reference.
   *
   * @param refusable whether a new page is requested from {@link CommandMemory}, which may throw
   */
  Page of(byte[] source, int offset, int length, boolean refusable) {
    crc.reset();
    crc.update(source, offset, length);
    int checksum = (int) crc.getValue();
    Page known = byChecksum.get(checksum);
    if (known != null
        && Arrays.equals(known.bytes, 0, known.bytes.length, source, offset, offset + length)) {
      known.references++;
      return known;
    }
    reserve(length, refusable);
    Page page = new Page(Arrays.copyOfRange(source, offset, offset + length), checksum);
    byChecksum.put(checksum, page);
    return page;
  }

  /** As {@link #of(byte[], int, int, boolean)}, for a part of a long string. */
  Page of(ChunkedBytes source, int from, int length, boolean refusable) {
    crc.reset();
    source.forEach(from, length, crc::update);
    int checksum = (int) crc.getValue();
    Page known = byChecksum.get(checksum);
    if (known != null
        && known.bytes.length == length
        && source.matches(from, known.bytes, 0, length)) {
      known.references++;
      return known;
    }
    reserve(length, refusable);
    Page page = new Page(source.toArray(from, length), checksum);
    byChecksum.put(checksum, page);
    return page;
  }

  /** As {@link #of}, for a page that keeps this array and that no other reply shares. */
  Page adopt(byte[] bytes, boolean refusable) {
    reserve(bytes.length, refusable);
    return new Page(bytes, 0);
  }

  private void reserve(int length, boolean refusable) {
    if (refusable) {
      memory.require(length);
    }
    usedBytes += length + OVERHEAD_BYTES;
  }
}
