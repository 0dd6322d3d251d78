package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.KeyBatch;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbRefusal;
import org.jspecify.annotations.NullMarked;

/** Builds the values of a {@link KeyBatch}, with the encodings that {@link ValueLoader} gives. */
@NullMarked
final class BatchValues {
  private BatchValues() {}

  static Value of(KeyBatch batch, int key, ValueLimits limits) throws RdbRefusal {
    int from = batch.contentOffset(key);
    int end = batch.contentEnd(key);
    Value value =
        switch (batch.kind(key)) {
          case STRING -> StringValue.owning(new ByteRange(batch.array(), from, end - from).copy());
          case LIST -> list(batch, from, end, limits);
          case SET -> set(batch, from, end, limits);
          case SORTED_SET -> sortedSet(batch, from, end, limits);
          case HASH -> hash(batch, key, limits);
          case STREAM, MODULE ->
              throw new IllegalArgumentException("a batch with " + batch.kind(key));
        };
    value.shrinkToFit();
    return value;
  }

  private static ByteRange text(KeyBatch batch, int at) {
    return new ByteRange(batch.array(), batch.textOffset(at), batch.textLength(at));
  }

  private static RdbRefusal twice(String what) {
    return new RdbRefusal(RdbFault.DUPLICATE, what + " is there twice");
  }

  private static Value list(KeyBatch batch, int from, int end, ValueLimits limits) {
    ListValue list = new ListValue();
    for (int at = from; at < end; at = batch.textEnd(at)) {
      list.growing(batch.textLength(at), 1, limits);
      list.pushTail(text(batch, at), limits);
    }
    return list;
  }

  private static Value set(KeyBatch batch, int from, int end, ValueLimits limits)
      throws RdbRefusal {
    SetValue set = new SetValue();
    for (int at = from; at < end; at = batch.textEnd(at)) {
      if (!set.add(text(batch, at), limits)) {
        throw twice("a member");
      }
    }
    return set;
  }

  private static Value sortedSet(KeyBatch batch, int from, int end, ValueLimits limits)
      throws RdbRefusal {
    SortedSetValue set = new SortedSetValue();
    for (int at = from; at < end; at = batch.textEnd(at + Double.BYTES)) {
      int offset = batch.textOffset(at + Double.BYTES);
      int length = batch.textLength(at + Double.BYTES);
      if (set.contains(batch.array(), offset, length)) {
        throw twice("a member");
      }
      set.add(batch.array(), offset, length, batch.score(at), limits);
    }
    return set;
  }

  private static Value hash(KeyBatch batch, int key, ValueLimits limits) throws RdbRefusal {
    int from = batch.contentOffset(key);
    int end = batch.contentEnd(key);
    int fields = batch.elements(key);
    HashValue hash = new HashValue();
    hash.expect(fields, end - from - 2L * fields, limits);
    for (int at = from; at < end; at = batch.textEnd(batch.textEnd(at))) {
      if (!hash.put(text(batch, at), text(batch, batch.textEnd(at)), limits)) {
        throw twice("a field");
      }
    }
    return hash;
  }
}
