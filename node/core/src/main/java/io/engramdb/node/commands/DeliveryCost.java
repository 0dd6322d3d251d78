package io.engramdb.node.commands;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StreamVisitor;

/**
 * Requests the memory for delivering or claiming stream entries: reply, pending entries and
 * effects. These commands change the group while they write their reply, so they visit the entries
 * with this class first.
 */
final class DeliveryCost implements StreamVisitor {
  /** The id in the reply, in a temporary list and in the effect, with their framing. */
  private static final int ENTRY_BYTES = 96;

  private static final int ELEMENT_FRAME_BYTES = 12;

  /** A pending entry, with the charge for saving it in a very long list. */
  private static final int PENDING_BYTES = 192;

  /** The XCLAIM effect of one entry, without its names. */
  private static final int CLAIM_BYTES = 64;

  /** A pending entry in its group's index by time. */
  private static final int INDEX_BYTES = 48;

  private final CommandMemory memory;
  private final long mark;
  private long newPending;
  private long newIndexed;

  DeliveryCost(CommandMemory memory) {
    this.memory = memory;
    mark = memory.reservedBytes();
  }

  /** Adds the entries that the group has not read yet; a count of 0 means all. */
  void unread(StreamValue stream, StreamGroup group, long count, boolean becomePending) {
    if (stream.length() > 0 && stream.newestId().compareTo(group.lastId) > 0) {
      long entries = stream.visitRange(group.lastId.next(), StreamId.MAX, count, this);
      newPending += becomePending ? entries : 0;
    }
  }

  /**
   * Adds an entry that is claimed or delivered again, with key, group and consumer of that size.
   */
  void claimed(StreamValue stream, StreamId id, long nameBytes, boolean justId) {
    memory.reserve(CLAIM_BYTES + nameBytes);
    if (!justId) {
      stream.visitRange(id, id, 1, this);
    }
  }

  /**
   * Adds what {@code XREADGROUP CLAIM} takes; a count of 0 means all. A group's first such command
   * builds the index by time, so the order of ids stands in for it here.
   */
  void claimable(
      StreamValue stream,
      StreamGroup group,
      long nowMs,
      long minIdleMs,
      long count,
      long nameBytes) {
    if (group.isClaimedInTurn()) {
      for (PendingEntry pending : group.claimable(nowMs, minIdleMs, count)) {
        claimed(stream, pending.id(), nameBytes, false);
      }
      return;
    }
    newIndexed += group.pendingCount();
    long left = count == 0 ? Long.MAX_VALUE : count;
    PendingEntry pending = group.firstPending(StreamId.MIN);
    while (pending != null && left > 0) {
      StreamId id = pending.id();
      boolean due = pending.isReleased() || nowMs - pending.deliveredMs() >= minIdleMs;
      if (due && stream.contains(id)) {
        claimed(stream, id, nameBytes, false);
        left--;
      }
      pending = id.equals(StreamId.MAX) ? null : group.firstPending(id.next());
    }
  }

  /** Adds a consumer that the command may create, and the effect of that. */
  void newConsumer(long nameBytes) {
    memory.reserve(2 * nameBytes);
  }

  /** Checks the sum, and releases it for the allocations that it stood for. */
  void finish() {
    memory.grow(newPending * PENDING_BYTES + newIndexed * INDEX_BYTES);
    memory.releaseTo(mark);
  }

  @Override
  public boolean entry(long ms, long seq, int pairs) {
    memory.reserve(ENTRY_BYTES);
    return true;
  }

  @Override
  public boolean text(byte[] array, int offset, int length) {
    memory.reserve(length + (long) ELEMENT_FRAME_BYTES);
    return true;
  }

  @Override
  public boolean integer(long value) {
    memory.reserve(Numbers.lengthOf(value) + (long) ELEMENT_FRAME_BYTES);
    return true;
  }
}
