package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decodes what {@link PartWriter} wrote, within the query's budget. Damage is a CommandError. */
public final class PartReader {
  private static final int OBJECT_BYTES = 48;
  private static final int RESERVATION_BYTES = 16 << 10;
  private static final int MAX_DEPTH = 1024;

  private final ByteBuffer buffer;
  private final QueryBudget budget;
  private long creditBytes;
  private int depth;

  public PartReader(byte[] encoded, QueryBudget budget) {
    buffer = ByteBuffer.wrap(encoded);
    this.budget = budget;
  }

  public long integer() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      check(buffer.hasRemaining());
      byte next = buffer.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw damaged();
  }

  /** Reads the number of items that follow, each of at least one byte. */
  public int count() {
    long count = integer();
    check(count >= 0 && count <= buffer.remaining());
    return (int) count;
  }

  public double number() {
    check(buffer.remaining() >= Double.BYTES);
    return buffer.getDouble();
  }

  public Bytes bytes() {
    int length = count();
    charge(OBJECT_BYTES + (long) length);
    byte[] bytes = new byte[length];
    buffer.get(bytes);
    return Bytes.wrap(bytes);
  }

  public Value value() {
    long type = integer();
    if (type == PartWriter.NULL) {
      return Value.NULL;
    }
    charge(OBJECT_BYTES / 2);
    if (type == PartWriter.NUMERIC) {
      return new Value.Numeric(number());
    }
    if (type == PartWriter.TEXT) {
      return new Value.Text(bytes());
    }
    check(type == PartWriter.ARRAY);
    return new Value.Array(values());
  }

  public List<Value> values() {
    int count = count();
    depth++;
    check(depth <= MAX_DEPTH);
    charge(OBJECT_BYTES + (long) count * Long.BYTES);
    List<Value> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      values.add(value());
    }
    depth--;
    return values;
  }

  public Hit hit(List<String> distanceNames) {
    charge(OBJECT_BYTES * (2L + 2L * distanceNames.size()));
    Bytes key = bytes();
    double score = number();
    Value sortKey = value();
    Map<String, Double> distances = distanceNames.isEmpty() ? Map.of() : new HashMap<>(2);
    for (String name : distanceNames) {
      if (value() instanceof Value.Numeric distance) {
        distances.put(name, distance.value());
      }
    }
    return new Hit(key, 0, score, sortKey, distances);
  }

  /** Checks that everything has been read. */
  public void finish() {
    check(!buffer.hasRemaining());
    budget.release(creditBytes);
    creditBytes = 0;
  }

  /** Reserves in steps, because the budget is shared between threads. */
  private void charge(long bytes) {
    if (bytes > creditBytes) {
      budget.checkTime();
      budget.reserve(bytes + RESERVATION_BYTES);
      creditBytes += bytes + RESERVATION_BYTES;
    }
    creditBytes -= bytes;
  }

  private static void check(boolean condition) {
    if (!condition) {
      throw damaged();
    }
  }

  private static CommandError damaged() {
    return CommandError.err("a shard sent a damaged search result");
  }
}
