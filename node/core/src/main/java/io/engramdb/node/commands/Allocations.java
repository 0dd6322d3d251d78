package io.engramdb.node.commands;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.StringValue;
import org.jspecify.annotations.Nullable;

/** What typical allocations of handlers cost, requested from {@link CommandMemory}. */
final class Allocations {
  /** A small object and the reference to it in a growing list or table. */
  private static final int ITEM_BYTES = 40;

  /** A string that grows gets as much spare room as it has content, up to this. */
  private static final int MAX_STRING_SPARE_BYTES = 1 << 20;

  private Allocations() {}

  /** Reserves a temporary copy of an element in a collection. */
  static void element(CommandMemory memory, long length) {
    memory.reserve(HeapCost.ofArray(length) + ITEM_BYTES);
  }

  /** Reserves temporary bookkeeping for that many elements, without their content. */
  static void items(CommandMemory memory, long count) {
    memory.reserve(count * ITEM_BYTES);
  }

  /** Call before a string is created or changed in place, to have at least that length. */
  static void string(
      ExecutionContext cx, @Nullable Entry entry, @Nullable StringValue present, long length) {
    CommandMemory memory = cx.memory();
    int capacity = present == null ? 0 : present.array().length;
    boolean copies = entry != null && present != null && cx.db().editWouldCopy(entry, present);
    long copy = copies ? HeapCost.ofArray(capacity) : 0;
    if (length <= capacity) {
      memory.replace(copy);
      return;
    }
    long spare = present == null ? 0 : Math.min(length, MAX_STRING_SPARE_BYTES);
    long larger = HeapCost.ofArray(length + spare);
    memory.keep(larger - capacity);
    memory.replace(copy + larger);
  }

  /** Refuses a client's command that would make a string longer than this heap allows. */
  static void checkStringLength(ExecutionContext cx, long length) {
    if (length > cx.memory().budget().valueLimitBytes() && !cx.replaying()) {
      throw MemoryBudget.Exceeded.permanently();
    }
  }
}
