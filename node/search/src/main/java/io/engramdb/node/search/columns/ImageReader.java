package io.engramdb.node.search.columns;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads what {@link ImageWriter} has written. The caller has verified that it is intact. */
public final class ImageReader {
  private final InputStream in;
  private final ByteBuffer buffer =
      ByteBuffer.allocate(ImageWriter.BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN).flip();

  public ImageReader(InputStream in) {
    this.in = in;
  }

  public int readInt() throws IOException {
    return require(Integer.BYTES).getInt();
  }

  public long readLong() throws IOException {
    return require(Long.BYTES).getLong();
  }

  public byte[] readBytes() throws IOException {
    byte[] values = new byte[readInt()];
    for (int at = 0; at < values.length; ) {
      int count = Math.min(values.length - at, require(1).remaining());
      buffer.get(values, at, count);
      at += count;
    }
    return values;
  }

  /** Fills the first elements of an array. */
  public void readInts(int[] values, int count) throws IOException {
    for (int at = 0; at < count; ) {
      int piece = Math.min(count - at, require(Integer.BYTES).remaining() / Integer.BYTES);
      buffer.asIntBuffer().get(values, at, piece);
      buffer.position(buffer.position() + piece * Integer.BYTES);
      at += piece;
    }
  }

  /** As {@link #readInts}. */
  public void readLongs(long[] values, int count) throws IOException {
    for (int at = 0; at < count; ) {
      int piece = Math.min(count - at, require(Long.BYTES).remaining() / Long.BYTES);
      buffer.asLongBuffer().get(values, at, piece);
      buffer.position(buffer.position() + piece * Long.BYTES);
      at += piece;
    }
  }

  private ByteBuffer require(int bytes) throws IOException {
    if (buffer.remaining() < bytes) {
      buffer.compact();
      int read = in.readNBytes(buffer.array(), buffer.position(), buffer.remaining());
      buffer.position(buffer.position() + read).flip();
      if (buffer.remaining() < bytes) {
        throw new EOFException();
      }
    }
    return buffer;
  }
}
