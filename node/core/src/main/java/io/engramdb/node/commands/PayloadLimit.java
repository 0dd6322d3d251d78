package io.engramdb.node.commands;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import org.jspecify.annotations.NullMarked;

/** Refuses to serialize a divisible value that is too large for one payload. */
@NullMarked
final class PayloadLimit {
  private PayloadLimit() {}

  static boolean appliesTo(ExecutionContext cx, Entry entry) {
    return cx.keyspaces().modules().types().isDivisible(entry.typeName());
  }

  /** Judges the value by its size in memory. */
  static void check(ExecutionContext cx, Entry entry) {
    if (appliesTo(cx, entry)) {
      check(cx, entry.sizeBytes());
    }
  }

  static void check(ExecutionContext cx, long bytes) {
    long limitBytes = cx.memory().budget().valueLimitBytes();
    if (bytes > limitBytes) {
      throw CommandError.err(
          "the value is too large to be serialized in one piece: it takes "
              + bytes
              + " bytes, and the limit is "
              + limitBytes
              + " (a sixth of the heap)");
    }
  }
}
