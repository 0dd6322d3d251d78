package io.engramdb.node.command;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget.Use;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The immutable pages that large replies consist of. Pages with equal content are stored once, so
 * all readers of one value, and all receivers of one message, share one copy of it. Comparing the
 * content works for every data type and leaves the engine free to change values in place. Shard
 * thread only.
 *
 * <p>A page of a very long string pins its chunks instead of copying them. It is charged like a
 * copy, because it may outlive the string.
 */
public final class ReplyPages {
  /** The size of a full page; with its header, 32 of them fill a collector region. */
  public static final int PAGE_BYTES = (64 << 10) - 64;

  /** The page object, its table entry and its place in a queue. */
  private static final int OVERHEAD_BYTES = 96;

  private static final byte[] NONE = {};

  /** A reference-counted piece of a reply. */
  public final class Page {
    private final byte[] bytes;
    private final ChunkedBytes.@Nullable Pin pin;
    private final int length;
    private final int checksum;
    private int references = 1;

    private Page(byte[] bytes, int checksum) {
      this.bytes = bytes;
      this.checksum = checksum;
      pin = null;
      length = bytes.length;
    }

    /** A page of the last bytes of a pin. */
    private Page(ChunkedBytes.Pin pin, int length, int checksum) {
      this.pin = pin;
      this.length = length;
      this.checksum = checksum;
      bytes = NONE;
    }

    public int length() {
      return length;
    }

    /** The content, which must not be changed. It may be a copy. */
    public byte[] bytes() {
      return pin == null ? bytes : pin.bytes().toArray(pin.bytes().length() - length, length);
    }

    /** Passes the content without a copy. */
    public void forEach(ChunkedBytes.PieceVisitor visitor) {
      if (pin == null) {
        visitor.piece(bytes, 0, length);
      } else {
        pin.bytes().forEach(pin.bytes().length() - length, length, visitor);
      }
    }

    /** Drops one reference. */
    public void release() {
      if (--references == 0) {
        byChecksum.remove(checksum, this);
        usedBytes -= length + OVERHEAD_BYTES;
        if (pin != null) {
          pin.close();
        }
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
        && Arrays.equals(known.bytes(), 0, known.length, source, offset, offset + length)) {
      known.references++;
      return known;
    }
    reserve(length, refusable);
    Page page = new Page(Arrays.copyOfRange(source, offset, offset + length), checksum);
    byChecksum.put(checksum, page);
    return page;
  }

  /** As {@link #of(byte[], int, int, boolean)}, for a part of a long string. */
  Page of(ChunkedBytes source, int from, int length, boolean pins, boolean refusable) {
    crc.reset();
    source.forEach(from, length, crc::update);
    int checksum = (int) crc.getValue();
    Page known = byChecksum.get(checksum);
    if (known != null && known.length == length && source.matches(from, known.bytes(), 0, length)) {
      known.references++;
      return known;
    }
    reserve(length, refusable);
    Page page =
        pins
            ? new Page(source.pin(from, length), length, checksum)
            : new Page(source.toArray(from, length), checksum);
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
