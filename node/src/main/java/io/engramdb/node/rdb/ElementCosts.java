package io.engramdb.node.rdb;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.RdbKey;
import java.util.function.LongConsumer;

/** Reports the heap that each element of a value will take while the value is loaded. */
final class ElementCosts extends KeyVisitor {
  /** A node in the value's table, and one in the reader's check for duplicates. */
  private static final int MEMBER_BYTES = 64;

  private static final int PENDING_BYTES = 192;

  private final LongConsumer costs;

  ElementCosts(LongConsumer costs) {
    this.costs = costs;
  }

  @Override
  protected void begin(RdbKey key, Kind kind, long count) {}

  @Override
  public void string(RdbKey key, byte[] value) {
    costs.accept(cost(value));
  }

  @Override
  public void element(byte[] element) {
    costs.accept(cost(element));
  }

  @Override
  public void member(byte[] member) {
    costs.accept(2 * cost(member) + MEMBER_BYTES);
  }

  @Override
  public void scoredMember(byte[] member, double score) {
    member(member);
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) {
    member(field);
    element(value);
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) {
    for (byte[] word : fieldsAndValues) {
      costs.accept(StreamValue.weighBlock(cost(word)));
    }
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) {
    costs.accept(PENDING_BYTES);
  }

  private static long cost(byte[] content) {
    return HeapCost.ofArray(content.length);
  }
}
