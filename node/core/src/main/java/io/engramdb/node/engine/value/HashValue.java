package io.engramdb.node.engine.value;

import static io.engramdb.node.engine.value.ElementTable.NONE;

import io.engramdb.node.base.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A hash: {@link PackedFields} while it is small and no field expires, a {@link LargeHash} from
 * then on (never back, as in Redis).
 *
 * <p>Fields whose time has passed are there until they are removed, and shown or hidden as the
 * keyspace says ({@link #showAsOf}). Only {@link #visitAll} always shows them.
 *
 * <p>Names and values go in and out as ranges; what is returned or visited is valid until the next
 * change. Shard thread only.
 */
public final class HashValue extends Value implements Lendable {

  /** The expiry of a field that does not expire. */
  public static final long NO_EXPIRY = DueHeap.NO_TIME;

  /** The expiry of a field that is not there. */
  public static final long NO_FIELD = -2;

  /** The shortest value that {@link #isolateValue} moves. A copy of a shorter one costs little. */
  public static final int MIN_SHARED_BYTES = 65;

  private static final long OWN_BYTES = ObjectSize.of(1, Integer.BYTES);

  /** Fields drawn until one is shown, before all are walked for it. */
  private static final int MAX_DRAWS = 100;

  /**
   * Either a {@code byte[]} of {@link PackedFields} or a {@link LargeHash}: a field for each would
   * cost eight bytes a hash.
   */
  private Object fields = PackedFields.EMPTY;

  /** Number of fields, hidden ones included. */
  private int count;

  /** Number of fields that are shown. */
  public int size() {
    return fields instanceof LargeHash large && large.hidesAny()
        ? count - large.hiddenCount()
        : count;
  }

  /** Number of all fields. */
  public int fullSize() {
    return count;
  }

  /** The value of a field, or null. */
  public @Nullable ByteRange get(ByteRange name) {
    if (fields instanceof byte[] packed) {
      int valueAt = PackedFields.findValue(packed, name);
      return valueAt < 0 ? null : PackedText.at(packed, valueAt);
    }
    int id = shown(name);
    return id == NONE ? null : large().value(id);
  }

  private int shown(ByteRange name) {
    LargeHash large = large();
    int id = large.table.find(name);
    return id == NONE || large.hides(id) ? NONE : id;
  }

  public boolean contains(ByteRange name) {
    return get(name) != null;
  }

  /**
   * To be called before a command sets that many fields: a new hash makes room for all at once.
   *
   * @param bytes of their names and values together
   */
  public void expect(int added, long bytes, ValueLimits limits) {
    boolean staysPacked =
        added <= limits.hashPackedEntries && bytes <= 2L * added * limits.hashPackedValueBytes;
    if (count == 0 && staysPacked && fields instanceof byte[] packed) {
      long size = bytes + added * PackedFields.sizeOf(0, 0);
      fields = PackedFields.expect(packed, (int) Math.min(size, Integer.MAX_VALUE));
    }
  }

  /**
   * Sets a field, which does not expire from then on. No field may be hidden.
   *
   * @return true if it is new
   */
  public boolean put(ByteRange name, ByteRange value, ValueLimits limits) {
    return put(name, value, limits, false);
  }

  /** As {@link #put}, but a field that is there expires as before. */
  public boolean putKeepingExpiry(ByteRange name, ByteRange value, ValueLimits limits) {
    return put(name, value, limits, true);
  }

  private boolean put(ByteRange name, ByteRange value, ValueLimits limits, boolean keepsExpiry) {
    if (fields instanceof byte[] packed) {
      if (fits(packed, name, value, limits)) {
        return putPacked(packed, name, value, limits);
      }
      unpack(packed);
    }
    LargeHash large = large();
    int hash = ElementTable.hashOf(name);
    int id = large.table.find(hash, name.array(), name.offset(), name.length());
    if (id == NONE) {
      large.add(hash, name, value);
      count++;
    } else {
      large.setValue(id, value);
      if (!keepsExpiry) {
        large.setExpiry(id, NO_EXPIRY);
      }
    }
    large.small &=
        count <= limits.hashPackedEntries
            && Math.max(name.length(), value.length()) <= limits.hashPackedValueBytes;
    return id == NONE;
  }

  private static boolean fits(byte[] packed, ByteRange name, ByteRange value, ValueLimits limits) {
    int limit = limits.hashPackedValueBytes;
    return name.length() <= limit
        && value.length() <= limit
        && PackedFields.usedBytes(packed) + PackedFields.sizeOf(name.length(), value.length())
            <= PackedFields.MAX_BYTES;
  }

  private boolean putPacked(byte[] packed, ByteRange name, ByteRange value, ValueLimits limits) {
    int valueAt = PackedFields.findValue(packed, name);
    if (valueAt >= 0) {
      fields = PackedFields.setValue(packed, valueAt, value);
      return false;
    }
    byte[] grown = PackedFields.add(packed, name, value);
    fields = grown;
    count++;
    if (count > limits.hashPackedEntries) {
      unpack(grown);
    }
    return true;
  }

  /** Removes a field; false if there is none. The owner removes a hash that became empty. */
  public boolean remove(ByteRange name) {
    if (fields instanceof byte[] packed) {
      int valueAt = PackedFields.findValue(packed, name);
      if (valueAt < 0) {
        return false;
      }
      fields = PackedFields.remove(packed, name, valueAt);
    } else {
      int id = shown(name);
      if (id == NONE) {
        return false;
      }
      large().remove(id);
    }
    count--;
    return true;
  }

  /** Visits name and value of the fields; the visitor must not change the hash. */
  public void forEach(BiConsumer<ByteRange, ByteRange> visitor) {
    if (fields instanceof byte[] packed) {
      PackedFields.forEach(packed, visitor);
    } else {
      for (int id = 0; id < count; id++) {
        visitShown(id, visitor);
      }
    }
  }

  /** Visits all fields with their expiries, hidden ones too. */
  public void visitAll(FieldVisitor visitor) {
    if (fields instanceof byte[] packed) {
      PackedFields.forEach(packed, (name, value) -> visitor.field(name, value, NO_EXPIRY));
      return;
    }
    LargeHash large = large();
    for (int id = 0; id < count; id++) {
      visitor.field(large.name(id), large.value(id), large.expireAtMs(id));
    }
  }

  /**
   * Stops overwriting arrays in place for good, so that any thread may keep a name or value whose
   * range is a whole array.
   *
   * @return false if the hash is packed, so that its values cannot have arrays of their own
   */
  public boolean shareValues() {
    if (fields instanceof LargeHash large) {
      large.sharesValues = true;
      return true;
    }
    return false;
  }

  /**
   * Gives a field's value an array of its own, unless it is shorter than {@link #MIN_SHARED_BYTES}
   * or the hash is packed. The content stays, but the caller must weigh the hash again.
   */
  public void isolateValue(ByteRange name) {
    if (fields instanceof LargeHash large) {
      int id = large.table.find(name);
      if (id != NONE && large.value(id).length() >= MIN_SHARED_BYTES) {
        large.isolateValue(id);
      }
    }
  }

  @Override
  @Nullable ElementTable elements() {
    return fields instanceof LargeHash large ? large.table : null;
  }

  @Override
  public boolean isLendable() {
    return fields instanceof LargeHash;
  }

  @Override
  public void attach(@Nullable ValueLoan loan) {
    large().loan = loan;
  }

  @Override
  public Runnable capture() {
    boolean wasSmall = large().small;
    int oldCount = count;
    return () -> {
      count = oldCount;
      large().small = wasSmall;
    };
  }

  // --- expiry of fields

  private @Nullable FieldExpiryHeap expiries() {
    return fields instanceof LargeHash large ? large.expiries() : null;
  }

  /** Whether some field expires. */
  public boolean hasExpiringFields() {
    return nextExpiryMs() != Long.MAX_VALUE;
  }

  /** When the next field expires, Unix milliseconds, or {@link Long#MAX_VALUE}. */
  public long nextExpiryMs() {
    FieldExpiryHeap times = expiries();
    return times == null ? Long.MAX_VALUE : times.firstMs();
  }

  /** When a field expires: Unix milliseconds, {@link #NO_EXPIRY} or {@link #NO_FIELD}. */
  public long expireAtMs(ByteRange name) {
    if (fields instanceof byte[]) {
      return contains(name) ? NO_EXPIRY : NO_FIELD;
    }
    int id = shown(name);
    return id == NONE ? NO_FIELD : large().expireAtMs(id);
  }

  /** Sets when a field that is there expires. */
  public void expireAt(ByteRange name, long expireAtMs) {
    Invariant.check(expireAtMs >= 0, "expireAtMs=%d", expireAtMs);
    if (fields instanceof byte[] packed) {
      unpack(packed);
      large().small = true;
    }
    int id = large().table.find(name);
    if (id == NONE) {
      throw new IllegalStateException("an expiry for a field that is not there");
    }
    large().setExpiry(id, expireAtMs);
  }

  /** Makes a field permanent; false if it is not there or was permanent. */
  public boolean persist(ByteRange name) {
    if (fields instanceof byte[]) {
      return false;
    }
    int id = large().table.find(name);
    return id != NONE && large().setExpiry(id, NO_EXPIRY);
  }

  /** Hides the fields that are due at that moment, until the next call. */
  public void showAsOf(long timeMs) {
    FieldExpiryHeap times = expiries();
    if (times != null) {
      times.shownAsOfMs = timeMs;
    }
  }

  /** Shows all fields, until the next call of {@link #showAsOf}. */
  public void showAll() {
    showAsOf(FieldExpiryHeap.NEVER);
  }

  /** Whether all fields are due at that moment. O(fields), but less the fewer are due. */
  public boolean isAllDue(long timeMs) {
    FieldExpiryHeap times = expiries();
    return times != null && times.size() == count && times.allDue(timeMs);
  }

  /** Names of fields that are due at that moment, {@code limit} of them at most. */
  public List<byte[]> dueFields(long timeMs, int limit) {
    List<byte[]> names = new ArrayList<>();
    FieldExpiryHeap times = expiries();
    if (times != null) {
      times.forEachDue(
          timeMs,
          id -> {
            names.add(large().table.store.detachName(id));
            return names.size() < limit;
          });
    }
    return names;
  }

  /** Place of this hash in the index of those with fields that expire; -1 if it is in none. */
  public int indexPlace() {
    FieldExpiryHeap times = expiries();
    return times == null ? -1 : times.indexPlace;
  }

  /** For the index of hashes with fields that expire; some field must have had an expiry. */
  public void setIndexPlace(int place) {
    FieldExpiryHeap times = expiries();
    if (times == null) {
      throw new IllegalStateException("a hash without expiring fields in the index");
    }
    times.indexPlace = place;
  }

  // --- a few fields

  /**
   * Visits some fields; see {@link ElementTable#scan}. A packed hash is visited whole.
   *
   * @return the next cursor, 0 at the end
   */
  public long scan(long cursor, BiConsumer<ByteRange, ByteRange> visitor) {
    if (fields instanceof byte[] packed) {
      PackedFields.forEach(packed, visitor);
      return 0;
    }
    return large().table.scan(cursor, id -> visitShown(id, visitor));
  }

  /** Visits one field chosen at random; there must be one. */
  public void visitRandom(RandomGenerator random, BiConsumer<ByteRange, ByteRange> visitor) {
    if (fields instanceof byte[] packed) {
      PackedFields.visitIndex(packed, random.nextInt(count), visitor);
      return;
    }
    for (int i = 0; i < MAX_DRAWS; i++) {
      int id = random.nextInt(count);
      if (!large().hides(id)) {
        visitShown(id, visitor);
        return;
      }
    }
    sampleByWalk(1, random, visitor);
  }

  /**
   * Visits {@code wanted} different fields chosen at random.
   *
   * @param wanted less than {@link #size}
   */
  public void visitSample(
      int wanted, RandomGenerator random, BiConsumer<ByteRange, ByteRange> visitor) {
    if (fields instanceof LargeHash large
        && !large.hidesAny()
        && large.table.isSparseSample(wanted)) {
      large.table.sample(wanted, random, id -> visitShown(id, visitor));
      return;
    }
    sampleByWalk(wanted, random, visitor);
  }

  /** Selection sampling (Knuth, The Art of Computer Programming 3.4.2, algorithm S). */
  private void sampleByWalk(
      int wanted, RandomGenerator random, BiConsumer<ByteRange, ByteRange> visitor) {
    int[] left = {size(), wanted};
    forEach(
        (name, value) -> {
          if (left[1] > 0 && random.nextInt(left[0]) < left[1]) {
            left[1]--;
            visitor.accept(name, value);
          }
          left[0]--;
        });
  }

  private void visitShown(int id, BiConsumer<ByteRange, ByteRange> visitor) {
    LargeHash large = large();
    if (!large.hides(id)) {
      visitor.accept(large.name(id), large.value(id));
    }
  }

  private LargeHash large() {
    return (LargeHash) fields;
  }

  private void unpack(byte[] packed) {
    LargeHash large = new LargeHash();
    PackedFields.forEach(
        packed, (name, value) -> large.add(ElementTable.hashOf(name), name, value));
    fields = large;
  }

  @Override
  public int preload() {
    return fields instanceof byte[] packed ? packed[0] : 0;
  }

  @Override
  public void preload(int[] hashes, int count) {
    if (fields instanceof LargeHash large) {
      large.table.preload(hashes, count);
    }
  }

  @Override
  public ValueType type() {
    return ValueType.HASH;
  }

  @Override
  public String encoding() {
    if (fields instanceof byte[]) {
      return "listpack";
    }
    return large().small ? "listpackex" : "hashtable";
  }

  @Override
  public long sizeBytes() {
    if (fields instanceof byte[] packed) {
      return OWN_BYTES + HeapSize.ofArray(packed.length);
    }
    return OWN_BYTES + large().sizeBytes();
  }

  @Override
  public int elementCount() {
    return fields instanceof byte[] ? 1 : count;
  }

  @Override
  public void validate() {
    if (fields instanceof byte[] packed) {
      PackedFields.validate(packed, count);
      return;
    }
    large().validate();
    int found = large().table.size();
    Invariant.check(found == count, "found %d fields, counted %d", found, count);
  }

  @Override
  public void shrinkToFit() {
    if (fields instanceof LargeHash large) {
      large.table.shrinkToFit();
    }
  }

  @Override
  public Value copy() {
    HashValue copy = new HashValue();
    copy.fields = fields instanceof byte[] packed ? PackedFields.copy(packed) : large().copy();
    copy.count = count;
    return copy;
  }

  @Override
  int packedBytes() {
    return fields instanceof byte[] packed ? PackedFields.usedBytes(packed) : NOT_PACKED;
  }

  @Override
  void writeTo(ValueOutput out) {
    out.number(count);
    out.flag(fields instanceof byte[]);
    if (fields instanceof byte[] packed) {
      PackedFields.writeTo(packed, out);
    } else {
      large().writeTo(out);
    }
  }

  static HashValue readFrom(ValueInput in) {
    HashValue hash = new HashValue();
    hash.count = in.count();
    hash.fields = in.flag() ? PackedFields.readFrom(in) : LargeHash.readFrom(in);
    return hash;
  }
}
