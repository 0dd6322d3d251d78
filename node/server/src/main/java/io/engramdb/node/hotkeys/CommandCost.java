package io.engramdb.node.hotkeys;

import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;

/** What one command has cost, and for which keys. One instance is filled again for each command. */
final class CommandCost {
  long cpuNanos;
  long requestBytes;
  long replyBytes;

  /** The position of the first key or shard channel in the request; 0 if there is none. */
  private int routedBy;

  private int keyCount;
  private final KeySpec.PlaceVisitor counter = this::count;
  private boolean countsKeys;

  /** Returns false for a command that belongs to no key or slot. */
  boolean measure(CommandSpec spec, Args args, long elapsedNanos, int writtenBytes) {
    routedBy = 0;
    keyCount = 0;
    for (KeySpec keys : spec.keys()) {
      countsKeys = namesKeys(keys);
      keys.visit(args, counter);
    }
    if (routedBy == 0) {
      return false;
    }
    cpuNanos = elapsedNanos;
    replyBytes = writtenBytes;
    requestBytes = args.encodedBytes();
    return true;
  }

  private void count(int place) {
    routedBy = routedBy == 0 ? place : routedBy;
    keyCount += countsKeys ? 1 : 0;
  }

  /** False for the channel of a sharded Pub/Sub command. */
  static boolean namesKeys(KeySpec keys) {
    return !keys.flags().contains(KeyFlag.NOT_KEY);
  }

  int keyCount() {
    return keyCount;
  }

  int slot(Args args, int database) {
    // A shard channel belongs to no database.
    return SlotHash.slotOf(keyCount == 0 ? 0 : database, args, routedBy);
  }

  long netBytes() {
    return requestBytes + replyBytes;
  }

  /** Rounds up, so that work which was done never shows as 0. */
  static long micros(long nanos) {
    return Math.ceilDiv(nanos, 1000);
  }
}
