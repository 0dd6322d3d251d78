package io.engramdb.snapshot.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Writes the same bytes as {@link RdbOutput#writeBlob} for a string in chunks, without joining
 * them. It keeps the chunks until the end, because a string that does not shrink is written as it
 * is.
 */
@NullMarked
final class CompressingSink implements StringSink {
  private static final int WINDOW_BYTES = Lzf.MAX_DISTANCE + 3 * CHUNK_BYTES;

  private final RdbOutput output;
  private final int length;
  private final List<byte[]> chunks = new ArrayList<>();

  CompressingSink(RdbOutput output, int length) {
    this.output = output;
    this.length = length;
  }

  @Override
  public void add(byte[] chunk) {
    chunks.add(chunk);
  }

  @Override
  public void end() throws IOException {
    if (!output.writeCompressed(length, this::compress)) {
      output.writeLength(length);
      for (byte[] chunk : chunks) {
        output.writeRaw(chunk, chunk.length);
      }
    }
  }

  private int compress(Lzf lzf, byte[] out, int maxSize) {
    byte[] window = new byte[Math.min(length, WINDOW_BYTES)];
    int end = 0;
    lzf.begin(0, length);
    for (byte[] chunk : chunks) {
      if (chunk.length > window.length - end) {
        int dropped = lzf.advance(window, end, out, maxSize);
        if (dropped < 0) {
          return 0;
        }
        end -= dropped;
        System.arraycopy(window, dropped, window, 0, end);
      }
      System.arraycopy(chunk, 0, window, end, chunk.length);
      end += chunk.length;
    }
    return lzf.finish(window, 0, end, out, maxSize);
  }
}
