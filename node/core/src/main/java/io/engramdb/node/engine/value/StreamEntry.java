package io.engramdb.node.engine.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A copy of one entry of a stream. */
@NullMarked
public final class StreamEntry implements StreamFields {
  private final StreamId id;
  private final List<byte[]> words = new ArrayList<>();

  private StreamEntry(StreamId id) {
    this.id = id;
  }

  /** Copies the entries from one id to another, both included. */
  public static List<StreamEntry> read(StreamValue stream, StreamId from, StreamId to) {
    List<StreamEntry> entries = new ArrayList<>();
    stream.visitRange(
        from,
        to,
        0,
        new StreamVisitor() {
          @Override
          public boolean entry(long ms, long seq, int pairs) {
            return entries.add(new StreamEntry(new StreamId(ms, seq)));
          }

          @Override
          public boolean text(byte[] array, int offset, int length) {
            return entries.getLast().words.add(Arrays.copyOfRange(array, offset, offset + length));
          }

          @Override
          public boolean integer(long value) {
            return entries.getLast().words.add(DecimalLong.bytes(value));
          }
        });
    return entries;
  }

  static StreamEntry copyOf(StreamId id, StreamFields fields) {
    StreamEntry entry = new StreamEntry(id);
    for (int i = 0; i < 2 * fields.pairs(); i++) {
      entry.words.add(fields.word(i).copy());
    }
    return entry;
  }

  public StreamId id() {
    return id;
  }

  /** Whether both have the same fields and values, in the same order. */
  public boolean hasFieldsOf(StreamEntry other) {
    return Arrays.deepEquals(words.toArray(), other.words.toArray());
  }

  @Override
  public int pairs() {
    return words.size() / 2;
  }

  @Override
  public ByteRange word(int index) {
    return ByteRange.of(words.get(index));
  }
}
