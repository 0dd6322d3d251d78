package io.engramdb.node.command;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.HeapCost;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The words of a request: ranges of one array, the command name first.
 *
 * <p>Valid only while the command runs, because the decoder uses array and object again; whatever
 * must live longer is copied ({@link #copy}, {@link #detached}). Words passed to {@link #is} are
 * upper-case ASCII.
 *
 * <p>Long {@link StringValues} may lie in {@link #chunks} instead, and then have no valid {@link
 * #offset}. Code that reads every word of any request uses {@link #copy} or {@link #forEachPiece}.
 */
public final class Args {

  private static final int INITIAL_WORDS = 8;
  private static final int BRIEF_BYTES = 128;

  /** An error quotes no more of an argument than this. */
  private static final int QUOTED_BYTES = 64 << 10;

  private byte[] array;

  /** Offset and length of each word, alternating. */
  private int[] ranges;

  private int count;

  /** The words in chunks, or null. The offset of such a word is the complement of its index. */
  private @Nullable List<ChunkedWord> chunked;

  /** The command that was found for these words, so that it is looked for once; null if not yet. */
  private @Nullable CommandSpec command;

  public Args() {
    this(new byte[0], new int[INITIAL_WORDS * 2]);
  }

  private Args(byte[] array, int[] ranges) {
    this.array = array;
    this.ranges = ranges;
  }

  /** A request of these words, for tests and for effects that are executed again. */
  public static Args of(byte[]... words) {
    Args args = new Args();
    int total = 0;
    for (byte[] word : words) {
      total += word.length;
    }
    args.array = new byte[total];
    int at = 0;
    for (byte[] word : words) {
      System.arraycopy(word, 0, args.array, at, word.length);
      args.add(at, word.length);
      at += word.length;
    }
    return args;
  }

  /** A request of these words in UTF-8. */
  public static Args of(String... words) {
    byte[][] encoded = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      encoded[i] = words[i].getBytes(StandardCharsets.UTF_8);
    }
    return of(encoded);
  }

  // --- filling, by decoders

  /** Starts a new request whose words lie in this array. */
  public void reset(byte[] newArray) {
    array = newArray;
    count = 0;
    command = null;
    if (chunked != null) {
      chunked.forEach(word -> word.pin().close());
      chunked = null;
    }
  }

  /** Exchanges the array when the same bytes have moved by {@code shift} places. */
  public void rebase(byte[] newArray, int shift) {
    array = newArray;
    for (int i = 0; shift != 0 && i < count; i++) {
      ranges[2 * i] += ranges[2 * i] < 0 ? 0 : shift;
    }
  }

  /** Number of arguments that fit without growing. */
  public int capacity() {
    return ranges.length / 2;
  }

  /** Makes room for exactly that many arguments, unless there is more already. */
  public void ensureCapacity(int arguments) {
    if (arguments > capacity()) {
      ranges = Arrays.copyOf(ranges, 2 * arguments);
    }
  }

  /** Adds a word. */
  public void add(int offset, int length) {
    if (2 * count == ranges.length) {
      ranges = Arrays.copyOf(ranges, ranges.length * 2);
    }
    ranges[2 * count] = offset;
    ranges[2 * count + 1] = length;
    count++;
  }

  /** Adds a word in chunks, whose pin {@link #reset} closes. */
  public void add(ChunkedWord word) {
    if (chunked == null) {
      chunked = new ArrayList<>(1);
    }
    add(~chunked.size(), word.bytes().length());
    chunked.add(word);
  }

  /** Adds a word of a request that has the same array. */
  public void add(Args source, int word) {
    if (source.chunks(word) instanceof ChunkedWord chunks) {
      add(chunks.share());
    } else {
      add(source.offset(word), source.length(word));
    }
  }

  /** Remembers the command that these words name. */
  void found(@Nullable CommandSpec spec) {
    command = spec;
  }

  /** What {@link #found} was told, or null. */
  @Nullable CommandSpec found() {
    return command;
  }

  // --- reading

  /** Words, the command name included. */
  public int count() {
    return count;
  }

  public byte[] array() {
    return array;
  }

  public int offset(int word) {
    return ranges[2 * word];
  }

  public int length(int word) {
    return ranges[2 * word + 1];
  }

  /** Null if the word lies in the array. */
  public @Nullable ChunkedWord chunks(int word) {
    return chunked == null || offset(word) >= 0 ? null : chunked.get(~offset(word));
  }

  /** Passes one word without a copy. */
  public void forEachPiece(int word, ChunkedBytes.PieceVisitor visitor) {
    if (chunks(word) instanceof ChunkedWord chunks) {
      chunks.bytes().forEach(visitor);
    } else {
      visitor.piece(array, offset(word), length(word));
    }
  }

  /** A copy of one word. */
  public byte[] copy(int word) {
    return copyStart(word, length(word));
  }

  /** A copy of a word's first bytes. */
  public byte[] copyStart(int word, int length) {
    return chunks(word) instanceof ChunkedWord chunks
        ? chunks.bytes().toArray(0, length)
        : Arrays.copyOfRange(array, offset(word), offset(word) + length);
  }

  /** A copy of one word with value equality. */
  public Bytes bytes(int word) {
    return Bytes.wrap(copy(word));
  }

  /** One word as text, bytes as they are (ISO 8859-1); not for the hot path. */
  public String text(int word) {
    return textStart(word, length(word));
  }

  private String textStart(int word, int length) {
    return chunks(word) == null
        ? new String(array, offset(word), length, StandardCharsets.ISO_8859_1)
        : new String(copyStart(word, length), StandardCharsets.ISO_8859_1);
  }

  /**
   * One word as Redis prints it inside an error: up to its first zero byte. Not for the hot path.
   */
  public String textToZero(int word) {
    String text = textStart(word, Math.min(length(word), QUOTED_BYTES));
    int zero = text.indexOf('\0');
    return zero < 0 ? text : text.substring(0, zero);
  }

  /** The same where Redis prints no more than so many bytes ({@code %.128s}). */
  public String briefToZero(int word) {
    String text = textToZero(word);
    return text.substring(0, Math.min(text.length(), BRIEF_BYTES));
  }

  /** An independent copy of the whole request. It shares the words in chunks. */
  public Args detached() {
    return copyAfter(new byte[0], 0);
  }

  /** As {@link #detached}, with another first word. */
  Args withName(byte[] name) {
    return copyAfter(name, 1);
  }

  private Args copyAfter(byte[] name, int firstWord) {
    int total = name.length;
    for (int i = firstWord; i < count; i++) {
      total += chunks(i) == null ? length(i) : 0;
    }
    Args copy = new Args(Arrays.copyOf(name, total), new int[Math.max(2, count * 2)]);
    if (firstWord > 0) {
      copy.add(0, name.length);
    }
    int at = name.length;
    for (int i = firstWord; i < count; i++) {
      if (chunks(i) instanceof ChunkedWord chunks) {
        copy.add(chunks.share());
        continue;
      }
      System.arraycopy(array, offset(i), copy.array, at, length(i));
      copy.add(at, length(i));
      at += length(i);
    }
    return copy;
  }

  /** Bytes of all words together. */
  public long sizeBytes() {
    long total = 0;
    for (int i = 0; i < count; i++) {
      total += length(i);
    }
    return total;
  }

  /** The heap that the words take in a {@link #detached} request. */
  public long heapBytes() {
    return HeapCost.ofArray(sizeBytes() - chunkedBytes()) + sumOfChunked(ChunkedWord::heapBytes);
  }

  /** The part of {@link #sizeBytes} that lies in chunks. */
  public long chunkedBytes() {
    return sumOfChunked(word -> word.bytes().length());
  }

  /** Adds up a measure of the words in chunks. */
  public long sumOfChunked(ToLongFunction<ChunkedWord> measure) {
    return chunked == null ? 0 : chunked.stream().mapToLong(measure).sum();
  }

  /** The size of the request as a RESP array of bulk strings. */
  public long encodedBytes() {
    long total = headerBytes(count);
    for (int i = 0; i < count; i++) {
      total += (long) length(i) + headerBytes(length(i)) + "\r\n".length();
    }
    return total;
  }

  private static int headerBytes(int number) {
    int bytes = "$0\r\n".length();
    for (int rest = number; rest >= 10; rest /= 10) {
      bytes++;
    }
    return bytes;
  }

  /** Whether the word equals this upper-case ASCII text, without regard to case. */
  public boolean is(int word, String upperCase) {
    int length = length(word);
    if (length != upperCase.length()) {
      return false;
    }
    int offset = offset(word);
    for (int i = 0; i < length; i++) {
      int b = array[offset + i];
      if (b >= 'a' && b <= 'z') {
        b -= 'a' - 'A';
      }
      if (b != upperCase.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Whether the word equals these bytes exactly. */
  public boolean equals(int word, byte[] bytes) {
    if (chunks(word) instanceof ChunkedWord chunks) {
      return length(word) == bytes.length && chunks.bytes().matches(0, bytes, 0, bytes.length);
    }
    int offset = offset(word);
    return Arrays.equals(array, offset, offset + length(word), bytes, 0, bytes.length);
  }

  /**
   * The word as a 64-bit integer, in the strict form that Redis accepts (no spaces, no plus sign,
   * no leading zeros).
   *
   * @throws CommandError NOT_AN_INTEGER
   */
  public long longAt(int word) {
    return longAt(word, CommandError.NOT_AN_INTEGER);
  }

  /** As {@link #longAt(int)} with another error. */
  public long longAt(int word, CommandError otherwise) {
    int offset = offset(word);
    int length = length(word);
    if (!Numbers.isLong(array, offset, length)) {
      throw otherwise;
    }
    return Numbers.parseLong(array, offset, length);
  }

  /** The word as an integer, or the default if it is none. */
  public long longOr(int word, long otherwise) {
    if (word >= count) {
      return otherwise;
    }
    int offset = offset(word);
    int length = length(word);
    return Numbers.isLong(array, offset, length)
        ? Numbers.parseLong(array, offset, length)
        : otherwise;
  }

  /**
   * The word as an integer of a range.
   *
   * @throws CommandError NOT_AN_INTEGER if it is none, the given one if it is out of range
   */
  public long longInRange(int word, long least, long greatest, CommandError outOfRange) {
    long value = longAt(word);
    if (value < least || value > greatest) {
      throw outOfRange;
    }
    return value;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < count; i++) {
      text.append(i == 0 ? "" : " ").append(text(i));
    }
    return text.toString();
  }
}
