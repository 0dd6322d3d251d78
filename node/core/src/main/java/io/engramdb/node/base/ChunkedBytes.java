package io.engramdb.node.base;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A long byte string in arrays of {@link #CHUNK_BYTES}; the last one may be shorter. One thread
 * owns it. Readers that outlast a change take a {@link Pin}, and the owner then copies each chunk
 * before it first writes to it.
 */
@NullMarked
public final class ChunkedBytes {
  public static final int CHUNK_BYTES = 8 << 10;

  private static final byte[][] RECYCLED = {};

  /** Receives consecutive pieces of a string, and must not change them. */
  @FunctionalInterface
  public interface PieceVisitor {
    void piece(byte[] array, int offset, int length);
  }

  /** The pins that may refer to the same chunks. */
  private static final class Sharing {
    final AtomicInteger openPins = new AtomicInteger();

    /** Whether a string that can change has these chunks. */
    boolean hasOwner;
  }

  /** May have unused places at its end. The last chunk has only zeros after the string's end. */
  private byte[][] chunks;

  private int length;
  private @Nullable Sharing sharing;

  /** The chunks that were made since the newest pin. */
  private @Nullable BitSet unshared;

  private ChunkedBytes(byte[][] chunks, int length) {
    this.chunks = chunks;
    this.length = length;
  }

  public static ChunkedBytes copyOf(byte[] source, int offset, int length, ChunkPool pool) {
    Builder builder = new Builder(length, pool);
    builder.add(source, offset, length);
    return builder.build();
  }

  public static ChunkedBytes zeros(int length, ChunkPool pool) {
    byte[][] chunks = new byte[chunkCount(length)][];
    Arrays.setAll(chunks, i -> pool.zeros(chunkLength(i, length)));
    return new ChunkedBytes(chunks, length);
  }

  /** An upper bound on the heap that a new string of this length takes. */
  public static long heapBytesOf(long length) {
    long perChunk = HeapCost.ofArray(CHUNK_BYTES) - CHUNK_BYTES + Long.BYTES;
    return length + perChunk * (length / CHUNK_BYTES + 4);
  }

  private static int chunkCount(int length) {
    return Math.ceilDiv(length, CHUNK_BYTES);
  }

  private static int chunkLength(int index, int length) {
    return Math.min(CHUNK_BYTES, length - index * CHUNK_BYTES);
  }

  // --- reading

  public int length() {
    return length;
  }

  /** The length that it can reach without another array. */
  public int capacity() {
    int last = chunkCount(length) - 1;
    return last < 0 ? 0 : last * CHUNK_BYTES + chunks[last].length;
  }

  /** The references in the table of chunks. */
  public int tableLength() {
    return chunks.length;
  }

  /** The heap of the chunks, without their table. */
  public long chunkHeapBytes() {
    int rest = capacity() % CHUNK_BYTES;
    return capacity() / CHUNK_BYTES * HeapCost.ofArray(CHUNK_BYTES)
        + (rest == 0 ? 0 : HeapCost.ofArray(rest));
  }

  /** The array that has the byte at this position, at {@code position % CHUNK_BYTES}. */
  public byte[] chunkAt(int position) {
    return chunks[Objects.checkIndex(position, length) / CHUNK_BYTES];
  }

  public void forEach(PieceVisitor visitor) {
    forEach(0, length, visitor);
  }

  public void forEach(int from, int count, PieceVisitor visitor) {
    int end = Objects.checkFromIndexSize(from, count, length) + count;
    for (int at = from; at < end; at += pieceLength(at, end)) {
      visitor.piece(chunks[at / CHUNK_BYTES], at % CHUNK_BYTES, pieceLength(at, end));
    }
  }

  /** The bytes from this position to the end of its chunk, or to an earlier end. */
  public static int pieceLength(int position, int end) {
    return Math.min(end - position, CHUNK_BYTES - position % CHUNK_BYTES);
  }

  public void copyTo(int from, byte[] target, int offset, int count) {
    int end = Objects.checkFromIndexSize(from, count, length) + count;
    for (int at = from; at < end; at += pieceLength(at, end)) {
      System.arraycopy(
          chunks[at / CHUNK_BYTES],
          at % CHUNK_BYTES,
          target,
          offset + (at - from),
          pieceLength(at, end));
    }
  }

  public byte[] toArray(int from, int count) {
    byte[] array = new byte[count];
    copyTo(from, array, 0, count);
    return array;
  }

  /** Whether that many bytes from a position on equal those of an array. */
  public boolean matches(int from, byte[] other, int offset, int count) {
    int end = Objects.checkFromIndexSize(from, count, length) + count;
    for (int at = from; at < end; at += pieceLength(at, end)) {
      int own = at % CHUNK_BYTES;
      int theirs = offset + (at - from);
      int piece = pieceLength(at, end);
      if (!Arrays.equals(chunkAt(at), own, own + piece, other, theirs, theirs + piece)) {
        return false;
      }
    }
    return true;
  }

  /** A copy that shares nothing with this string. */
  public ChunkedBytes copy() {
    Builder builder = new Builder(length, ChunkPool.NONE);
    forEach(builder::add);
    return builder.build();
  }

  // --- writing

  /** Overwrites bytes within the string. */
  public void write(int from, byte[] source, int offset, int count) {
    int end = Objects.checkFromIndexSize(from, count, length) + count;
    for (int at = from; at < end; at += pieceLength(at, end)) {
      byte[] chunk = writable(at / CHUNK_BYTES);
      System.arraycopy(source, offset + (at - from), chunk, at % CHUNK_BYTES, pieceLength(at, end));
    }
  }

  private byte[] writable(int index) {
    if (isShared(index)) {
      setOwn(index, chunks[index].clone());
    }
    return chunks[index];
  }

  private void setOwn(int index, byte[] chunk) {
    chunks[index] = chunk;
    if (isPinned()) {
      if (unshared == null) {
        unshared = new BitSet();
      }
      unshared.set(index);
    }
  }

  /** Adds zeros at the end. The last chunk gets its full size, because more growth is likely. */
  public void growTo(int newLength, ChunkPool pool) {
    if (newLength > capacity()) {
      int count = chunkCount(length);
      int newCount = chunkCount(newLength);
      if (newCount > chunks.length) {
        chunks = Arrays.copyOf(chunks, newCount + newCount / 8);
      }
      if (capacity() % CHUNK_BYTES != 0) {
        setOwn(count - 1, Arrays.copyOf(chunks[count - 1], CHUNK_BYTES));
      }
      for (int i = count; i < newCount; i++) {
        setOwn(i, pool.zeros(CHUNK_BYTES));
      }
    }
    length = Math.max(length, newLength);
  }

  /** Returns an action that undoes all later growth, and restores the present capacity. */
  public Runnable captureSize() {
    int oldLength = length;
    int oldCapacity = capacity();
    int oldTableLength = chunks.length;
    return () -> shrinkTo(oldLength, oldCapacity, oldTableLength);
  }

  private void shrinkTo(int oldLength, int oldCapacity, int oldTableLength) {
    int last = chunkCount(oldLength) - 1;
    Arrays.fill(chunks, last + 1, chunkCount(length), null);
    if (chunks.length != oldTableLength) {
      chunks = Arrays.copyOf(chunks, oldTableLength);
    }
    if (chunks[last].length != chunkLength(last, oldCapacity)) {
      setOwn(last, Arrays.copyOf(chunks[last], chunkLength(last, oldCapacity)));
    }
    int end = chunkLength(last, Math.min(length, oldCapacity));
    if (end > chunkLength(last, oldLength)) {
      Arrays.fill(writable(last), chunkLength(last, oldLength), end, (byte) 0);
    }
    length = oldLength;
  }

  /** Gives the chunks that no pin needs to a pool. Any later access to the content throws. */
  public void recycle(ChunkPool pool) {
    int room = pool.room(0);
    for (int i = chunkCount(length) - 1; i >= 0 && room > 0; i--) {
      if (chunks[i].length == CHUNK_BYTES && !isShared(i)) {
        pool.add(chunks[i]);
        room--;
      }
    }
    chunks = RECYCLED;
  }

  // --- sharing

  public boolean isPinned() {
    if (sharing != null && sharing.openPins.get() == 0) {
      sharing = null;
      unshared = null;
    }
    return sharing != null;
  }

  private boolean isShared(int index) {
    return isPinned() && (unshared == null || !unshared.get(index));
  }

  /** The heap that writing to this range would copy. The range may exceed the string. */
  public long sharedBytes(long from, long to) {
    if (!isPinned()) {
      return 0;
    }
    long bytes = 0;
    int end = chunkCount((int) Math.min(to, length));
    for (int i = (int) (Math.min(from, length) / CHUNK_BYTES); i < end; i++) {
      bytes += isShared(i) ? HeapCost.ofArray(CHUNK_BYTES) : 0;
    }
    return bytes;
  }

  /** Keeps the present content readable. Copies only the table. */
  public Pin pin() {
    return pin(0, length);
  }

  /** Pins only the chunks of a range, which begins at {@code from % CHUNK_BYTES} in the result. */
  public Pin pin(int from, int count) {
    int end = Objects.checkFromIndexSize(from, count, length) + count;
    if (sharing == null) {
      sharing = new Sharing();
      sharing.hasOwner = true;
    }
    unshared = null;
    byte[][] pinned = Arrays.copyOfRange(chunks, from / CHUNK_BYTES, chunkCount(end));
    return new Pin(new ChunkedBytes(pinned, from % CHUNK_BYTES + count), sharing);
  }

  /**
   * Content that does not change until the pin is closed. It may be handed to another thread. A pin
   * that is never closed only keeps its chunks from being overwritten and recycled.
   */
  public static final class Pin implements AutoCloseable {
    private final Sharing sharing;
    private @Nullable ChunkedBytes content;

    private Pin(ChunkedBytes content, Sharing sharing) {
      this.content = content;
      this.sharing = sharing;
      sharing.openPins.incrementAndGet();
    }

    /** The content, which is only for reading. */
    public ChunkedBytes bytes() {
      return Objects.requireNonNull(content, "a closed pin");
    }

    /** Another pin of the same content. */
    public Pin retain() {
      return new Pin(bytes(), sharing);
    }

    /** A string with this content that may be changed. Owner's thread only. */
    public ChunkedBytes adopt() {
      ChunkedBytes string = new ChunkedBytes(bytes().chunks.clone(), bytes().length);
      string.sharing = sharing;
      if (sharing.hasOwner) {
        // Two owners share the chunks for good.
        sharing.openPins.incrementAndGet();
      }
      sharing.hasOwner = true;
      return string;
    }

    @Override
    public void close() {
      if (content != null) {
        content = null;
        sharing.openPins.decrementAndGet();
      }
    }
  }

  /** Fills a string of known length. A chunk that the pool lacks is allocated at its first byte. */
  public static final class Builder {
    private final ChunkedBytes string;
    private int pooledBytes;
    private int filled;

    /** Copies bytes from somewhere into an array. */
    @FunctionalInterface
    public interface Source {
      void read(byte[] target, int offset, int length);
    }

    public Builder(int length, ChunkPool pool) {
      string = new ChunkedBytes(new byte[chunkCount(length)][], length);
      while (length - pooledBytes >= CHUNK_BYTES) {
        byte[] chunk = pool.poll();
        if (chunk == null) {
          break;
        }
        string.chunks[pooledBytes / CHUNK_BYTES] = chunk;
        pooledBytes += CHUNK_BYTES;
      }
    }

    /** The heap that it holds so far. */
    public long heapBytes() {
      return heapBytesOf(Math.max(filled, pooledBytes));
    }

    public int filledBytes() {
      return filled;
    }

    public int missingBytes() {
      return string.length - filled;
    }

    public void add(byte[] source, int offset, int count) {
      int start = filled;
      add(
          count,
          (target, at, length) ->
              System.arraycopy(source, offset + (filled - start), target, at, length));
    }

    public void add(int count, Source source) {
      int end = Objects.checkFromIndexSize(filled, count, string.length) + count;
      while (filled < end) {
        int index = filled / CHUNK_BYTES;
        if (filled % CHUNK_BYTES == 0 && filled >= pooledBytes) {
          string.chunks[index] = new byte[chunkLength(index, string.length)];
        }
        int piece = pieceLength(filled, end);
        source.read(string.chunks[index], filled % CHUNK_BYTES, piece);
        filled += piece;
      }
    }

    /** Takes over an array that is exactly the next chunk. */
    public void addChunk(byte[] chunk) {
      int index = filled / CHUNK_BYTES;
      Invariant.check(
          filled % CHUNK_BYTES == 0 && chunk.length == chunkLength(index, string.length),
          "a chunk of %d bytes",
          chunk.length);
      string.chunks[index] = chunk;
      filled += chunk.length;
    }

    public ChunkedBytes build() {
      Invariant.check(missingBytes() == 0, "a string lacks %d bytes", missingBytes());
      return string;
    }

    /** The string as content without an owner, which {@link Pin#adopt} may give it. */
    public Pin buildPinned() {
      return new Pin(build(), new Sharing());
    }
  }
}
