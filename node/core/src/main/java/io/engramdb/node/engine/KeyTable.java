package io.engramdb.node.engine;

import io.engramdb.node.engine.records.ArenaCursor;
import io.engramdb.node.engine.records.Cleaner;
import io.engramdb.node.engine.records.KeyIndex;
import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.EarlierSizes;
import io.engramdb.node.engine.value.InlineEncoder;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.Value;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * All keys of one database: their memory, the way to them, and when they expire. Hands them out as
 * {@link Entry}. Shard thread only.
 */
final class KeyTable {

  /** One without keys, for whoever has none yet. */
  static final KeyTable NONE = new KeyTable();

  final Records records = new Records();
  final ExpiryIndex expiries = new ExpiryIndex(records);
  final FieldExpiryIndex fieldExpiries = new FieldExpiryIndex(records);

  final KeySizes sizes = new KeySizes();
  final OpenCollections open = new OpenCollections();
  final UpkeepQueue upkeep = new UpkeepQueue();
  final ValueIndexes valueIndexes = new ValueIndexes();
  final InlineEncoder encoder = new InlineEncoder();
  private final KeyIndex index = new KeyIndex(records);
  private final Cleaner cleaner = new Cleaner(records, index, this::tellTimes);

  /** Estimated bytes of values and keys that are objects, without values under edit. */
  long objectBytes;

  /** The part of {@link #objectBytes} in streams and module values; 0 with a flash tier. */
  long linkedBytes;

  /** The sum of {@link Value#elementObjects}; 0 with a flash tier. */
  long elementObjects;

  /** See {@link EarlierSizes}; 0 with a flash tier, which makes room on any replica. */
  long earlierExcessBytes;

  /** Null without a flash tier. */
  @Nullable ColdTable cold;

  ColdTable cold() {
    return Objects.requireNonNull(cold);
  }

  /** Adds an entry to the memory account, and returns the bytes of its objects. */
  long charge(Entry entry) {
    sizes.add(entry, 1);
    long bytes = entry.objectBytes();
    objectBytes += bytes;
    if (cold != null) {
      cold.charge(entry);
    } else if (bytes > 0) {
      countObjects(entry.object(), bytes, 1);
    }
    return bytes;
  }

  /** Reverses {@link #charge} before a value changes or goes, and deletes its copy on flash. */
  long discharge(Entry entry) {
    sizes.add(entry, -1);
    long bytes = entry.objectBytes();
    objectBytes -= bytes;
    if (cold != null) {
      cold.discharge(entry);
    } else if (bytes > 0) {
      countObjects(entry.object(), bytes, -1);
    }
    return bytes;
  }

  private void countObjects(@Nullable Object stored, long bytes, int sign) {
    if (stored instanceof ModuleValue || stored instanceof StreamValue) {
      linkedBytes += sign * bytes;
    } else if (stored instanceof Value value) {
      elementObjects += sign * value.elementObjects();
      earlierExcessBytes += sign * EarlierSizes.excessBytes(value);
    }
  }

  int size() {
    return index.size();
  }

  private @Nullable Entry entry(long address) {
    return address == Records.NONE ? null : new Entry(this, records.hash(address), address);
  }

  // --- one key

  @Nullable Entry find(int hash, byte[] buffer, int offset, int length) {
    long address = index.find(hash, buffer, offset, length);
    return address == Records.NONE ? null : new Entry(this, hash, address);
  }

  /** As {@link #find(int, byte[], int, int)}, but without a new object. */
  @Nullable Entry find(int hash, byte[] buffer, int offset, int length, Entry into) {
    long address = index.find(hash, buffer, offset, length);
    return address == Records.NONE ? null : into.become(this, hash, address);
  }

  /** A new key that nobody can find before it is {@link #add}ed. */
  Entry create(int hash, byte[] key, int offset, int length, Value value) {
    ByteRange inline = encoder.encode(value);
    if (inline != null) {
      return createInline(hash, key, offset, length, inline, true);
    }
    int stringBytes = Entry.stringBytes(value);
    long address = records.create(key, offset, length, Math.max(0, stringBytes));
    Entry entry = new Entry(this, hash, address);
    entry.setValue(value);
    return entry;
  }

  /** As {@link #create}, for a short string or a collection in its inline form. */
  Entry createInline(
      int hash, byte[] key, int offset, int length, ByteRange value, boolean isCollection) {
    long address = records.create(key, offset, length, value.length());
    return new Entry(
        this,
        hash,
        isCollection
            ? records.putCollection(address, value)
            : records.putString(address, value.array(), value.offset(), value.length()));
  }

  void add(Entry entry, boolean mayGrow) {
    index.add(entry.hash(), entry.address(), mayGrow);
  }

  /** Removes a key that expires no more, and no field of it does. */
  void remove(Entry entry) {
    long address = entry.address();
    index.remove(entry.hash(), address);
    records.remove(address);
  }

  /** Whether another key would make a table grow, and may be kept from it. */
  boolean isFull() {
    return index.isFull();
  }

  /** Tells everybody where a record is now. */
  void moved(int hash, long from, long to) {
    index.move(hash, from, to);
    tellTimes(to);
  }

  private void tellTimes(long to) {
    expiries.moved(to);
    if (records.fieldsExpire(to)) {
      fieldExpiries.moved(to);
    }
  }

  @Nullable Entry soonestToExpire() {
    return entry(expiries.first());
  }

  /** Supplies the hashes for one slice of active expiry, and then null. */
  Supplier<@Nullable Entry> hashesToExpire(long nowMs) {
    if (cold == null) {
      return () -> entry(fieldExpiries.first());
    }
    return new ArrayDeque<>(cold.dueHashes(nowMs))::poll;
  }

  @Nullable Entry random(RandomGenerator random, boolean expiringOnly) {
    return entry(expiringOnly ? expiries.random(random) : index.random(random));
  }

  // --- all keys

  /** Visits some keys; see {@link KeyIndex#scan}. The visitor must not change anything. */
  long scan(long cursor, Consumer<? super Entry> visitor) {
    return index.scan(cursor, (hash, address) -> visitor.accept(new Entry(this, hash, address)));
  }

  /** Visits some keys; see {@link ArenaCursor#advance}. The visitor must not change anything. */
  boolean advance(ArenaCursor cursor, int count, Consumer<? super Entry> visitor) {
    return cursor.advance(
        records, count, address -> visitor.accept(new Entry(this, records.hash(address), address)));
  }

  /** Visits every key, as they lie in memory. The visitor must not change anything. */
  void forEach(Consumer<? super Entry> visitor) {
    records.forEach(address -> visitor.accept(new Entry(this, records.hash(address), address)));
  }

  /** Reads what look-ups of keys with these hashes will read; see {@link KeyIndex#preload}. */
  void preload(int[] hashes, int count) {
    index.preload(hashes, count);
  }

  void preloadScan(long cursor, int buckets) {
    index.preloadScan(cursor, buckets);
  }

  // --- housekeeping

  /** Whether memory should be cleaned; see {@link #clean}. */
  boolean isWasteful() {
    return cleaner.isNeeded();
  }

  /** Moves some records together if that pays; nobody may have an {@link Entry}. */
  void clean() {
    open.clear();
    cleaner.clean();
  }

  /** As {@link #clean()}, over about that many bytes. Returns how many of them were not needed. */
  long clean(long bytes) {
    open.clear();
    return cleaner.clean(bytes);
  }

  /** Lets garbage take that part of the live bytes. */
  void limitGarbage(int divisor) {
    cleaner.limitGarbage(divisor);
  }

  boolean rehash(int buckets) {
    return index.rehash(buckets);
  }

  void reserve(long keys) {
    index.reserve(keys);
  }

  long bucketCount() {
    return index.bucketCount();
  }

  /** Heap bytes of what leads to the keys. */
  long indexBytes() {
    return index.sizeBytes();
  }

  /** Heap bytes of everything except records and values. */
  long tableBytes() {
    return index.sizeBytes() + records.poolBytes() + expiryBytes() + valueIndexes.sizeBytes();
  }

  /** Heap bytes of what tells when keys and fields expire. */
  long expiryBytes() {
    return expiries.sizeBytes() + fieldExpiries.sizeBytes();
  }

  void validate() {
    records.validate();
    index.validate();
    expiries.validate();
    fieldExpiries.validate();
    sizes.validate(this);
  }
}
