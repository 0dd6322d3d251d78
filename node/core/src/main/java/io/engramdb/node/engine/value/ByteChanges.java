package io.engramdb.node.engine.value;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** The overwritten ranges of one array, without an object for each: a sketch changes many. */
@NullMarked
final class ByteChanges implements ValueLoan.Step {
  private final byte[] array;

  /** The offset and length of each range. */
  private int[] ranges = new int[16];

  private int count;

  /** The other content of all ranges, concatenated. */
  private byte[] contents = new byte[32];

  private int contentBytes;

  ByteChanges(byte[] array) {
    this.array = array;
  }

  /** The memory for one range, with spare room. */
  static long heapBytesOf(int length) {
    return 2 * (2L * Integer.BYTES + length);
  }

  int count() {
    return count;
  }

  void save(int from, int length) {
    if (2 * count == ranges.length) {
      ranges = Arrays.copyOf(ranges, 2 * ranges.length);
    }
    if (contentBytes + length > contents.length) {
      contents = Arrays.copyOf(contents, Math.max(contentBytes + length, 2 * contents.length));
    }
    System.arraycopy(array, from, contents, contentBytes, length);
    contentBytes += length;
    ranges[2 * count] = from;
    ranges[2 * count + 1] = length;
    count++;
  }

  @Override
  public void undo() {
    int at = contentBytes;
    for (int range = count - 1; range >= 0; range--) {
      at -= ranges[2 * range + 1];
      swap(range, at);
    }
  }

  @Override
  public void redo() {
    int at = 0;
    for (int range = 0; range < count; range++) {
      swap(range, at);
      at += ranges[2 * range + 1];
    }
  }

  private void swap(int range, int at) {
    int from = ranges[2 * range];
    for (int i = 0; i < ranges[2 * range + 1]; i++) {
      byte present = array[from + i];
      array[from + i] = contents[at + i];
      contents[at + i] = present;
    }
  }
}
