package io.engramdb.node.region.operations;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspaces;

/**
 * Refuses writes that name a very large value of a divisible type. A PUT holds such a value as one
 * payload, and a snapshot stores it twice while it has a base. No other region could refuse that.
 * Deleting or overwriting it needs neither.
 */
record OversizedKeys(Keyspaces keyspaces, MemoryBudget budget) {
  /** Leaves room for a payload that is larger than the value, and for other regions' additions. */
  private static final int HEAP_DIVISOR = 16;

  private static final long MAX_GROWING_BYTES = 256 << 20;

  /** Other writes get a higher limit, so that a value that has stopped growing can be shrunk. */
  private static final int SHRINKING_FACTOR = 2;

  void check(CommandSpec spec, Args args, int database) {
    long growingBytes = Math.min(budget.heapBytes() / HEAP_DIVISOR, MAX_GROWING_BYTES);
    long limitBytes = (spec.has(CommandFlag.DENYOOM) ? 1 : SHRINKING_FACTOR) * growingBytes;
    if (keyspaces.largest().divisibleBytes() <= limitBytes || Replacements.isPlainSet(spec, args)) {
      return;
    }
    for (KeySpec keys : spec.keys()) {
      if (!keys.flags().contains(KeyFlag.RM) && !keys.flags().contains(KeyFlag.OW)) {
        keys.visit(args, place -> check(database, args, place, limitBytes));
      }
    }
  }

  private void check(int database, Args args, int place, long limitBytes) {
    Entry entry = keyspaces.database(database).inspect(args.copy(place));
    if (entry != null
        && entry.sizeBytes() > limitBytes
        && keyspaces.modules().types().isDivisible(entry.typeName())) {
      throw CommandError.err(
          "the value of '"
              + args.briefToZero(place)
              + "' is too large for this write in a region: it takes "
              + entry.sizeBytes()
              + " bytes, and the limit is "
              + limitBytes
              + ". Spread its data over several keys, or raise the heap");
    }
  }
}
