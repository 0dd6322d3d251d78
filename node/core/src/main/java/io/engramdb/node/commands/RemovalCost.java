package io.engramdb.node.commands;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.value.ElementVisitor;
import org.jspecify.annotations.NullMarked;

/** Visits the elements of a removal, and finds out whether an operation can name them all. */
@NullMarked
final class RemovalCost implements ElementVisitor {
  /** An element is in a list, a request, an operation and the log, or in the base. */
  private static final int COPIES = 4;

  /** Its objects here, and in the tables of a journal or of the region that searches for it. */
  private static final int ELEMENT_BYTES = 200;

  /** Every command gets this much memory. */
  private static final int SMALL_BYTES = 128 << 10;

  private static final int HEAP_SHARE = 16;

  private final MemoryBudget budget;
  private long bytes;

  /** Negative until the cost has passed {@link #SMALL_BYTES}, since reading the ledger is slow. */
  private long limitBytes = -1;

  RemovalCost(ExecutionContext cx) {
    budget = cx.memory().budget();
  }

  boolean isAffordable() {
    if (bytes > SMALL_BYTES && limitBytes < 0) {
      limitBytes = Math.clamp(budget.availableBytes() / 2, 0, budget.heapBytes() / HEAP_SHARE);
    }
    return bytes <= Math.max(SMALL_BYTES, limitBytes);
  }

  /** Counts elements with this total length, and returns {@link #isAffordable}. */
  boolean add(long count, long length) {
    bytes += count * ELEMENT_BYTES + length * COPIES;
    return isAffordable();
  }

  @Override
  public boolean text(byte[] array, int offset, int length) {
    return add(1, length);
  }

  @Override
  public boolean integer(long value) {
    return add(1, Numbers.lengthOf(value));
  }
}
