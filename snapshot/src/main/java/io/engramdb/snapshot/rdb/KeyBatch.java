package io.engramdb.snapshot.rdb;

import io.engramdb.snapshot.rdb.KeyVisitor.Kind;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Small keys in one array, so that they pass between a file and memory without an object per
 * element. A batch holds strings, lists, sets, sorted sets, and hashes whose fields do not expire.
 *
 * <p>The <em>content</em> of a string is its bytes. That of a collection is a row of texts, each
 * after its length as an unsigned LEB128 number. A hash has names and values in turn, and a sorted
 * set has eight little-endian bytes of score before each member. One thread at a time.
 */
@NullMarked
public final class KeyBatch {
  private static final VarHandle DOUBLES =
      MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int MAX_LENGTH_BYTES = 5;
  private static final int MAX_NUMBER_BYTES = 20;

  // The row of one key in the index.
  private static final int DATABASE = 0;
  private static final int NAME = 1;
  private static final int CONTENT = 2;
  private static final int END = 3;
  private static final int ELEMENTS = 4;
  private static final int ROW = 5;

  private byte[] bytes = {};
  private int[] index = {};
  private Kind[] kinds = {};
  private long[] expiries = {};
  private int keys;

  /** The end of what has been appended, an unfinished key included. */
  private int at;

  /** An empty batch. */
  public KeyBatch() {}

  // --- filling

  /** Begins a key, and drops the previous one unless it was {@linkplain #end ended}. */
  public void begin(
      Kind kind, int database, long expireAtMs, byte[] name, int nameOffset, int nameLength) {
    if (keys == expiries.length) {
      expiries = Arrays.copyOf(expiries, 16 + 2 * keys);
      kinds = Arrays.copyOf(kinds, expiries.length);
      index = Arrays.copyOf(index, ROW * expiries.length);
    }
    at = sizeBytes();
    int row = keys * ROW;
    expiries[keys] = expireAtMs;
    kinds[keys] = kind;
    index[row + DATABASE] = database;
    index[row + NAME] = at;
    append(name, nameOffset, nameLength);
    index[row + CONTENT] = at;
  }

  /** Appends bytes that have the layout of content already. */
  public void append(byte[] source, int offset, int length) {
    reserve(length);
    System.arraycopy(source, offset, bytes, at, length);
    at += length;
  }

  /** Appends one text of a collection. */
  public void appendText(byte[] source, int offset, int length) {
    reserve(MAX_LENGTH_BYTES);
    int rest = length;
    for (; rest >= 0x80; rest >>>= 7) {
      bytes[at++] = (byte) (rest | 0x80);
    }
    bytes[at++] = (byte) rest;
    append(source, offset, length);
  }

  /** Appends the decimal form of a number as one text of a collection. */
  public void appendNumber(long number) {
    reserve(1 + MAX_NUMBER_BYTES);
    int lengthAt = at++;
    if (number < 0) {
      bytes[at++] = '-';
    }
    // Negative numbers reach further than positive ones.
    long negative = number < 0 ? number : -number;
    for (long rest = negative; rest <= -10; rest /= 10) {
      at++;
    }
    int digitAt = at++;
    do {
      bytes[digitAt--] = (byte) ('0' - negative % 10);
      negative /= 10;
    } while (negative != 0);
    bytes[lengthAt] = (byte) (at - lengthAt - 1);
  }

  /** Appends the score of the member that follows. */
  public void appendScore(double score) {
    reserve(Double.BYTES);
    DOUBLES.set(bytes, at, score);
    at += Double.BYTES;
  }

  /**
   * Completes the key.
   *
   * @param elements its elements, members or fields; 1 for a string
   */
  public void end(int elements) {
    int row = keys++ * ROW;
    index[row + END] = at;
    index[row + ELEMENTS] = elements;
  }

  private void reserve(int length) {
    if (length > bytes.length - at) {
      bytes = Arrays.copyOf(bytes, Math.max(at + length, 2 * at));
    }
  }

  /** Removes all keys and keeps the memory. */
  public void clear() {
    keys = 0;
  }

  /** Returns the same keys in memory of their own. */
  public KeyBatch copy() {
    KeyBatch copy = new KeyBatch();
    copy.bytes = Arrays.copyOf(bytes, sizeBytes());
    copy.index = Arrays.copyOf(index, keys * ROW);
    copy.expiries = Arrays.copyOf(expiries, keys);
    copy.kinds = Arrays.copyOf(kinds, keys);
    copy.keys = keys;
    return copy;
  }

  // --- reading; keys are numbered from 0

  public int keys() {
    return keys;
  }

  /** The bytes of all names and contents. */
  public int sizeBytes() {
    return keys == 0 ? 0 : contentEnd(keys - 1);
  }

  /** The heap that the arrays take. */
  public long heapBytes() {
    return bytes.length + (long) Integer.BYTES * index.length + 2L * Long.BYTES * expiries.length;
  }

  /** The array to which all offsets refer. */
  public byte[] array() {
    return bytes;
  }

  public Kind kind(int key) {
    return kinds[key];
  }

  public int database(int key) {
    return index[key * ROW + DATABASE];
  }

  /** Unix milliseconds, or {@link RdbKey#NO_EXPIRY}. */
  public long expireAtMs(int key) {
    return expiries[key];
  }

  public int nameOffset(int key) {
    return index[key * ROW + NAME];
  }

  public int nameLength(int key) {
    return contentOffset(key) - nameOffset(key);
  }

  public int contentOffset(int key) {
    return index[key * ROW + CONTENT];
  }

  public int contentEnd(int key) {
    return index[key * ROW + END];
  }

  public int elements(int key) {
    return index[key * ROW + ELEMENTS];
  }

  /** The length of the text whose length is stored at that offset. */
  public int textLength(int offset) {
    int length = bytes[offset];
    if (length >= 0) {
      return length;
    }
    length &= 0x7f;
    for (int place = offset, shift = 7; bytes[place++] < 0; shift += 7) {
      length |= (bytes[place] & 0x7f) << shift;
    }
    return length;
  }

  /** Where the text begins whose length is stored at that offset. */
  public int textOffset(int offset) {
    if (bytes[offset] >= 0) {
      return offset + 1;
    }
    int place = offset + 1;
    while (bytes[place] < 0) {
      place++;
    }
    return place + 1;
  }

  /** Where the text ends whose length is stored at that offset. */
  public int textEnd(int offset) {
    return textOffset(offset) + textLength(offset);
  }

  public double score(int offset) {
    return (double) DOUBLES.get(bytes, offset);
  }

  /** Passes one key to a visitor as ordinary events. */
  public void replay(int key, RdbVisitor to) throws IOException {
    int from = contentOffset(key);
    int end = contentEnd(key);
    byte[] name = Arrays.copyOfRange(bytes, nameOffset(key), from);
    RdbKey named = new RdbKey(database(key), name, expireAtMs(key));
    switch (kind(key)) {
      case STRING -> {
        to.string(named, Arrays.copyOfRange(bytes, from, end));
        return;
      }
      case LIST -> {
        to.beginList(named, elements(key));
        for (int place = from; place < end; place = textEnd(place)) {
          to.element(text(place));
        }
      }
      case SET -> {
        to.beginSet(named, elements(key));
        for (int place = from; place < end; place = textEnd(place)) {
          to.member(text(place));
        }
      }
      case SORTED_SET -> {
        to.beginSortedSet(named, elements(key));
        for (int place = from; place < end; place = textEnd(place + Double.BYTES)) {
          to.scoredMember(text(place + Double.BYTES), score(place));
        }
      }
      case HASH -> {
        to.beginHash(named, elements(key), false);
        for (int place = from; place < end; place = textEnd(textEnd(place))) {
          to.field(text(place), text(textEnd(place)), RdbKey.NO_EXPIRY);
        }
      }
      case STREAM, MODULE -> throw unsupported(key);
    }
    to.endKey();
  }

  private byte[] text(int offset) {
    return Arrays.copyOfRange(bytes, textOffset(offset), textEnd(offset));
  }

  IllegalArgumentException unsupported(int key) {
    return new IllegalArgumentException("a batch cannot hold a value of type " + kind(key));
  }
}
