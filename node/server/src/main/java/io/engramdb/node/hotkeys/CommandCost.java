package io.engramdb.node.hotkeys;

import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;

/** What one command has cost, and for which keys. One instance is filled again for each command. */
final class CommandCost {
  /** A type byte and a line end, around the number in a RESP header. */
  private static final int HEADER_BYTES = 3;

  private static final int LINE_END_BYTES = 2;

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
    requestBytes = headerBytes(args.count());
    for (int i = 0; i < args.count(); i++) {
      requestBytes += (long) args.length(i) + headerBytes(args.length(i)) + LINE_END_BYTES;
    }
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

  private static int headerBytes(int number) {
    int digits = 1;
    for (int rest = number; rest >= 10; rest /= 10) {
      digits++;
    }
    return HEADER_BYTES + digits;
  }

  int keyCount() {
    return keyCount;
  }

  int slot(Args args) {
    return SlotHash.slotOf(args, routedBy);
  }

  long netBytes() {
    return requestBytes + replyBytes;
  }

  /** Rounds up, so that work which was done never shows as 0. */
  static long micros(long nanos) {
    return Math.ceilDiv(nanos, 1000);
  }
}
