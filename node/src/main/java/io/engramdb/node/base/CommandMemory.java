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

  /** Whether the running client command has changed data; null while none runs. */
  private @Nullable BooleanSupplier hasChanged;

  private boolean mayReclaim;
  private long demandBytes;
  private long uncheckedBytes;
  private long reservedBytes;

  public CommandMemory(MemoryBudget budget) {
    this.budget = budget;
    budget.track(Use.TEMPORARY, () -> reservedBytes);
  }

  /** One with a ledger of its own, for work outside a serving shard. */
  public static CommandMemory detached() {
    return new CommandMemory(MemoryBudget.ofHeap());
  }

  public MemoryBudget budget() {
    return budget;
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
    demandBytes = 0;
  }

  /** Ends the command and releases what it has reserved. */
  public void end() {
    hasChanged = null;
    reservedBytes = 0;
  }

  /**
   * Checks that an allocation fits, without recording it: for memory that is counted elsewhere once
   * it exists, or is dropped before the next request for memory.
   *
   * @throws Exceeded if it does not fit
   */
  public void require(long bytes) {
    demandBytes += bytes;
    uncheckedBytes += bytes;
    if (uncheckedBytes > ALLOWANCE_BYTES) {
      uncheckedBytes = 0;
      check(bytes);
    }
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

  private void check(long bytes) {
    long missing = bytes - budget.availableBytes();
    if (missing <= 0) {
      return;
    }
    BooleanSupplier changed = hasChanged;
    if (changed == null || demandBytes <= ALLOWANCE_BYTES) {
      if (missing > budget.overdraftBytes()) {
        budget.reclaim(bytes);
      }
      return;
    }
    boolean midway = changed.getAsBoolean();
    long wanted = midway ? bytes - budget.overdraftBytes() : bytes;
    if ((midway || mayReclaim) && reservedBytes + wanted <= budget.workingBytes()) {
      budget.reclaim(wanted);
    }
    if (wanted > budget.availableBytes()) {
      throw new Exceeded(demandBytes);
    }
  }
}
