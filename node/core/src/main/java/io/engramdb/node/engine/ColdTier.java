package io.engramdb.node.engine;

import io.engramdb.node.base.ChunkedBytes.PieceVisitor;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdStore.Space;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.Value;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The flash tier of one {@link Keyspaces}: its limits, its reads and its statistics. Shard thread
 * only.
 */
public final class ColdTier {

  /** What a serving shard contributes to reads. */
  public interface Host {

    /** Hands over the value if it was prefetched. */
    @Nullable Value takePrefetched(ColdRecord record);

    /** Passes a short string if it was prefetched; see {@link Entry#readColdString}. */
    boolean takePrefetchedString(ColdRecord record, PieceVisitor visitor);

    /** Grants the running command the memory for reading a value, or throws. */
    void requireMemory(ColdRecord record, boolean becomesResident);
  }

  private static final int SLACK_SHARE = 32;

  final Keyspaces keyspaces;
  final ColdStore store;
  final Spiller spiller;
  private final long defaultLimitBytes;
  private final long usualBatchBytes;
  private final Entry probe = new Entry();
  private @Nullable Host host;

  private boolean hasLoaded;
  private long loadedBytes;
  private long settledChangeCount;

  long writes;
  long spills;
  private long asyncReads;
  private long blockingReads;

  ColdTier(Keyspaces keyspaces, ColdStore store, MemoryBudget budget, boolean spillAll) {
    this.keyspaces = keyspaces;
    this.store = store;
    defaultLimitBytes = budget.dataLimitBytes();
    usualBatchBytes = budget.heapBytes() / 16;
    spiller = new Spiller(this, keyspaces, budget, spillAll);
  }

  public void serve(Host newHost) {
    host = newHost;
  }

  /** Takes charge of the database's current table. */
  void attach(Keyspace database) {
    probe.release();
    KeyTable table = database.table();
    if (table.cold == null) {
      table.cold = new ColdTable(this, database);
    } else {
      table.cold.moveTo(this, database);
    }
  }

  // --- limits

  /** The memory above which values are spilled. */
  public long limitBytes() {
    return keyspaces.isMemoryLimited() ? keyspaces.maxBytes() : defaultLimitBytes;
  }

  /** The memory that always remains for values, and by which spilling may lag. */
  long slackBytes() {
    return limitBytes() / SLACK_SHARE;
  }

  long highWaterBytes() {
    return limitBytes() + slackBytes();
  }

  long movableBytes() {
    return sum(table -> table.movableBytes);
  }

  long copiedBytes() {
    return sum(table -> table.copiedBytes);
  }

  long coldHeapBytes() {
    return sum(table -> table.coldHeapBytes);
  }

  boolean isAtCapacity() {
    return sum(table -> table.storedBytes) >= store.capacityBytes();
  }

  boolean hasRoom() {
    return store.space() == Space.AVAILABLE && !isAtCapacity();
  }

  /** Whether memory can be freed without a write. */
  boolean hasSpareCopies() {
    return copiedBytes() > slackBytes();
  }

  /** Near capacity, a loaded value gives its room to a colder one, if that can be written. */
  boolean keepsCopies() {
    return sum(table -> table.storedBytes) + slackBytes() < store.capacityBytes()
        || store.space() != Space.AVAILABLE;
  }

  /** Whether the store or the disk is full, or memory is full of what cannot be spilled. */
  public boolean isFull() {
    long usedBytes = keyspaces.usedBytes();
    return (isAtCapacity() && !hasSpareCopies())
        || usedBytes - movableBytes() > limitBytes() - slackBytes()
        || (isStalled() && usedBytes - copiedBytes() > limitBytes());
  }

  /** Whether the store has stopped accepting values, with no end in sight. */
  public boolean isStalled() {
    return store.space() == Space.FULL;
  }

  /** Whether writers should wait for the store to catch up. */
  public boolean needsBackpressure() {
    return store.space() == Space.BUSY && keyspaces.usedBytes() > highWaterBytes();
  }

  /** Estimates the memory that would remain in use if every movable value were cold. */
  public long minimumMemoryBytes() {
    long residentItems = keyspaces.keyCount() - sum(table -> table.coldItems);
    return keyspaces.usedBytes()
        - Math.max(0, movableBytes() - residentItems * Records.TRAILER_BYTES);
  }

  // --- spilling

  /** Returns false if waiting is pointless. A failed store ends a load, but not a serving shard. */
  boolean awaitSpace() {
    try {
      store.awaitSpace();
    } catch (ColdReadException failed) {
      if (host == null) {
        throw failed;
      }
      return false;
    }
    return !Thread.currentThread().isInterrupted();
  }

  void endCommand() {
    if (hasLoaded || keyspaces.changeCount != settledChangeCount) {
      hasLoaded = false;
      loadedBytes = 0;
      settledChangeCount = keyspaces.changeCount;
      spiller.afterCommand();
    }
  }

  /** Spills a little if memory is above the limit, and returns whether more should follow. */
  public boolean spillSlice() {
    return spiller.spillSlice();
  }

  /** Spills until memory is at the target, even below the limit, and waits for a busy store. */
  public void spillBelow(long targetBytes) {
    spiller.spillTo(targetBytes, 0, 0);
  }

  /** Makes room on a replica for the parts of a batch, and for the array that will join them. */
  public void spillForBatch(long batchBytes) {
    if (batchBytes > usualBatchBytes) {
      spillBelow(defaultLimitBytes - 2 * (batchBytes - usualBatchBytes));
      keyspaces.endCommand();
    }
  }

  /** How often a value has become cold. */
  public long spillCount() {
    return spills;
  }

  // --- reading

  /** Returns the record of a key whose value is cold. This is not an access of the key. */
  public @Nullable ColdRecord findCold(int database, byte[] key, int offset, int length) {
    KeyTable table = keyspaces.database(database).table();
    if (table.cold().coldItems == 0) {
      return null;
    }
    Entry entry = table.find(ByteHash.of(key, offset, length), key, offset, length, probe);
    return entry != null && entry.isCold() ? table.cold().recordOf(entry) : null;
  }

  /** Visits the cold hashes that the next slice of active expiry will load. */
  public void forEachDueHash(long nowMs, Consumer<ColdRecord> visitor) {
    for (int i = 0; i < keyspaces.count(); i++) {
      ColdTable table = keyspaces.database(i).table().cold();
      for (Entry entry : table.dueHashes(nowMs)) {
        if (entry.isCold() && !entry.allFieldsAreDue(nowMs)) {
          visitor.accept(table.recordOf(entry));
        }
      }
    }
  }

  /**
   * As {@link ColdStore#readAsync}. A string in several segments goes to {@code joined}, decoded.
   */
  public void readAsync(
      List<ColdRecord> records,
      ColdStore.Sink sink,
      ObjIntConsumer<Value> joined,
      Runnable whenDone) {
    asyncReads += records.size();
    ColdSegments.readAsync(store, records, sink, joined, whenDone);
  }

  boolean takePrefetchedString(ColdRecord record, PieceVisitor visitor) {
    return host != null && host.takePrefetchedString(record, visitor);
  }

  Value read(ColdRecord record) {
    Value prefetched = host == null ? null : host.takePrefetched(record);
    if (prefetched != null) {
      return prefetched;
    }
    blockingReads++;
    return ColdSegments.read(store, List.of(record)).getFirst();
  }

  /** As {@link #read}, but within the running command's memory. */
  Value readForCommand(ColdRecord record, boolean becomesResident) {
    if (host != null) {
      host.requireMemory(record, becomesResident);
    }
    return read(record);
  }

  /** Reads a value that will become resident. */
  Value load(ColdRecord record) {
    Value value = readForCommand(record, true);
    hasLoaded = true;
    loadedBytes += record.heapBytes();
    return value;
  }

  /** What the running command has loaded; as much is spilled again when it ends. */
  public long loadedBytes() {
    return loadedBytes;
  }

  // --- statistics

  public TierStats stats() {
    long coldItems = sum(table -> table.coldItems);
    return new TierStats(
        keyspaces.keyCount() - coldItems,
        keyspaces.usedBytes(),
        coldItems,
        sum(table -> table.coldRecordBytes),
        sum(table -> table.storedBytes),
        coldHeapBytes(),
        keyspaces.stats().residentHits,
        keyspaces.stats().coldHits,
        asyncReads + blockingReads,
        blockingReads,
        writes,
        minimumMemoryBytes(),
        limitBytes(),
        store.capacityBytes(),
        store.diskBytes(),
        store.space());
  }

  private long sum(ToLongFunction<ColdTable> counter) {
    long total = 0;
    for (int i = 0; i < keyspaces.count(); i++) {
      total += counter.applyAsLong(keyspaces.database(i).table().cold());
    }
    return total;
  }
}
