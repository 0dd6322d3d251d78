package io.engramdb.node.search.columns;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Writes the structures of an index for {@link ImageReader}, in large pieces. */
public final class ImageWriter {
  static final int BUFFER_BYTES = 64 << 10;

  private final OutputStream out;
  private final Runnable pause;
  private final ByteBuffer buffer =
      ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);

  /** The pause runs after each piece. It may throw, but must not change what is being written. */
  public ImageWriter(OutputStream out, Runnable pause) {
    this.out = out;
    this.pause = pause;
  }

  public void writeInt(int value) throws IOException {
    room(Integer.BYTES).putInt(value);
  }

  public void writeLong(long value) throws IOException {
    room(Long.BYTES).putLong(value);
  }

  /** Writes an array with its length. */
  public void writeBytes(byte[] values) throws IOException {
    writeInt(values.length);
    for (int at = 0; at < values.length; ) {
      int count = Math.min(values.length - at, room(1).remaining());
      buffer.put(values, at, count);
      at += count;
    }
  }

  /** Writes the first elements of an array, without their number. */
  public void writeInts(int[] values, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      writeInt(values[i]);
    }
  }

  /** As {@link #writeInts}. */
  public void writeLongs(long[] values, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      writeLong(values[i]);
    }
  }

  public void flush() throws IOException {
    out.write(buffer.array(), 0, buffer.position());
    buffer.clear();
  }

  private ByteBuffer room(int bytes) throws IOException {
    if (buffer.remaining() < bytes) {
      flush();
      pause.run();
    }
    return buffer;
  }
}
