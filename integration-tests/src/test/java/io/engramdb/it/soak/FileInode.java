package io.engramdb.it.soak;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.BooleanSupplier;

/** A file whose unsynced sectors reach the disk in any order, or never. */
final class FileInode implements Inode {
  static final int SECTOR_BYTES = 512;

  /** Both arrays have the same number of whole sectors, and zeros after their size. */
  private byte[] visible = new byte[0];

  private byte[] durable = new byte[0];
  private int size;
  private int durableSize;

  /** The smallest size since the last sync. */
  private int smallestSize;

  private final BitSet dirtySectors = new BitSet();

  int size() {
    return size;
  }

  void read(int offset, int length, ByteBuffer target) {
    if (offset < size) {
      target.put(visible, offset, Math.min(length, size - offset));
    }
  }

  void write(int offset, ByteBuffer source) {
    int end = offset + source.remaining();
    resize(Math.max(size, end));
    source.get(visible, offset, end - offset);
    dirtySectors.set(offset / SECTOR_BYTES, Math.ceilDiv(end, SECTOR_BYTES));
  }

  void resize(int newSize) {
    if (newSize > visible.length) {
      int capacity = Math.ceilDiv(newSize + newSize / 2, SECTOR_BYTES) * SECTOR_BYTES;
      visible = Arrays.copyOf(visible, capacity);
      durable = Arrays.copyOf(durable, capacity);
    } else if (newSize < size) {
      Arrays.fill(visible, newSize, size, (byte) 0);
    }
    size = newSize;
    smallestSize = Math.min(smallestSize, size);
  }

  /** As Linux after a failed fsync: the sectors stay readable, but no later sync writes them. */
  void failSync() {
    dirtySectors.clear();
  }

  @Override
  public void sync() {
    writeBack(() -> true);
  }

  @Override
  public void losePower(BooleanSupplier survives) {
    writeBack(survives);
    visible = durable.clone();
    size = durableSize;
  }

  private void writeBack(BooleanSupplier survives) {
    int end = smallestSize;
    if (survives.getAsBoolean()) {
      Arrays.fill(durable, smallestSize, durableSize, (byte) 0);
      durableSize = size;
      end = size;
    }
    for (int i = dirtySectors.nextSetBit(0); i >= 0; i = dirtySectors.nextSetBit(i + 1)) {
      int offset = i * SECTOR_BYTES;
      if (offset < end && survives.getAsBoolean()) {
        System.arraycopy(visible, offset, durable, offset, Math.min(SECTOR_BYTES, end - offset));
      }
    }
    dirtySectors.clear();
    smallestSize = durableSize;
  }
}
