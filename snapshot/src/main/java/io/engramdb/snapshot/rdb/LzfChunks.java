package io.engramdb.snapshot.rdb;

import static io.engramdb.snapshot.rdb.StringSink.CHUNK_BYTES;

import java.io.IOException;
import java.util.Arrays;

/** Decompresses one {@link Lzf} string into chunks, through a window of fixed size. */
final class LzfChunks {
  private final RdbInput input;
  private final StringSink sink;
  private final byte[] window = new byte[Lzf.MAX_DISTANCE + CHUNK_BYTES + Lzf.MAX_MATCH];

  /** The window holds the open chunk between these, and before it what a match may refer to. */
  private int start;

  private int end;

  private int inputLeft;
  private int outputLeft;

  LzfChunks(RdbInput input, int compressedSize, int size, StringSink sink) {
    this.input = input;
    this.sink = sink;
    inputLeft = compressedSize;
    outputLeft = size;
  }

  /** Returns false if the input is damaged. */
  boolean decompress() throws IOException {
    while (inputLeft > 0) {
      int control = readByte();
      if (!(control < Lzf.MAX_LITERALS ? copyLiterals(control + 1) : copyMatch(control))) {
        return false;
      }
      if (end - start >= CHUNK_BYTES) {
        passChunk();
      }
    }
    if (outputLeft == 0 && end > start) {
      sink.add(Arrays.copyOfRange(window, start, end));
    }
    return outputLeft == 0;
  }

  private int readByte() throws IOException {
    inputLeft--;
    return input.readByte();
  }

  private boolean copyLiterals(int length) throws IOException {
    if (length > inputLeft || length > outputLeft) {
      return false;
    }
    input.readFully(window, end, length);
    inputLeft -= length;
    advance(length);
    return true;
  }

  private boolean copyMatch(int control) throws IOException {
    boolean isLong = control >> 5 == Lzf.LONG_LENGTH;
    if (inputLeft < (isLong ? 2 : 1)) {
      return false;
    }
    int length = (control >> 5) + (isLong ? readByte() : 0) + 2;
    int distance = (((control & 0x1f) << 8) | readByte()) + 1;
    if (distance > end || length > outputLeft) {
      return false;
    }
    Lzf.copyWithin(window, end, distance, length);
    advance(length);
    return true;
  }

  private void advance(int length) {
    end += length;
    outputLeft -= length;
  }

  private void passChunk() throws IOException {
    sink.add(Arrays.copyOfRange(window, start, start + CHUNK_BYTES));
    int dropped = Math.max(0, start + CHUNK_BYTES - Lzf.MAX_DISTANCE);
    System.arraycopy(window, dropped, window, 0, end - dropped);
    start += CHUNK_BYTES - dropped;
    end -= dropped;
  }
}
