package io.engramdb.node.engine;

import io.engramdb.node.base.ChunkedBytes.PieceVisitor;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves the values of one {@link KeyTable} between memory and flash, and counts them. A value is
 * resident, cold, or <em>copied</em>: resident and unchanged since it was loaded, so that spilling
 * it writes nothing. A move is not a change, so the observer is not notified. Shard thread only.
 */
final class ColdTable {

  // The ints of an entry's trailer.
  private static final int ID_LOW = 0;
  private static final int ID_HIGH_AND_TYPE = 1;
  private static final int RECORD_BYTES = 2;
  private static final int HEAP_BYTES = 3;

  /** In the second int, the type's byte and the size's bin lie below the id. */
  private static final int ID_HIGH_SHIFT = Byte.SIZE + KeySizes.BIN_BITS;

  private static final int MAX_DUE_HASHES = 64;
  private static final int MAX_DUE_BYTES = 1 << 20;

  final ColdPartition partition;
  private final KeyTable keys;
  private final Records records;
  private ColdTier tier;
  private Keyspace database;
  private boolean dropped;

  long coldItems;
  long coldRecordBytes;
  long coldHeapBytes;

  /** The records of cold and copied values. */
  long storedBytes;

  /** The resident values that may be spilled, and the copied ones among them. */
  long movableBytes;

  long copiedBytes;

  /** Where {@link SpillSampler} continues. */
  long sampleCursor;

  /** The decision for {@link Entry#valueToRead}, made while the previous access was still known. */
  private boolean lastReadStaysCold;

  ColdTable(ColdTier tier, Keyspace database) {
    this.tier = tier;
    this.database = database;
    keys = database.table();
    records = keys.records;
    partition = new ColdPartition(tier.store);
  }

  /** Follows the table to another database, after SWAPDB or a rebuild. */
  void moveTo(ColdTier newTier, Keyspace newDatabase) {
    tier = newTier;
    database = newDatabase;
  }

  void drop() {
    dropped = true;
    partition.release();
  }

  // --- accounting

  void charge(Entry entry) {
    count(entry, 1);
    tier.spiller.becameResident(this, entry);
  }

  void discharge(Entry entry) {
    count(entry, -1);
    deleteCopy(entry);
  }

  private void count(Entry entry, long sign) {
    if (entry.isCold()) {
      coldItems += sign;
      coldRecordBytes += sign * records.trailer(entry.address(), RECORD_BYTES);
      coldHeapBytes += sign * records.trailer(entry.address(), HEAP_BYTES);
    } else if (isMovable(entry)) {
      long bytes = sign * entry.valueBytes();
      movableBytes += bytes;
      copiedBytes += isStored(entry) ? bytes : 0;
    }
  }

  void noteRead(Entry entry) {
    if (entry.isCold()) {
      tier.keyspaces.stats().coldHits++;
      lastReadStaysCold =
          tier.loadedBytes() > tier.slackBytes() || !tier.spiller.makesRoomFor(entry);
    } else {
      tier.keyspaces.stats().residentHits++;
    }
  }

  boolean isMovable(Entry entry) {
    return !entry.isCold() && (isStored(entry) || tier.spiller.accepts(entry.valueBytes()));
  }

  boolean isStored(Entry entry) {
    return records.hasTrailer(entry.address());
  }

  /** Describes the record of a cold or copied value. */
  ColdRecord recordOf(Entry entry) {
    long at = entry.address();
    int high = records.trailer(at, ID_HIGH_AND_TYPE);
    long id =
        ((long) (high >>> ID_HIGH_SHIFT) << Integer.SIZE)
            | Integer.toUnsignedLong(records.trailer(at, ID_LOW));
    ModuleType module = tier.keyspaces.modules().types().ofTag(high & 0xFF);
    return new ColdRecord(
        new ColdStore.Key(partition.number, id),
        module == null ? ValueCodec.typeOf(high & 0xFF) : ValueType.MODULE,
        module,
        records.trailer(at, RECORD_BYTES),
        records.trailer(at, HEAP_BYTES));
  }

  int sizeBinOf(Entry entry) {
    return (records.trailer(entry.address(), ID_HIGH_AND_TYPE) >>> Byte.SIZE) % KeySizes.BINS;
  }

  private void setRecord(Entry entry, ColdRecord record, int sizeBin) {
    long at = entry.address();
    long id = record.key().id();
    records.setTrailer(at, ID_LOW, (int) id);
    ModuleType module = record.moduleType();
    int tag =
        module != null
            ? tier.keyspaces.modules().types().tagOf(module)
            : ValueCodec.tagOf(record.type());
    int idHigh = (int) (id >>> Integer.SIZE) << ID_HIGH_SHIFT;
    records.setTrailer(at, ID_HIGH_AND_TYPE, idHigh | (sizeBin << Byte.SIZE) | tag);
    records.setTrailer(at, RECORD_BYTES, record.recordBytes());
    records.setTrailer(at, HEAP_BYTES, record.heapBytes());
  }

  private void deleteCopy(Entry entry) {
    if (isStored(entry)) {
      ColdRecord record = recordOf(entry);
      records.dropTrailer(entry.address());
      storedBytes -= record.recordBytes();
      partition.releaseRecord(record);
    }
  }

  /** Whether evicting this key would free next to no memory, because the disk is full. */
  boolean isPoorVictim(Entry entry) {
    return entry.isCold() && tier.isStalled();
  }

  // --- to flash

  /** Returns the key's entry if its value can be spilled. */
  @Nullable Entry findMovable(byte[] key) {
    Entry entry = dropped ? null : database.entryOf(key, false);
    return entry != null && isMovable(entry) ? entry : null;
  }

  /** An entry was added by {@link KeyspaceFilling}. */
  void filled(Entry entry) {
    tier.spiller.filled(this, entry);
  }

  /**
   * Makes a value cold. Only between commands, because it invalidates all entry handles.
   *
   * @return false if the store refused it
   */
  boolean spill(Entry entry) {
    ColdRecord record = isStored(entry) ? recordOf(entry) : write(entry);
    if (record == null) {
      return false;
    }
    database.releasing(entry);
    count(entry, -1);
    keys.objectBytes -= entry.objectBytes();
    int sizeBin = entry.sizeBin();
    entry.makeCold(entry.fieldsExpire() ? new ColdHash((HashValue) entry.value()) : null);
    setRecord(entry, record, sizeBin);
    keys.objectBytes += entry.objectBytes();
    count(entry, 1);
    tier.spills++;
    keys.clean();
    return true;
  }

  private @Nullable ColdRecord write(Entry entry) {
    List<byte[]> segments = ColdSegments.encode(entry);
    ColdStore.Key key = partition.nextKeys(segments.size());
    if (!partition.store.write(key, segments)) {
      return null;
    }
    int length = (segments.size() - 1) * ColdSegments.SEGMENT_BYTES + segments.getLast().length;
    tier.writes++;
    storedBytes += length;
    return new ColdRecord(key, entry.type(), entry.moduleType(), length, (int) entry.valueBytes());
  }

  // --- from flash

  Value read(Entry entry) {
    return tier.read(recordOf(entry));
  }

  Value readForCommand(Entry entry) {
    return tier.readForCommand(recordOf(entry), false);
  }

  /** Returns the value for {@link Entry#valueToRead}, and loads it if that was decided. */
  Value readOrLoad(Entry entry) {
    return lastReadStaysCold && !entry.fieldsExpire()
        ? tier.readForCommand(recordOf(entry), false)
        : loadForCommand(entry);
  }

  boolean readString(Entry entry, PieceVisitor visitor) {
    return lastReadStaysCold && tier.takePrefetchedString(recordOf(entry), visitor);
  }

  PinnedValue pin(Entry entry) {
    Invariant.check(entry.isCold(), "a pin of a resident value");
    return new PinnedValue(partition, recordOf(entry));
  }

  /** Makes a cold value resident. If that fails, nothing has changed. */
  Value load(Entry entry) {
    Value value = tier.load(recordOf(entry));
    if (entry.fieldsExpire()) {
      ((HashValue) value).setIndexPlace(keys.fieldExpiries.place(entry.address()));
    }
    count(entry, -1);
    keys.objectBytes -= entry.objectBytes();
    keys.sizes.add(entry, -1);
    records.makeResident(entry.address());
    if (value.changesWithoutEdit() || !tier.keepsCopies()) {
      deleteCopy(entry);
    }
    entry.setValue(value);
    keys.charge(entry);
    return value;
  }

  /** As {@link #load}, and applies the field expiry that the look-up has postponed. */
  Value loadForCommand(Entry entry) {
    Value value = load(entry);
    if (entry.fieldsExpire() && !entry.allFieldsAreDue(tier.keyspaces.nowMs())) {
      database.currentFields(entry);
    }
    return value;
  }

  void loadIfFieldsAreDue(Entry entry) {
    if (keys.fieldExpiries.timeMs(entry.address()) <= tier.keyspaces.nowMs()) {
      loadForCommand(entry);
    }
  }

  /** The hashes of the next slice of active expiry, few enough to be prefetched together. */
  List<Entry> dueHashes(long nowMs) {
    List<Entry> due = new ArrayList<>();
    long[] coldBytes = {0};
    keys.fieldExpiries.forEachDue(
        nowMs,
        address -> {
          due.add(new Entry(keys, records.hash(address), address));
          coldBytes[0] += records.isCold(address) ? records.trailer(address, HEAP_BYTES) : 0;
          return due.size() < MAX_DUE_HASHES && coldBytes[0] < MAX_DUE_BYTES;
        });
    return due;
  }

  /** Compares the counters with a recount. */
  void validate() {
    long[] stored = {0};
    keys.forEach(
        entry -> {
          count(entry, -1);
          stored[0] += isStored(entry) ? recordOf(entry).recordBytes() : 0;
        });
    long remainder = coldItems | coldRecordBytes | coldHeapBytes | movableBytes | copiedBytes;
    keys.forEach(entry -> count(entry, 1));
    Invariant.check(remainder == 0 && stored[0] == storedBytes, "the flash tier is miscounted");
  }
}
