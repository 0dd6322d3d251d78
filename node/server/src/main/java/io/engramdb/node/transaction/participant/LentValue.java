package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLoan;
import io.engramdb.node.shard.Shard;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A large live value that a draft changes. Each call redoes the changes, and ends by undoing them.
 */
final class LentValue {
  /** Undoing and redoing one record takes about as long as copying this much of a value. */
  private static final int RECORD_COST_BYTES = 64;

  /** Copying one element of a collection takes about as long as this many records. */
  private static final int ELEMENT_COST_RECORDS = 8;

  final Value value;

  private final Shard shard;

  /** The value's live key. The draft may have renamed it. */
  private final DatabaseKey lender;

  private final long originalBytes;
  private @Nullable ValueLoan loan;
  private long redoneRecords;

  /** What {@link #close} does, in this order. */
  private final ArrayDeque<Runnable> closing = new ArrayDeque<>(3);

  /** Whether its key has moved to flash, so that only the draft holds this object. */
  private boolean spilled;

  /** The value must suit a {@link ValueLoan}. */
  LentValue(Shard shard, DatabaseKey lender, Value value) {
    this.shard = shard;
    this.lender = lender;
    this.value = value;
    originalBytes = value.sizeBytes();
  }

  /** Gives the value the draft's changes. Must be followed by {@link #close}, even if it throws. */
  void open() {
    Keyspace database = shard.keyspaces().database(lender.database());
    Entry entry = new KeyInspector(database).find(lender.name().array());
    spilled = entry == null || !entry.holds(value);
    if (!spilled) {
      closing.push(database.lend(Objects.requireNonNull(entry)));
    } else if (value instanceof HashValue hash && hash.indexPlace() >= 0) {
      hash.setIndexPlace(-1);
    }
    if (loan == null) {
      loan = Objects.requireNonNull(ValueLoan.begin(value, shard.memory()::reserve));
    } else {
      leaveSnapshot(loan);
      redoneRecords += loan.records();
      loan.resume();
    }
    closing.push(loan::end);
  }

  /** A snapshot may have begun to read the value since the last call. */
  private void leaveSnapshot(ValueLoan resumed) {
    if (value instanceof ModuleValue module) {
      shard.keyspaces().modules().unshare(module);
    } else if (value instanceof StringValue string) {
      ChunkedBytes chunks = Objects.requireNonNull(string.chunks());
      // Each record changes one chunk at most.
      long changedBytes = ChunkedBytes.heapBytesOf(resumed.records() * ChunkedBytes.CHUNK_BYTES);
      shard.memory().replace(Math.min(chunks.sharedBytes(0, chunks.length()), changedBytes));
    }
  }

  /**
   * Keeps the further changes of this call out of the draft. Returns false if a copy must do that.
   */
  boolean beginTrial() {
    ValueLoan trial = ValueLoan.begin(value, shard.memory()::reserve);
    if (trial != null) {
      closing.push(trial::end);
    }
    return trial != null;
  }

  /** Gives the live key its value back. */
  void close() {
    while (!closing.isEmpty()) {
      closing.pop().run();
    }
  }

  /** Whether the calls so far have cost more than a copy, and the shard has ample room for one. */
  boolean isWorthCopying() {
    long copyCost =
        originalBytes / RECORD_COST_BYTES + (long) value.elementCount() * ELEMENT_COST_RECORDS;
    return redoneRecords > copyCost
        && 2 * value.sizeBytes() < shard.memory().budget().availableBytes();
  }

  /** The memory that the draft holds between calls. Only while it is open. */
  long heapBytes() {
    return Objects.requireNonNull(loan).heapBytes()
        + Math.max(0, value.sizeBytes() - (spilled ? 0 : originalBytes));
  }
}
