package io.engramdb.node.script;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Numbers;
import java.util.Arrays;

/** A growing array of bytes, for libraries that build strings. */
final class ByteSink {

  static final CommandError TOO_LONG =
      CommandError.err("string exceeds maximum allowed size (proto-max-bulk-len)");

  private static final int INITIAL_BYTES = 256;

  private final Lua lua;
  private final int maxBytes;
  private byte[] array = new byte[INITIAL_BYTES];
  private int size;

  /** Throws {@link #TOO_LONG} instead of growing beyond {@link Lua#maxBytes}. */
  ByteSink(Lua lua) {
    this.lua = lua;
    this.maxBytes = lua.maxBytes();
  }

  void write(int value) {
    reserve(1);
    array[size++] = (byte) value;
  }

  void write(byte[] bytes) {
    write(bytes, 0, bytes.length);
  }

  void write(byte[] bytes, int offset, int length) {
    reserve(length);
    System.arraycopy(bytes, offset, array, size, length);
    size += length;
  }

  void write(String ascii) {
    reserve(ascii.length());
    for (int i = 0; i < ascii.length(); i++) {
      array[size++] = (byte) ascii.charAt(i);
    }
  }

  void writeDecimal(long value) {
    reserve(Numbers.lengthOf(value));
    size = Numbers.write(value, array, size);
  }

  /** Writes the lowest bytes of a value, the highest of them first. */
  void writeBigEndian(long value, int bytes) {
    for (int i = bytes - 1; i >= 0; i--) {
      write((int) (i >= Long.BYTES ? 0 : value >>> 8 * i));
    }
  }

  /** Writes the bytes between two addresses. */
  void writeNative(long from, long to) {
    int length = Math.toIntExact(to - from);
    reserve(length);
    Lua.appendString(from, array, size, length);
    size += length;
  }

  void clear() {
    size = 0;
  }

  int size() {
    return size;
  }

  /** Pushes the content as a Lua string. */
  void push(long stack) {
    lua.push(stack, array, 0, size);
  }

  private void reserve(int more) {
    if (more > maxBytes - size) {
      throw TOO_LONG;
    }
    if (array.length - size < more) {
      grow(more);
    }
  }

  private void grow(int more) {
    int doubled = (int) Math.min(maxBytes, 2L * array.length);
    int capacity = Math.max(doubled, size + more);
    lua.memory().require(capacity);
    lua.memory().reserve((long) capacity - array.length);
    array = Arrays.copyOf(array, capacity);
  }
}
