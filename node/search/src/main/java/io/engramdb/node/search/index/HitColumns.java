package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.columns.LongColumn;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Value;
import java.util.AbstractList;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;

/** Many hits without sort keys or distances, at about twenty bytes each besides the key. */
final class HitColumns extends AbstractList<Hit> implements RandomAccess {
  private final BytesColumn keys = new BytesColumn();
  private final LongColumn versions = new LongColumn();
  private final LongColumn scores = new LongColumn();
  private int size;

  void append(Bytes key, long version, double score) {
    keys.set(size, key.array());
    versions.set(size, version);
    scores.set(size, Double.doubleToRawLongBits(score));
    size++;
  }

  long heapBytes() {
    return keys.heapBytes() + versions.heapBytes() + scores.heapBytes();
  }

  @Override
  public Hit get(int index) {
    Objects.checkIndex(index, size);
    return new Hit(
        Bytes.wrap(keys.require(index)),
        versions.get(index),
        Double.longBitsToDouble(scores.get(index)),
        Value.NULL,
        Map.of());
  }

  @Override
  public int size() {
    return size;
  }
}
