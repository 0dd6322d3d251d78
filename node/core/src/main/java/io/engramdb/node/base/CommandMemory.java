package io.engramdb.node.base;

import io.engramdb.node.base.MemoryBudget.Exceeded;
import io.engramdb.node.base.MemoryBudget.Use;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Grants memory from the {@link MemoryBudget} to the running command. A handler asks before any
 * allocation that its request's size does not bound, and before its first change.
 *
 * <p>Only a client's command is ever refused, and only once it needs more than a small allowance,
 * so a full node can still be read and emptied. Other work, such as applying the log, takes its
 * memory from clients and snapshots instead. Shard thread only.
 */
public final class CommandMemory {
  /** Every command gets this much, and the ledger is read once per this many bytes. */
  private static final long ALLOWANCE_BYTES = 256 << 10;

  private final MemoryBudget budget;
  private final ChunkPool chunkPool;

  /** Whether the running client command has changed data; null while none runs. */
  private @Nullable BooleanSupplier hasChanged;

  private boolean mayReclaim;
  private @Nullable BooleanSupplier onShortage;
  private @Nullable Exceeded refusal;
  private long largestBytes;
  private boolean overdrawn;
  private long demandBytes;
  private long uncheckedBytes;
  private long reservedBytes;
  private long grownBytes;
  private long leastSpareBytes = Long.MAX_VALUE;

  /** Growth of the data that is known to stay below their ceiling. */
  private long dataRoomBytes;

  public CommandMemory(MemoryBudget budget) {
    this.budget = budget;
    chunkPool = new ChunkPool(budget);
    budget.track(Use.TEMPORARY, () -> reservedBytes);
  }

  /** One with a ledger of its own, for work outside a serving shard. */
  public static CommandMemory detached() {
    return new CommandMemory(MemoryBudget.ofHeap());
  }

  public MemoryBudget budget() {
    return budget;
  }

  /** The pool that yields to the requests for this memory. */
  public ChunkPool chunkPool() {
    return chunkPool;
  }

  /**
   * Starts a client's command, transaction or script.
   *
   * @param changed whether it has changed data by now, which makes a refusal expensive
   * @param reclaim whether it takes memory from others before it is refused
   */
  public void begin(BooleanSupplier changed, boolean reclaim) {
    hasChanged = changed;
    mayReclaim = reclaim;
    refusal = null;
    largestBytes = 0;
    demandBytes = 0;
  }

  /** Ends the command and releases what it has reserved. */
  public void end() {
    hasChanged = null;
    reservedBytes = 0;
  }

  /**
   * Sets what learns of a shortage before others must yield. If it returns true, the command will
   * run again with less memory, and is refused now.
   */
  public void onShortage(@Nullable BooleanSupplier listener) {
    onShortage = listener;
  }

  /**
   * Checks that an allocation fits, without recording it: for memory that is counted elsewhere once
   * it exists, or is dropped before the next request for memory.
   *
   * @throws Exceeded if it does not fit
   */
  public void require(long bytes) {
    if (isCheckDue(bytes)) {
      BooleanSupplier changed = hasChanged;
      if (changed == null || demandBytes <= ALLOWANCE_BYTES) {
        reclaimIfOverdrawn(bytes);
      } else if (onShortage != null
          && bytes > budget.availableBytes()
          && onShortage.getAsBoolean()) {
        throw refuse(Exceeded.permanently());
      } else {
        leastSpareBytes = Math.min(leastSpareBytes, budget.availableBytes() - bytes);
        check(bytes, changed.getAsBoolean());
      }
    }
  }

  /**
   * Refuses a command early, and without a second attempt, if it will need more memory at once than
   * the data leave. Does nothing where the data can yield memory, or a refusal is expensive.
   */
  public void expect(long totalBytes) {
    BooleanSupplier changed = hasChanged;
    if (totalBytes > 2 * ALLOWANCE_BYTES
        && changed != null
        && totalBytes > budget.workingBytes()
        && !budget.roomMaker().isActive()
        && !changed.getAsBoolean()) {
      throw refuse(Exceeded.permanently());
    }
  }

  /** As {@link #require} where a refusal is impossible; the next one may be refused instead. */
  public void force(long bytes) {
    if (isCheckDue(bytes) && reclaimIfOverdrawn(bytes)) {
      uncheckedBytes = ALLOWANCE_BYTES;
    }
  }

  /**
   * Reports memory that is in the ledger already, so that the next request takes it into account.
   */
  public void allocated(long bytes) {
    demandBytes += bytes;
    uncheckedBytes += bytes;
  }

  /** As {@link #require}, for memory that will become part of the data. */
  public void grow(long bytes) {
    keep(bytes);
    require(bytes);
  }

  /** As {@link #require}, for memory that replaces a part of the data of about the same size. */
  public void replace(long bytes) {
    require(bytes);
    grownBytes += bytes;
  }

  /**
   * Checks that memory that was granted before may become part of the data.
   *
   * @throws Exceeded if the data would pass {@link MemoryBudget#dataCeilingBytes}
   */
  public void keep(long bytes) {
    dataRoomBytes -= bytes;
    if (dataRoomBytes < 0 && hasChanged != null) {
      long room = budget.currentDataCeilingBytes(bytes) - budget.usedBytes(Use.DATA) - bytes;
      dataRoomBytes = Math.min(room, ALLOWANCE_BYTES / 8);
      if (room < 0) {
        throw refuse(new Exceeded(Long.MAX_VALUE, bytes, -room));
      }
    }
    grownBytes += bytes;
  }

  /** The sum of all growth of the data so far, as estimated beforehand; removals do not count. */
  public long grownBytes() {
    return grownBytes;
  }

  /** As {@link #require}, and counts the bytes until the command ends or {@link #releaseTo}. */
  public void reserve(long bytes) {
    require(bytes);
    reservedBytes += bytes;
  }

  /** What is reserved now; a mark for {@link #releaseTo}. */
  public long reservedBytes() {
    return reservedBytes;
  }

  /** Releases everything that was reserved after the mark. */
  public void releaseTo(long mark) {
    reservedBytes = mark;
  }

  /**
   * The least memory that a refusable request has left available since the last call, or {@link
   * Long#MAX_VALUE} if all were within the allowance. Tests derive a command's peak demand from it.
   */
  public long takeLeastSpareBytes() {
    long bytes = leastSpareBytes;
    leastSpareBytes = Long.MAX_VALUE;
    return bytes;
  }

  /** The last refusal since {@link #begin}, even if a script has turned it into its own error. */
  public @Nullable Exceeded refusal() {
    return refusal;
  }

  /** Whether more was granted than was available, since the last call. */
  public boolean takeOverdrawn() {
    boolean was = overdrawn;
    overdrawn = false;
    return was;
  }

  private Exceeded refuse(Exceeded exceeded) {
    refusal = exceeded;
    return exceeded;
  }

  private boolean isCheckDue(long bytes) {
    demandBytes += bytes;
    uncheckedBytes += bytes;
    if (uncheckedBytes <= ALLOWANCE_BYTES) {
      return false;
    }
    uncheckedBytes = 0;
    chunkPool.trim(bytes);
    return true;
  }

  private boolean reclaimIfOverdrawn(long bytes) {
    long missing = bytes - budget.availableBytes();
    overdrawn |= missing > 0;
    if (missing > budget.overdraftBytes()) {
      budget.reclaim(bytes);
    }
    return missing > budget.overdraftBytes();
  }

  private void check(long bytes, boolean midway) {
    if (!midway && budget.pauseGuard().refuses(demandBytes)) {
      throw refuse(Exceeded.permanently());
    }
    largestBytes = Math.max(largestBytes, bytes);
    long wanted = midway ? bytes - budget.overdraftBytes() : bytes;
    if ((midway || mayReclaim) && reservedBytes + wanted <= budget.workingBytes()) {
      budget.reclaim(wanted);
    }
    long missing = wanted - budget.availableBytes();
    if (missing > 0) {
      throw refuse(new Exceeded(missing, largestBytes, 0));
    }
    overdrawn |= midway && missing > -budget.overdraftBytes();
  }
}
