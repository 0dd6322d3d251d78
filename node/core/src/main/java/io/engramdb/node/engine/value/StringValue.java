package io.engramdb.node.engine.value;

import static io.engramdb.node.base.ChunkedBytes.CHUNK_BYTES;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.Xxh3;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A string: bytes with room to grow. A short one is <em>flat</em>, in one array. A long one is
 * {@link ChunkedBytes}.
 *
 * <p>Numbers are kept as their digits; parsing twenty bytes costs less than a second representation
 * would in branches and memory. How Redis would store the string is remembered only as far as
 * OBJECT ENCODING shows it. Shard thread only.
 */
public final class StringValue extends Value implements Lendable {

  /** Bytes that a string can have at all. */
  public static final int MAX_BYTES = (1 << 30) - 1;

  /** A longer string has chunks, unless it comes from {@link #flat} or {@link #splice}. */
  public static final int MAX_FLAT_BYTES = 16 << 10;

  /** A string of at most that many bytes shares one allocation with its header in Redis. */
  private static final int EMBEDDED_BYTES = 44;

  /** Unused bytes that a shorter new content may leave behind, beside its own length. */
  private static final int TOLERATED_SLACK_BYTES = 64;

  private static final long OWN_BYTES = ObjectSize.of(2, Integer.BYTES + 1);

  /** The object of a {@link ChunkedBytes}. */
  private static final long CHUNKED_BYTES = ObjectSize.of(3, Integer.BYTES);

  private static final int LENGTH_MASK = MAX_BYTES;

  /** Integer if the bytes read as one, otherwise by length. */
  private static final int FORM_PLAIN = 0;

  /** Never reported as an integer: the result of float arithmetic. */
  private static final int FORM_TEXT = 1 << 30;

  /** Changed in part, which Redis does only to its growable form. */
  private static final int FORM_GROWN = 1 << 31;

  /** A byte array or a {@link ChunkedBytes}. */
  private Object content;

  /** Length in the low 30 bits, form in the upper two: one field less for each key. */
  private int lengthAndForm;

  private @Nullable ValueLoan loan;
  private boolean exposed;

  /** A copy of these bytes. */
  public StringValue(byte[] source, int offset, int length) {
    this(source, offset, length, ChunkPool.NONE);
  }

  /** A copy of these bytes, in chunks from the pool if it is long. */
  public StringValue(byte[] source, int offset, int length, ChunkPool pool) {
    this(
        length <= MAX_FLAT_BYTES
            ? Arrays.copyOfRange(source, offset, offset + length)
            : ChunkedBytes.copyOf(source, offset, length, pool),
        checked(length));
  }

  private StringValue(Object content, int lengthAndForm) {
    this.content = content;
    this.lengthAndForm = lengthAndForm;
  }

  private static int checked(int length) {
    Invariant.check(length <= MAX_BYTES, "string of %d bytes", length);
    return length;
  }

  /** These bytes. A short array becomes its own, and a long one is copied. */
  public static StringValue owning(byte[] bytes) {
    return bytes.length <= MAX_FLAT_BYTES
        ? new StringValue(bytes, bytes.length)
        : new StringValue(bytes, 0, bytes.length);
  }

  /** These bytes, which become its own. */
  public static StringValue owning(ChunkedBytes bytes) {
    return bytes.length() <= MAX_FLAT_BYTES
        ? owning(bytes.toArray(0, bytes.length()))
        : new StringValue(bytes, checked(bytes.length()));
  }

  /** A number in decimal. */
  public static StringValue ofLong(long value) {
    byte[] digits = DecimalLong.bytes(value);
    return new StringValue(digits, digits.length);
  }

  /** That many zero bytes, of the growable form. */
  public static StringValue zeros(int length) {
    return zeros(length, ChunkPool.NONE);
  }

  /** As {@link #zeros(int)}, in chunks from the pool if it is long. */
  public static StringValue zeros(int length, ChunkPool pool) {
    Object zeros = length <= MAX_FLAT_BYTES ? new byte[length] : ChunkedBytes.zeros(length, pool);
    return new StringValue(zeros, length | FORM_GROWN);
  }

  // --- reading

  public int length() {
    return lengthAndForm & LENGTH_MASK;
  }

  /** The length that it can reach without an allocation. */
  public int capacity() {
    return content instanceof ChunkedBytes chunks ? chunks.capacity() : array().length;
  }

  /** The content of a long string, for reading and pinning; null if the string is flat. */
  public @Nullable ChunkedBytes chunks() {
    return content instanceof ChunkedBytes chunks ? chunks : null;
  }

  /** The bytes of a flat string from index 0 on; those from {@link #length} on mean nothing. */
  public byte[] array() {
    return (byte[]) content;
  }

  /** This string if it is flat, otherwise a flat copy, whose memory the caller must request. */
  public StringValue flat() {
    return content instanceof byte[] ? this : new StringValue(toArray(), lengthAndForm);
  }

  public byte byteAt(int position) {
    return content instanceof ChunkedBytes chunks
        ? chunks.chunkAt(position)[position % CHUNK_BYTES]
        : array()[position];
  }

  /** The bytes from this position on that lie in one array; valid until the next change. */
  public ByteRange pieceAt(int position) {
    return content instanceof ChunkedBytes chunks
        ? new ByteRange(
            chunks.chunkAt(position),
            position % CHUNK_BYTES,
            ChunkedBytes.pieceLength(position, length()))
        : new ByteRange(array(), position, length() - position);
  }

  public void forEach(ChunkedBytes.PieceVisitor visitor) {
    if (content instanceof ChunkedBytes chunks) {
      chunks.forEach(visitor);
    } else {
      visitor.piece(array(), 0, length());
    }
  }

  /** A copy of the bytes. */
  public byte[] toArray() {
    return toArray(0, length());
  }

  public byte[] toArray(int from, int count) {
    return content instanceof ChunkedBytes chunks
        ? chunks.toArray(from, count)
        : Arrays.copyOfRange(array(), from, from + count);
  }

  void copyTo(int from, byte[] target, int offset, int count) {
    if (content instanceof ChunkedBytes chunks) {
      chunks.copyTo(from, target, offset, count);
    } else {
      System.arraycopy(array(), from, target, offset, count);
    }
  }

  /** Whether it consists of exactly these bytes. */
  public boolean matches(byte[] other, int offset, int length) {
    return content instanceof ChunkedBytes chunks
        ? length == length() && chunks.matches(0, other, offset, length)
        : Arrays.equals(array(), 0, length(), other, offset, offset + length);
  }

  /** The hash that DIGEST shows. */
  public long xxh3() {
    return content instanceof ChunkedBytes chunks
        ? Xxh3.hash64(chunks)
        : Xxh3.hash64(array(), length());
  }

  /** Whether it is flat, and its array alone says everything about it. */
  public boolean isPlain() {
    return content instanceof byte[] bytes && lengthAndForm == bytes.length;
  }

  public boolean isLong() {
    return content instanceof byte[] bytes && DecimalLong.isLong(bytes, 0, length());
  }

  /** The number, where {@link #isLong}. */
  public long longValue() {
    return DecimalLong.parseLong(array(), 0, length());
  }

  // --- writing

  /** Exchanges the content of a flat string, in place if there is room, and not far too much. */
  public void assign(byte[] source, int offset, int length) {
    byte[] bytes = array();
    if (length <= bytes.length && bytes.length - length <= length + TOLERATED_SLACK_BYTES) {
      System.arraycopy(source, offset, bytes, 0, length);
    } else {
      content = Arrays.copyOfRange(source, offset, offset + length);
    }
    lengthAndForm = length;
  }

  /** Exchanges the content for text that is not an integer to Redis, whatever it looks like. */
  public void assignText(byte[] source) {
    assign(source, 0, source.length);
    lengthAndForm = source.length | FORM_TEXT;
  }

  /** Adds bytes at the end. */
  public void append(byte[] source, int offset, int length) {
    writeAt(length(), source, offset, length);
  }

  /** Overwrites bytes from {@code at} on; what lies between the old end and there is zero. */
  public void writeAt(int at, byte[] source, int offset, int length) {
    growTo(Math.addExact(at, length));
    if (content instanceof ChunkedBytes chunks) {
      saveRange(chunks, at, at + length);
      chunks.write(at, source, offset, length);
    } else {
      System.arraycopy(source, offset, array(), at, length);
    }
  }

  /** Makes it at least that long, with zeros, and of the growable form. */
  public void growTo(int length) {
    growTo(length, ChunkPool.NONE);
  }

  /** As {@link #growTo(int)}, with chunks from the pool. */
  public void growTo(int length, ChunkPool pool) {
    int oldLength = length();
    if (checked(length) > oldLength) {
      if (content instanceof byte[] bytes && length > Math.max(bytes.length, MAX_FLAT_BYTES)) {
        content = ChunkedBytes.copyOf(bytes, 0, oldLength, pool);
      }
      if (content instanceof ChunkedBytes chunks) {
        if (loan != null) {
          loan.record(chunks.captureSize(), () -> chunks.growTo(length, ChunkPool.NONE));
        }
        chunks.growTo(length, pool);
      } else {
        if (length > array().length) {
          content = Arrays.copyOf(array(), Math.min(2 * length, MAX_FLAT_BYTES));
        }
        // A shorter content may have been assigned over a longer one.
        Arrays.fill(array(), oldLength, length, (byte) 0);
      }
    }
    lengthAndForm = Math.max(oldLength, length) | FORM_GROWN;
  }

  /** An upper bound on the heap that {@link #growTo} adds. */
  public long growthBytes(long length) {
    if (length <= capacity()) {
      return 0;
    }
    long added = length - capacity();
    return length <= MAX_FLAT_BYTES
        ? added + length
        : ChunkedBytes.heapBytesOf(added + CHUNK_BYTES);
  }

  /** Exchanges bytes of a flat string for others, more or fewer; what follows them moves. */
  public void splice(int at, int removed, byte[] source, int offset, int added) {
    int oldLength = length();
    int newLength = checked(oldLength - removed + added);
    byte[] bytes = array();
    byte[] target =
        newLength > bytes.length ? Arrays.copyOf(bytes, newLength + newLength / 2) : bytes;
    System.arraycopy(bytes, at + removed, target, at + added, oldLength - at - removed);
    System.arraycopy(source, offset, target, at, added);
    content = target;
    lengthAndForm = newLength | FORM_GROWN;
  }

  // --- reusing chunks

  /** Notes that somebody may keep this object after its key is removed or overwritten. */
  public void expose() {
    exposed = true;
  }

  /** Whether {@link #overwrite} may take a new value of this length. */
  public boolean isOverwritable(int length) {
    return content instanceof ChunkedBytes chunks
        && !exposed
        && length == length()
        && !chunks.isPinned();
  }

  /** Becomes a new value in the same chunks, where {@link #isOverwritable}. */
  public void overwrite(byte[] source, int offset) {
    ((ChunkedBytes) content).write(0, source, offset, length());
    lengthAndForm = length();
  }

  /** Its key no longer holds it. Unless it is exposed, it becomes unusable. */
  public void recycle(ChunkPool pool) {
    if (!exposed && content instanceof ChunkedBytes chunks) {
      chunks.recycle(pool);
    }
  }

  // --- loans

  /** The records name no chunk, because a pin may make the string exchange any of them. */
  private void saveRange(ChunkedBytes chunks, int from, int to) {
    for (int at = from; at < to && loan != null; at += ChunkedBytes.pieceLength(at, to)) {
      int start = at;
      int count = ChunkedBytes.pieceLength(at, to);
      loan.save(
          count,
          () -> {
            byte[] old = chunks.toArray(start, count);
            return () -> chunks.write(start, old, 0, count);
          });
    }
  }

  @Override
  public boolean isLendable() {
    return content instanceof ChunkedBytes;
  }

  @Override
  public void attach(@Nullable ValueLoan newLoan) {
    loan = newLoan;
  }

  @Override
  public Runnable capture() {
    int oldLengthAndForm = lengthAndForm;
    return () -> lengthAndForm = oldLengthAndForm;
  }

  // --- value

  @Override
  public int preload() {
    return length() == 0 ? 0 : pieceAt(0).array()[0];
  }

  @Override
  public ValueType type() {
    return ValueType.STRING;
  }

  @Override
  public String encoding() {
    int form = lengthAndForm & ~LENGTH_MASK;
    if (form == FORM_GROWN) {
      return "raw";
    }
    if (form == FORM_PLAIN && isLong()) {
      return "int";
    }
    return length() <= EMBEDDED_BYTES ? "embstr" : "raw";
  }

  @Override
  public long sizeBytes() {
    if (content instanceof ChunkedBytes chunks) {
      long tableBytes = HeapSize.ofReferences(chunks.tableLength());
      return OWN_BYTES + CHUNKED_BYTES + tableBytes + chunks.chunkHeapBytes();
    }
    return OWN_BYTES + HeapSize.ofArray(array().length);
  }

  @Override
  public void validate() {
    Invariant.check(length() <= capacity(), "length %d of %d bytes", length(), capacity());
    if (content instanceof ChunkedBytes chunks) {
      Invariant.check(
          chunks.length() == length() && length() > MAX_FLAT_BYTES,
          "length %d, in chunks %d",
          length(),
          chunks.length());
    }
  }

  @Override
  public Value copy() {
    Object copy = content instanceof ChunkedBytes chunks ? chunks.copy() : toArray();
    return new StringValue(copy, lengthAndForm);
  }

  @Override
  void writeTo(ValueOutput out) {
    writeForm(out);
    if (content instanceof ChunkedBytes chunks) {
      out.bytes(chunks);
    } else {
      out.bytes(array(), 0, length());
    }
  }

  /** Writes what precedes the bytes in {@link #writeTo}. */
  void writeHeaderTo(ValueOutput out) {
    writeForm(out);
    out.number(length());
  }

  private void writeForm(ValueOutput out) {
    out.number(Integer.reverse(lengthAndForm & ~LENGTH_MASK));
  }

  static StringValue readFrom(ValueInput in) {
    int form = Integer.reverse(in.count());
    int length = in.length();
    if (length <= MAX_FLAT_BYTES) {
      byte[] bytes = new byte[length];
      in.copyTo(bytes, 0, length);
      return new StringValue(bytes, length | form);
    }
    ChunkedBytes.Builder chunks = new ChunkedBytes.Builder(length, ChunkPool.NONE);
    chunks.add(length, in::copyTo);
    return new StringValue(chunks.build(), length | form);
  }
}
