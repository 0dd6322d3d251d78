package io.engramdb.node.changes;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.checkpoint.BackgroundReservation;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.shard.ShardQuestion;
import java.io.IOException;

/** The memory of a call that meets a large batch. Created on the shard thread, for a worker. */
final class CallMemory {
  /** A call asks the memory budget only for what exceeds this, and in such steps. */
  private static final long STEP_BYTES = 8 << 20;

  private final BackgroundReservation reservation;

  /** The most that waiting can make available. */
  private final long workingBytes;

  private final long maxTransferBytes;
  private long batchBytes;
  private long eventBytes;
  private long reservedBytes;

  CallMemory(ServerFeature.Host host, ShardRequest request) {
    reservation = new BackgroundReservation(host.shard(), new ShardQuestion(host.scheduler()));
    MemoryBudget budget = host.shard().memory().budget();
    workingBytes = budget.workingBytes() + budget.overdraftBytes() / 2;
    maxTransferBytes =
        request.hasMaxTransferBytes() ? request.getMaxTransferBytes() : Long.MAX_VALUE;
  }

  void batch(long bytes) {
    batchBytes = Math.max(batchBytes, bytes);
    reserve();
  }

  void events(long bytes) {
    eventBytes = bytes;
    reserve();
  }

  /** The most bytes of events that this call should hold. */
  long maxEventBytes() {
    return Math.min(maxTransferBytes, (workingBytes - batchBytes) / 2);
  }

  private void reserve() {
    long needed = batchBytes + eventBytes;
    if (needed > reservedBytes + STEP_BYTES) {
      if (needed > workingBytes) {
        throw lacks(needed);
      }
      reservedBytes = needed;
      try {
        reservation.resize(needed);
      } catch (IOException e) {
        throw lacks(needed);
      }
    }
  }

  private static Refusal lacks(long bytes) {
    return Refusal.retry("a large batch needs " + bytes + " bytes of memory");
  }

  void release() {
    if (reservedBytes > 0) {
      reservation.release();
    }
  }
}
