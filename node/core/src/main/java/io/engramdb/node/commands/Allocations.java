package io.engramdb.node.commands;

import io.engramdb.node.base.ChunkedBytes;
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

  private Allocations() {}

  /** Reserves a temporary copy of an element in a collection. */
  static void element(CommandMemory memory, long length) {
    memory.reserve(HeapCost.ofArray(length) + ITEM_BYTES);
  }

  /** Reserves temporary bookkeeping for that many elements, without their content. */
  static void items(CommandMemory memory, long count) {
    memory.reserve(count * ITEM_BYTES);
  }

  /** The string in one array. A copy stays reserved. */
  static StringValue flat(CommandMemory memory, StringValue string) {
    if (string.chunks() != null) {
      element(memory, string.length());
    }
    return string.flat();
  }

  /** Call before a string is created or changed in place, to have at least that length. */
  static void string(
      ExecutionContext cx, @Nullable StringValue present, long length, long copiedBytes) {
    long growth = present == null ? ChunkedBytes.heapBytesOf(length) : present.growthBytes(length);
    cx.memory().keep(growth);
    cx.memory().replace(copiedBytes);
    cx.memory().require(growth + copiedBytes);
  }

  /** As above, for a write to one range, which may lie after the string's end. */
  static void stringRange(
      ExecutionContext cx,
      @Nullable Entry entry,
      @Nullable StringValue present,
      long from,
      long to) {
    string(cx, present, to, entry == null ? 0 : cx.db().copiedByWrite(entry, from, to));
  }

  /** Refuses a client's command that would make a string longer than this heap allows. */
  static void checkStringLength(ExecutionContext cx, long length) {
    if (length > cx.memory().budget().valueLimitBytes() && !cx.replaying()) {
      throw MemoryBudget.Exceeded.permanently();
    }
  }
}
