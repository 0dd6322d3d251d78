package io.engramdb.node.shard;

import static io.engramdb.node.shard.EffectCodec.HEADER_BYTES;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.StringValues;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Collects the parts of a split batch for replay. It follows the framing of {@link EffectCodec} as
 * they arrive, and moves long {@link StringValues} into chunks, which the strings then take over.
 * Only the rest is joined in one array. One thread at a time.
 */
@NullMarked
final class SplitBatch {
  /** No command that takes chunks has a longer name. */
  private static final int MAX_NAME_BYTES = 32;

  /** What comes next. All but the last are varints. */
  private enum Field {
    FIRST,
    WORD_COUNT,
    LABEL_SPAN,
    LABEL_CAUSE,
    WORD_LENGTH,
    WORD
  }

  private final OpenRun rest = new OpenRun();

  /** The words in chunks, by the offset in the rest at which their bytes are left out. */
  private final Map<Integer, ChunkedBytes.Pin> chunked = new HashMap<>();

  private long chunkBytes;

  private Field field = Field.FIRST;
  private int varint;
  private int varintShift;
  private int first;
  private int wordCount;
  private int word;
  private int missingBytes;
  private byte[] name = new byte[0];
  private ChunkedBytes.@Nullable Builder chunks;

  /** The size of the array that {@link #join} makes. */
  int flatBytes() {
    return rest.bodyBytes();
  }

  long chunkBytes() {
    return chunkBytes;
  }

  long heapBytes() {
    return rest.bodyBytes() + chunkBytes + (chunks == null ? 0 : chunks.heapBytes());
  }

  /** Adds a part with its header; the caller gives it away. */
  void add(byte[] record, CommandTable table, ChunkPool pool) {
    Remainder remainder = new Remainder(record);
    int at = HEADER_BYTES;
    while (at < record.length) {
      if (field != Field.WORD) {
        readVarint(record[at++], table, pool);
        continue;
      }
      int count = Math.min(missingBytes, record.length - at);
      if (chunks != null) {
        chunks.add(record, at, count);
        remainder.leaveOut(at, count);
      } else if (word == 0 && name.length > 0) {
        System.arraycopy(record, at, name, name.length - missingBytes, count);
      }
      at += count;
      missingBytes -= count;
      if (missingBytes == 0) {
        if (chunks != null) {
          chunkBytes += chunks.heapBytes();
          chunked.put(rest.bodyBytes() + remainder.bodyBytes(), chunks.buildPinned());
          chunks = null;
        }
        endWord();
      }
    }
    rest.add(remainder.toRecord());
  }

  private void readVarint(byte next, CommandTable table, ChunkPool pool) {
    varint |= (next & 0x7F) << varintShift;
    varintShift += 7;
    if (next < 0) {
      return;
    }
    int value = varint;
    varint = 0;
    varintShift = 0;
    Invariant.check(value >= 0, "a number of %d in a split batch", value);
    switch (field) {
      case FIRST -> {
        first = value;
        field = Field.WORD_COUNT;
      }
      case WORD_COUNT -> {
        // Without words it is a bracket, or a label, whose origin has the form of one word.
        wordCount = Math.max(1, value);
        word = 0;
        field = value > 0 ? Field.WORD_LENGTH : first > 0 ? Field.FIRST : Field.LABEL_SPAN;
      }
      case LABEL_SPAN -> field = Field.LABEL_CAUSE;
      case LABEL_CAUSE -> field = Field.WORD_LENGTH;
      case WORD_LENGTH -> beginWord(value, table, pool);
      case WORD -> throw new IllegalStateException("a word is no number");
    }
  }

  private void beginWord(int length, CommandTable table, ChunkPool pool) {
    if (word == 0) {
      name = new byte[length <= MAX_NAME_BYTES ? length : 0];
    } else if (length >= StringValues.MIN_CHUNKED_BYTES && isStringValue(table)) {
      chunks = new ChunkedBytes.Builder(length, pool);
    }
    missingBytes = length;
    field = Field.WORD;
    if (length == 0) {
      endWord();
    }
  }

  private boolean isStringValue(CommandTable table) {
    CommandSpec spec = table.resolve(Args.of(name));
    return spec != null && spec.stringValues().includes(word);
  }

  private void endWord() {
    field = ++word < wordCount ? Field.WORD_LENGTH : Field.FIRST;
  }

  /** The effects of the whole batch. */
  EffectScanner join() {
    Invariant.check(field == Field.FIRST, "a split batch ends within an effect");
    return new EffectScanner(rest.join(), 0, chunked);
  }

  /** A record without the ranges that went into chunks. */
  private static final class Remainder {
    private final byte[] record;
    private byte[] kept = new byte[HEADER_BYTES];

    /** The record is kept or left out up to here. */
    private int decided = HEADER_BYTES;

    Remainder(byte[] record) {
      this.record = record;
    }

    void leaveOut(int from, int count) {
      keepUpTo(from);
      decided += count;
    }

    /** The bytes that precede the last range which was left out. */
    int bodyBytes() {
      return kept.length - HEADER_BYTES;
    }

    private void keepUpTo(int end) {
      int count = end - decided;
      kept = Arrays.copyOf(kept, kept.length + count);
      System.arraycopy(record, decided, kept, kept.length - count, count);
      decided = end;
    }

    byte[] toRecord() {
      if (decided == HEADER_BYTES) {
        return record;
      }
      keepUpTo(record.length);
      return kept;
    }
  }
}
