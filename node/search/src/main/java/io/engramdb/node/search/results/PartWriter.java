package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Value;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Encodes a shard's part of a result for {@link PartReader}, within the query's budget. */
public final class PartWriter {
  static final int NULL = 0;
  static final int NUMERIC = 1;
  static final int TEXT = 2;
  static final int ARRAY = 3;

  private static final int MAX_BYTES = Integer.MAX_VALUE - 16;
  private static final int MAX_VARINT_BYTES = 10;

  private final QueryBudget budget;
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  public PartWriter(QueryBudget budget) {
    this.budget = budget;
  }

  /** Small values that are not negative take the least space. Also writes counts. */
  public void integer(long value) {
    makeRoom(MAX_VARINT_BYTES);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      buffer.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    buffer.put((byte) rest);
  }

  public void number(double value) {
    makeRoom(Double.BYTES);
    buffer.putDouble(value);
  }

  public void bytes(Bytes value) {
    integer(value.length());
    makeRoom(value.length());
    buffer.put(value.array());
  }

  public void value(Value value) {
    switch (value) {
      case Value.Null _ -> integer(NULL);
      case Value.Numeric numeric -> {
        integer(NUMERIC);
        number(numeric.value());
      }
      case Value.Text text -> {
        integer(TEXT);
        bytes(text.value());
      }
      case Value.Array array -> {
        integer(ARRAY);
        values(array.values());
      }
    }
  }

  /** Writes a row with its length. */
  public void values(List<Value> values) {
    integer(values.size());
    for (Value value : values) {
      value(value);
    }
  }

  /** Omits the version, which means nothing to another shard. The reader needs the same names. */
  public void hit(Hit hit, List<String> distanceNames) {
    bytes(hit.key());
    number(hit.score());
    value(hit.sortKey());
    for (String name : distanceNames) {
      Double distance = hit.distances().get(name);
      value(distance == null ? Value.NULL : new Value.Numeric(distance));
    }
  }

  /** Ends the writing. Only the result stays reserved. */
  public byte[] finish() {
    budget.reserve(buffer.position());
    byte[] encoded = Arrays.copyOf(buffer.array(), buffer.position());
    budget.release(buffer.capacity());
    buffer = ByteBuffer.allocate(0);
    return encoded;
  }

  private void makeRoom(int bytes) {
    if (bytes <= buffer.remaining()) {
      return;
    }
    budget.checkTime();
    long needed = (long) buffer.position() + bytes;
    if (needed > MAX_BYTES) {
      throw CommandError.DOES_NOT_FIT;
    }
    int capacity = Math.clamp(needed + needed / 2, 1024, MAX_BYTES);
    budget.reserve(capacity);
    budget.release(buffer.capacity());
    buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
  }
}
