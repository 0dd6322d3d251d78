package io.engramdb.node.rdb;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.NodeLoader;
import io.engramdb.snapshot.rdb.StreamId;
import org.jspecify.annotations.NullMarked;

/** Adds whole nodes of a payload to the value that is being loaded, and reserves their memory. */
@NullMarked
final class RestoredNodes implements NodeLoader {
  private final DecodingCosts costs;
  private final ValueLoader loader;
  private final ValueLimits limits;

  RestoredNodes(DecodingCosts costs, ValueLoader loader, ValueLimits limits) {
    this.costs = costs;
    this.loader = loader;
    this.limits = limits;
  }

  @Override
  public boolean listNode(byte[] listpack, int sizeBytes, int elements) {
    costs.beforeAdding(HeapCost.ofArray(sizeBytes));
    return loader.current(ListValue.class).appendNode(listpack, sizeBytes, elements, limits);
  }

  @Override
  public boolean streamNode(
      StreamId first, StreamId last, byte[] listpack, int sizeBytes, int elements) {
    costs.beforeAdding(HeapCost.ofArray(sizeBytes));
    return loader
        .current(StreamValue.class)
        .appendNode(
            ValueLoader.id(first), ValueLoader.id(last), listpack, sizeBytes, elements, limits);
  }
}
