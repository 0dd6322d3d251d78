package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.EncodedReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reply of one part, kept until all parts are answered. It grows in chunks as it arrives, so a
 * paused link takes no memory for the rest.
 */
final class CollectedReply {
  private static final int CHUNK_BYTES = 16 << 10;

  private final byte[] @Nullable [] chunks;
  private final int size;
  private int written;
  private int position;

  CollectedReply(int size) {
    this.size = size;
    chunks = new byte[Math.ceilDiv(size, CHUNK_BYTES)][];
  }

  static CollectedReply of(byte[] bytes) {
    CollectedReply reply = new CollectedReply(bytes.length);
    reply.append(bytes, 0, bytes.length);
    return reply;
  }

  /** Returns the bytes that this call has allocated. */
  int append(byte[] bytes, int offset, int length) {
    int allocated = 0;
    for (int done = 0; done < length; ) {
      int at = written % CHUNK_BYTES;
      if (at == 0) {
        chunks[written / CHUNK_BYTES] = new byte[Math.min(CHUNK_BYTES, size - written)];
        allocated += chunkAt(written).length;
      }
      int count = Math.min(length - done, CHUNK_BYTES - at);
      System.arraycopy(bytes, offset + done, chunkAt(written), at, count);
      written += count;
      done += count;
    }
    return allocated;
  }

  private byte[] chunkAt(int index) {
    return requireNonNull(chunks[index / CHUNK_BYTES]);
  }

  private byte byteAt(int index) {
    return chunkAt(index)[index % CHUNK_BYTES];
  }

  /** The first chunk, which contains the headers of an array. */
  byte[] start() {
    return chunkAt(0);
  }

  /** The whole reply in one array. */
  byte[] bytes() {
    if (chunks.length == 1) {
      return start();
    }
    byte[] all = new byte[size];
    for (int at = 0; at < size; at += CHUNK_BYTES) {
      System.arraycopy(chunkAt(at), 0, all, at, chunkAt(at).length);
    }
    return all;
  }

  /** The reply from an index within its {@link #start}, without copying the other chunks. */
  List<byte[]> piecesFrom(int index) {
    List<byte[]> pieces = new ArrayList<>(chunks.length);
    pieces.add(Arrays.copyOfRange(start(), index, start().length));
    for (int at = CHUNK_BYTES; at < size; at += CHUNK_BYTES) {
      pieces.add(chunkAt(at));
    }
    return pieces;
  }

  /** Starts to read the elements of an array, and returns their total size. */
  int skipHeader() {
    position = EncodedReply.lineEnd(start(), 0);
    return size - position;
  }

  /** The encoded size of the next element, which is a bulk string or null. */
  int nextElementBytes() {
    boolean isString = byteAt(position) == '$' && byteAt(position + 1) != '-';
    int length = 0;
    int at = position + 1;
    for (; byteAt(at) != '\r'; at++) {
      length = 10 * length + byteAt(at) - '0';
    }
    return at + 2 - position + (isString ? length + 2 : 0);
  }

  void read(byte[] into, int offset, int length) {
    for (int done = 0; done < length; ) {
      int at = position % CHUNK_BYTES;
      int count = Math.min(length - done, CHUNK_BYTES - at);
      System.arraycopy(chunkAt(position), at, into, offset + done, count);
      position += count;
      done += count;
    }
  }
}
