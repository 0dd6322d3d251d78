package io.engramdb.node.region.journal;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.engine.dict.DictNode;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The unstable history of one key: a base and the operations since. Without a base it is only the
 * stamp of a PUT whose result is the live value.
 *
 * <p>Announce a change with {@link JournalTable#edit}, and end it with {@link JournalTable#weigh}.
 */
final class Journal extends DictNode {
  /** The object and its share of the table. */
  private static final int OBJECT_BYTES = 184;

  /** An operation, its stamp and its place in the list, without its arrays. */
  private static final int OPERATION_BYTES = 56;

  private static final Comparator<Operation> ORDER = Comparator.comparing(Operation::stamp);

  final int database;
  final int slot;

  /** The newest PUT. No older operation matters. */
  Stamp floor = Stamp.ZERO;

  /** Whether that PUT is marked as an eviction. */
  boolean wasEvicted;

  /** The newest operation or expiry. Anything older is late. */
  Stamp newest = Stamp.ZERO;

  /** Operations up to this stamp came with a copy from another region, so the log lacks them. */
  Stamp copiedThrough = Stamp.ZERO;

  /** The newest sweep that was in memory. It may remove a member that a late operation names. */
  Stamp newestSweep = Stamp.ZERO;

  @Nullable Base base;

  /** Null while all operations that the base lacks are in memory, and all others stable. */
  @Nullable Spill spill;

  private @Nullable List<Operation> operations;
  private boolean unsorted;
  private long operationBytes;

  // For JournalTable.
  long chargedBytes;
  long chargedOperationBytes;
  long sharedBytes;
  int savedByWalk;

  /** It is no longer in the table: it has settled, or moved to disk. */
  boolean closed;

  // For JournalPager.
  @Nullable UseOrder useOrder;
  @Nullable Journal usedBefore;
  @Nullable Journal usedAfter;
  long usedAt;
  boolean wasPaged;

  // For the primary's Backlog, and valid only in its generation.
  int generation;

  /** The live value may differ from the result, and no running refresh will correct that. */
  boolean stale;

  /** The operations in the journal are not the only possible cause of that difference. */
  boolean differsAnywhere;

  /** It is stale because its result is {@link #heldBytes} larger than the live value. */
  boolean awaitsRoom;

  long heldBytes;

  /** It has come from disk, where it was in none of the backlog's queues. */
  boolean needsQueues;

  boolean awaitsRefresh;
  @Nullable Refresh refresh;
  SettleQueue.@Nullable Bucket bucket;
  @Nullable Journal earlier;
  @Nullable Journal later;

  Journal(int database, byte[] key, int hash) {
    super(key, hash);
    this.database = database;
    slot = SlotHash.slotOf(key, 0, key.length);
  }

  /** The operations in the order of their stamps. The first may be a PUT. */
  List<Operation> operations() {
    if (operations == null) {
      return List.of();
    }
    if (unsorted) {
      operations.sort(ORDER);
      unsorted = false;
    }
    return operations;
  }

  int operationCount() {
    return operations == null ? 0 : operations.size();
  }

  long operationBytes() {
    return operationBytes;
  }

  long sizeBytes() {
    long baseBytes = base == null ? 0 : base.sizeBytes();
    long spillBytes = spill == null ? 0 : spill.sizeBytes();
    return OBJECT_BYTES + HeapCost.ofArray(key.length) + operationBytes + baseBytes + spillBytes;
  }

  private static long bytesOf(Operation operation) {
    return OPERATION_BYTES
        + HeapCost.ofArray(operation.key().length)
        + HeapCost.ofArray(operation.body().length);
  }

  boolean isVoid(Stamp stamp) {
    return !stamp.isAfter(floor);
  }

  /** Whether an operation with this stamp precedes one that has left memory. */
  boolean hasSpilled(Stamp stamp) {
    return spill != null && !stamp.isAfter(spill.spilled);
  }

  /** Whether the base and the operations in memory do not determine the value. */
  boolean hasGap() {
    return spill != null && spill.hasGap();
  }

  boolean endsWithExpiry() {
    return base != null && newest.equals(JournalState.expiryStamp(newest.logTime()));
  }

  /** Whether it ends with an expiry, and its key may have held fields that expire. */
  boolean endsWithFieldExpiry() {
    return base != null
        && endsWithExpiry()
        && ((base.value() instanceof HashValue hash && !Members.areIndependent(hash))
            || operations().stream().anyMatch(Operation::mayExpireFields));
  }

  boolean endsWithKeyExpiry() {
    return endsWithExpiry() && !endsWithFieldExpiry();
  }

  boolean isLate(Stamp stamp) {
    return newest.isAfter(stamp);
  }

  /** Whether the base allows the live value to change in these members; null stands for all. */
  boolean covers(@Nullable List<byte[]> members) {
    return base != null && base.covers(members);
  }

  /** Adds an operation that is not void. Unless it is a PUT, the base must cover it. */
  void accept(Operation operation) {
    Stamp stamp = operation.stamp();
    if (hasSpilled(stamp)) {
      SpillEffects.leaveInLog(this, stamp);
    } else if (!operation.isPut()) {
      Invariant.check(base != null, "an operation without a base");
      if (base != null) {
        base.noteOperation(operation);
      }
      append(operation);
    } else if (isLate(stamp)) {
      floor = stamp;
      wasEvicted = operation.isEviction();
      base = Base.absent();
      spill = null;
      removeFirst(countUpTo(stamp));
      append(operation);
    } else {
      floor = stamp;
      wasEvicted = operation.isEviction();
      base = null;
      spill = null;
      operations = null;
      operationBytes = 0;
    }
    newest = Stamp.max(newest, stamp);
  }

  void append(Operation operation) {
    if (operations == null) {
      operations = new ArrayList<>(2);
    } else {
      unsorted |= operations.getLast().stamp().isAfter(operation.stamp());
    }
    operations.add(operation);
    operationBytes += bytesOf(operation);
    if (operation.isSweep()) {
      newestSweep = Stamp.max(newestSweep, operation.stamp());
    }
  }

  /** The number of operations that are not after the stamp. */
  int countUpTo(Stamp stamp) {
    List<Operation> sorted = operations();
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted.get(middle).stamp().isAfter(stamp)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Drops the oldest operations. */
  void removeFirst(int count) {
    List<Operation> sorted = operations();
    for (int i = 0; i < count; i++) {
      operationBytes -= bytesOf(sorted.get(i));
    }
    if (count == sorted.size()) {
      operations = null;
    } else if (count > sorted.size() / 2) {
      operations = new ArrayList<>(sorted.subList(count, sorted.size()));
    } else {
      sorted.subList(0, count).clear();
    }
  }

  /** Releases the content of a journal that has moved to disk, since queues may still hold it. */
  void discard() {
    base = null;
    spill = null;
    operations = null;
    stale = false;
  }

  /** A copy of the replicated part, which another thread may read. */
  Journal copy() {
    Journal copy = outline(Base::copy);
    operations().forEach(copy::append);
    return copy;
  }

  /** A copy without the operations, whose bases this function makes. */
  Journal outline(UnaryOperator<Base> bases) {
    Journal copy = new Journal(database, key, hash);
    copy.floor = floor;
    copy.wasEvicted = wasEvicted;
    copy.newest = newest;
    copy.copiedThrough = copiedThrough;
    copy.base = base == null ? null : bases.apply(base);
    copy.spill = spill == null ? null : spill.copy(bases);
    return copy;
  }
}
