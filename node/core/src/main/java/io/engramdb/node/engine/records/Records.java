package io.engramdb.node.engine.records;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.Value;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a database's keys: each with what must be known of it and, if that is a short
 * string or a small collection, with its value, one record behind the other in large arrays.
 *
 * <p>To the collector these are a few arrays without references, which it neither searches nor
 * moves. Records are written at the end; one that is given up, or needs more room, leaves its place
 * behind, and {@link Cleaner} moves what is left in the emptiest array when such places are too
 * many (log-structured memory: Rumble, Kejriwal, Ousterhout, FAST '14). So an address is good only
 * until the next cleaning. Before that, a record that was moved says where to.
 *
 * <p>An address counts units of eight bytes: the number of the array in the upper bits, the place
 * in it in the lower 22. Shard thread only.
 *
 * <pre>
 * 0   size in units (12 bits), length of the key (12), flags
 * 4   when, or how often, it was used
 * 8   one more than the place among the keys that expire, 0 if it does not
 * 12  length of the string that follows the key, inverted length of the collection that does,
 *     or number of the object that is the value
 * 16  key, then string or collection
 * -16 if the value is on flash: four ints that describe it there
 * </pre>
 */
public final class Records {

  /** The address of nothing. */
  public static final long NONE = 0;

  /** Bits of an address. */
  static final int ADDRESS_BITS = 40;

  /** The longest string that is part of a record; a longer one is an object of its own. */
  public static final int MAX_STRING_BYTES = 16 << 10;

  private static final int ACCESS = 4;
  private static final int PLACE = 8;
  private static final int VALUE = 12;
  private static final int KEY = 16;

  static final int UNIT_BYTES = 8;
  private static final int LENGTH_BITS = 12;
  private static final int LENGTH_MASK = (1 << LENGTH_BITS) - 1;

  /** A longer key is an object, and its record has the number. */
  private static final int MAX_KEY_BYTES = LENGTH_MASK;

  private static final int MARK = 1 << 24;
  private static final int FIELDS_EXPIRE = 1 << 25;
  private static final int HAS_OBJECT = 1 << 26;
  private static final int HAS_LONG_KEY = 1 << 27;
  private static final int GONE = 1 << 28;
  private static final int MOVED = 1 << 29;
  private static final int HAS_TRAILER = 1 << 30;
  private static final int COLD = 1 << 31;

  /** What a record grows by while its value is on flash. */
  public static final int TRAILER_BYTES = 16;

  /** Whether handles must compare the {@linkplain #generationAt generation} at each access. */
  public static final boolean CHECKS_GENERATIONS = PagePool.POISONS;

  private static final int PLACE_BITS =
      Integer.numberOfTrailingZeros(HeapCost.MAX_PAGE_BYTES / UNIT_BYTES);

  private static final int MAX_SEGMENTS = 1 << ADDRESS_BITS - PLACE_BITS;
  private static final int PLACE_MASK = (1 << PLACE_BITS) - 1;

  /** The first arrays are as small as that, each later one a quarter of what lives. */
  private static final int MIN_SEGMENT_BYTES = 4 << 10;

  private static final int SEGMENT_SHARE = 4;

  /** Where records begin in an array: the address 0 is that of nothing. */
  static final int FIRST_UNIT = 1;

  /** Room that a shorter string may leave unused: these bytes, and an eighth of its length. */
  private static final int TOLERATED_BYTES = 16;

  private static final int TOLERATED_SHARE = 8;

  private static final byte[] NO_SEGMENT = {};

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private final ObjectPool objects = new ObjectPool();
  private final PagePool pool;
  private byte[][] segments = {};

  /** How often each number has lost its array. The same array may return under the same number. */
  private int[] generations = {};

  /** Units of each array up to where its records end, and those of records that live. */
  private int[] ends = {};

  private int[] living = {};

  /** The array that is written to; -1 before the first one. */
  private int head = -1;

  private long totalBytes;
  private long writtenUnits;
  private long livingUnits;

  /** Of all records that were ever written. */
  private long allocatedUnits;

  public Records() {
    this(HeapCost.PAGE_BYTES);
  }

  Records(int pageBytes) {
    pool = new PagePool(pageBytes);
  }

  // --- memory

  private byte[] segment(long address) {
    return segments[(int) (address >>> PLACE_BITS)];
  }

  private static int offset(long address) {
    return ((int) address & PLACE_MASK) * UNIT_BYTES;
  }

  private static int units(int keyBytes, int stringBytes) {
    return (KEY + keyBytes + stringBytes + UNIT_BYTES - 1) / UNIT_BYTES;
  }

  private long allocate(int units) {
    if (head < 0 || ends[head] + units > segments[head].length / UNIT_BYTES) {
      beginSegment(units);
    }
    int place = ends[head];
    advanceHead(units);
    return (long) head << PLACE_BITS | place;
  }

  private void advanceHead(int units) {
    ends[head] += units;
    living[head] += units;
    writtenUnits += units;
    livingUnits += units;
    allocatedUnits += units;
  }

  private void beginSegment(int units) {
    int number = 0;
    while (number < segments.length && segments[number].length > 0) {
      number++;
    }
    Invariant.check(number < MAX_SEGMENTS, "an arena of %d pages", number);
    if (number == segments.length) {
      int room = number + 1 + number / 2;
      segments = Arrays.copyOf(segments, room);
      Arrays.fill(segments, number, room, NO_SEGMENT);
      ends = Arrays.copyOf(ends, room);
      living = Arrays.copyOf(living, room);
      generations = Arrays.copyOf(generations, room);
    }
    long wanted = Math.max(MIN_SEGMENT_BYTES, livingUnits * UNIT_BYTES / SEGMENT_SHARE);
    wanted = Math.max(wanted, (long) (FIRST_UNIT + units) * UNIT_BYTES);
    segments[number] = pool.take(wanted);
    ends[number] = FIRST_UNIT;
    living[number] = 0;
    totalBytes += segments[number].length;
    head = number;
  }

  /** Gives an array up in which nothing lives. */
  void dropSegment(int number) {
    Invariant.check(living[number] == 0, "%d units live in segment %d", living[number], number);
    totalBytes -= segments[number].length;
    writtenUnits -= ends[number] - FIRST_UNIT;
    pool.release(segments[number], livingBytes());
    segments[number] = NO_SEGMENT;
    generations[number]++;
  }

  /**
   * The array with the largest part of records that are gone, which there must be some of. Nothing
   * is written to it from now on.
   */
  int emptiestSegment() {
    int emptiest = -1;
    double least = 1;
    for (int i = 0; i < segments.length; i++) {
      if (segments[i].length > 0) {
        double part = (double) living[i] / (ends[i] - FIRST_UNIT);
        if (part < least) {
          least = part;
          emptiest = i;
        }
      }
    }
    Invariant.check(emptiest >= 0, "%d units are gone, but nowhere", goneUnits());
    head = head == emptiest ? -1 : head;
    return emptiest;
  }

  int segmentCount() {
    return segments.length;
  }

  int generationOf(int segment) {
    return generations[segment];
  }

  /** Changes when the page of this address is released. */
  public int generationAt(long address) {
    return address == NONE ? 0 : generations[(int) (address >>> PLACE_BITS)];
  }

  int endOf(int segment) {
    return ends[segment];
  }

  int livingIn(int segment) {
    return living[segment];
  }

  static long address(int segment, int unit) {
    return (long) segment << PLACE_BITS | unit;
  }

  /** Units of records that are gone. */
  long goneUnits() {
    return writtenUnits - livingUnits;
  }

  public long garbageBytes() {
    return goneUnits() * UNIT_BYTES;
  }

  long livingUnits() {
    return livingUnits;
  }

  long allocatedUnits() {
    return allocatedUnits;
  }

  /** Bytes of all records that live. */
  public long livingBytes() {
    return livingUnits * UNIT_BYTES;
  }

  /** Bytes that no record uses: of records that are gone, after the newest, and in the pool. */
  public long spareBytes() {
    return totalBytes + pool.keptBytes() - livingUnits * UNIT_BYTES;
  }

  /** The most that {@link #spareBytes} exceeds the garbage by. */
  public long reserveBytes() {
    return pool.reserveBytes(livingBytes());
  }

  /** How many values and keys are objects. */
  public int objectCount() {
    return objects.size();
  }

  /** Bytes of what leads to values that are objects. */
  public long poolBytes() {
    return objects.sizeBytes();
  }

  // --- a record

  /** Writes a new record, with room for a string of that length. */
  public long create(byte[] key, int offset, int length, int stringBytes) {
    boolean isLong = length > MAX_KEY_BYTES;
    int keyBytes = isLong ? Integer.BYTES : length;
    int units = units(keyBytes, stringBytes);
    long address = allocate(units);
    byte[] segment = segment(address);
    int at = offset(address);
    INTS.set(segment, at, units | keyBytes << LENGTH_BITS | (isLong ? HAS_LONG_KEY : 0));
    INTS.set(segment, at + ACCESS, 0);
    INTS.set(segment, at + PLACE, 0);
    INTS.set(segment, at + VALUE, 0);
    if (isLong) {
      byte[] copy = Arrays.copyOfRange(key, offset, offset + length);
      INTS.set(segment, at + KEY, objects.add(copy));
    } else {
      System.arraycopy(key, offset, segment, at + KEY, length);
    }
    return address;
  }

  /** Gives a record up. Its key can be read until the next cleaning, unless it is a long one. */
  public void remove(long address) {
    int first = first(address);
    if ((first & HAS_OBJECT) != 0) {
      objects.remove(valueWord(address));
    }
    if ((first & HAS_LONG_KEY) != 0) {
      objects.remove(word(address, KEY));
    }
    retire(address, first, GONE);
  }

  private void retire(long address, int first, int flags) {
    setWord(address, 0, first | flags);
    int units = first & LENGTH_MASK;
    living[(int) (address >>> PLACE_BITS)] -= units;
    livingUnits -= units;
  }

  /**
   * Writes a record once more at the end, with room for a string of that length; the old one says
   * where it is.
   *
   * @param stringBytesCopied how much of the string goes with it
   */
  private long move(long from, int stringBytes, int stringBytesCopied) {
    int first = first(from);
    int keyBytes = first >>> LENGTH_BITS & LENGTH_MASK;
    int units = units(keyBytes, stringBytes + trailerBytes(first));
    long to = allocate(units);
    byte[] target = segment(to);
    int at = offset(to);
    int copied = KEY + keyBytes + stringBytesCopied;
    System.arraycopy(segment(from), offset(from), target, at, copied);
    INTS.set(target, at, first & ~LENGTH_MASK | units);
    if ((first & HAS_TRAILER) != 0) {
      System.arraycopy(
          segment(from),
          offset(from) + trailerPlace(from),
          target,
          at + trailerPlace(to),
          TRAILER_BYTES);
    }
    retire(from, first, GONE | MOVED);
    setWord(from, ACCESS, (int) to);
    setWord(from, PLACE, (int) (to >>> Integer.SIZE));
    return to;
  }

  /** Writes a record once more, just as it is and no larger than it must be. */
  long move(long from) {
    int stringBytes = has(from, HAS_OBJECT | COLD) ? 0 : inlineLength(from);
    return move(from, stringBytes, stringBytes);
  }

  /** Where a record is now that was at this address since the last cleaning. */
  public long current(long address) {
    long at = address;
    while ((first(at) & MOVED) != 0) {
      at = word(at, ACCESS) & 0xFFFFFFFFL | (long) word(at, PLACE) << Integer.SIZE;
    }
    return at;
  }

  private int word(long address, int place) {
    return (int) INTS.get(segment(address), offset(address) + place);
  }

  private void setWord(long address, int place, int value) {
    INTS.set(segment(address), offset(address) + place, value);
  }

  private int first(long address) {
    return word(address, 0);
  }

  private int valueWord(long address) {
    return word(address, VALUE);
  }

  /** Units that a record takes, gone or not. */
  int unitsOf(long address) {
    return first(address) & LENGTH_MASK;
  }

  /** Bytes that a record takes. */
  public int sizeBytes(long address) {
    return unitsOf(address) * UNIT_BYTES;
  }

  boolean isGone(long address) {
    return (first(address) & GONE) != 0;
  }

  private boolean has(long address, int flag) {
    return (first(address) & flag) != 0;
  }

  private void set(long address, int flag, boolean value) {
    int first = first(address);
    setWord(address, 0, value ? first | flag : first & ~flag);
  }

  // --- its key

  boolean hasKey(long address, byte[] buffer, int offset, int length) {
    byte[] segment = segment(address);
    int at = offset(address);
    int first = (int) INTS.get(segment, at);
    if ((first & HAS_LONG_KEY) != 0) {
      byte[] key = (byte[]) objects.get(word(address, KEY));
      return Arrays.equals(key, 0, key.length, buffer, offset, offset + length);
    }
    int from = at + KEY;
    return (first >>> LENGTH_BITS & LENGTH_MASK) == length
        && Arrays.equals(segment, from, from + length, buffer, offset, offset + length);
  }

  /** The key; good until the next change. */
  public ByteRange key(long address) {
    byte[] segment = segment(address);
    int at = offset(address);
    int first = (int) INTS.get(segment, at);
    return (first & HAS_LONG_KEY) != 0
        ? ByteRange.of((byte[]) objects.get((int) INTS.get(segment, at + KEY)))
        : new ByteRange(segment, at + KEY, first >>> LENGTH_BITS & LENGTH_MASK);
  }

  /** Whether the key is an object, because it is so long. */
  public boolean hasLongKey(long address) {
    return has(address, HAS_LONG_KEY);
  }

  /** {@link ByteHash} of the key. */
  public int hash(long address) {
    ByteRange key = key(address);
    return ByteHash.of(key.array(), key.offset(), key.length());
  }

  // --- what must be known of it

  /** See {@code SnapshotWalk}. */
  public int mark(long address) {
    return has(address, MARK) ? 1 : 0;
  }

  public void setMark(long address, int mark) {
    set(address, MARK, mark != 0);
  }

  /** Whether it is a hash with fields that expire. */
  public boolean fieldsExpire(long address) {
    return has(address, FIELDS_EXPIRE);
  }

  public void setFieldsExpire(long address, boolean expire) {
    set(address, FIELDS_EXPIRE, expire);
  }

  /** Whether the key expires, or fields of its hash do. */
  public boolean hasTimes(long address) {
    byte[] segment = segment(address);
    int at = offset(address);
    return ((int) INTS.get(segment, at) & FIELDS_EXPIRE | (int) INTS.get(segment, at + PLACE)) != 0;
  }

  public int access(long address) {
    return word(address, ACCESS);
  }

  public void setAccess(long address, int access) {
    setWord(address, ACCESS, access);
  }

  /** Place among the keys that expire; -1 if it does not. */
  public int expiryPlace(long address) {
    return word(address, PLACE) - 1;
  }

  public void setExpiryPlace(long address, int place) {
    setWord(address, PLACE, place + 1);
  }

  // --- its value

  /** Whether the value is a string that is part of the record. */
  public boolean isString(long address) {
    return !has(address, HAS_OBJECT | COLD) && valueWord(address) >= 0;
  }

  /** Whether the value is a serialized collection that is part of the record. */
  public boolean isCollection(long address) {
    return valueWord(address) < 0;
  }

  public boolean hasObject(long address) {
    return has(address, HAS_OBJECT);
  }

  /** The array that has an inline string or collection; good until the next change. */
  public byte[] stringArray(long address) {
    return segment(address);
  }

  /** Where the value begins in its array. */
  public int stringOffset(long address) {
    return offset(address) + KEY + (first(address) >>> LENGTH_BITS & LENGTH_MASK);
  }

  /** Length of an inline string or collection. */
  public int inlineLength(long address) {
    int word = valueWord(address);
    return word < 0 ? ~word : word;
  }

  /** The value, if it is an object. */
  public Object object(long address) {
    return objects.get(valueWord(address));
  }

  /** Makes a short string the value; answers where the record is then. */
  public long putString(long address, byte[] source, int offset, int length) {
    Invariant.check(length <= MAX_STRING_BYTES, "a string of %d bytes", length);
    dropObject(address);
    long at = withRoom(address, length, 0);
    setWord(at, VALUE, length);
    System.arraycopy(source, offset, segment(at), stringOffset(at), length);
    return at;
  }

  /** Makes a serialized collection the value, and returns the record's new address. */
  public long putCollection(long address, ByteRange encoded) {
    int length = encoded.length();
    // A collection that has grown will probably grow again.
    boolean grows = isCollection(address) && length > inlineLength(address);
    dropObject(address);
    long at = withRoom(address, length, grows ? length / TOLERATED_SHARE : 0);
    setWord(at, VALUE, ~length);
    System.arraycopy(encoded.array(), encoded.offset(), segment(at), stringOffset(at), length);
    return at;
  }

  /** Makes an object the value; answers where the record is then. */
  public long putObject(long address, Object object) {
    if (has(address, HAS_OBJECT)) {
      objects.set(valueWord(address), object);
      return address;
    }
    long at = withRoom(address, 0, 0);
    setWord(at, VALUE, objects.add(object));
    set(at, HAS_OBJECT, true);
    return at;
  }

  private void dropObject(long address) {
    if (has(address, HAS_OBJECT)) {
      objects.remove(valueWord(address));
      set(address, HAS_OBJECT, false);
    }
  }

  /**
   * Moves the record unless a value of that length fits, and does not leave too much unused.
   *
   * @param spareBytes additional room that a move reserves
   */
  private long withRoom(long address, int length, int spareBytes) {
    int first = first(address);
    int keyBytes = first >>> LENGTH_BITS & LENGTH_MASK;
    int unused = (first & LENGTH_MASK) * UNIT_BYTES - KEY - keyBytes - length - trailerBytes(first);
    boolean fits =
        unused < 0
            ? extend(address, Math.ceilDiv(-unused, UNIT_BYTES))
            : unused <= TOLERATED_BYTES + length / TOLERATED_SHARE;
    return fits ? address : move(address, length + spareBytes, 0);
  }

  /** Enlarges the newest record in place, so that filling a new collection leaves no garbage. */
  private boolean extend(long address, int units) {
    if (head < 0
        || address + unitsOf(address) != address(head, ends[head])
        || ends[head] + units > segments[head].length / UNIT_BYTES
        || hasTrailer(address)) {
      return false;
    }
    advanceHead(units);
    setWord(address, 0, first(address) + units);
    return true;
  }

  // --- its copy on flash

  /** Whether the value is only on flash. */
  public boolean isCold(long address) {
    return has(address, COLD);
  }

  /** Whether the value is on flash, and possibly in memory too. */
  public boolean hasTrailer(long address) {
    return has(address, HAS_TRAILER);
  }

  private static int trailerBytes(int first) {
    return (first & HAS_TRAILER) == 0 ? 0 : TRAILER_BYTES;
  }

  private int trailerPlace(long address) {
    return sizeBytes(address) - TRAILER_BYTES;
  }

  public int trailer(long address, int index) {
    return word(address, trailerPlace(address) + index * Integer.BYTES);
  }

  public void setTrailer(long address, int index, int value) {
    setWord(address, trailerPlace(address) + index * Integer.BYTES, value);
  }

  /**
   * Drops the value and makes room for a trailer, which the caller fills.
   *
   * @param summary an object that stays in place of the value
   * @return the record's new address
   */
  public long makeCold(long address, @Nullable Object summary) {
    dropObject(address);
    dropTrailer(address);
    long at = withRoom(address, TRAILER_BYTES, 0);
    setWord(at, VALUE, 0);
    set(at, HAS_TRAILER | COLD, true);
    return summary == null ? at : putObject(at, summary);
  }

  /** Keeps the trailer; the caller puts the value next. */
  public void makeResident(long address) {
    set(address, COLD, false);
  }

  /** If the record was cold, the caller puts a value or removes the record next. */
  public void dropTrailer(long address) {
    set(address, HAS_TRAILER | COLD, false);
  }

  // --- all of them

  /** Sees addresses; must not change anything. */
  @FunctionalInterface
  public interface Visitor {
    void visit(long address);
  }

  /** Visits all records in the order in which they lie in memory. */
  public void forEach(Visitor visitor) {
    for (int i = 0; i < segments.length; i++) {
      int end = segments[i].length == 0 ? FIRST_UNIT : ends[i];
      for (int unit = FIRST_UNIT; unit < end; ) {
        long address = address(i, unit);
        unit += unitsOf(address);
        if (!isGone(address)) {
          visitor.visit(address);
        }
      }
    }
  }

  /** Reads what a look-up will read of a record; the result means nothing. */
  int preload(long address) {
    int number = (int) (address >>> PLACE_BITS);
    byte @Nullable [] segment = number < segments.length ? segments[number] : null;
    if (segment == null || segment.length == 0) {
      return 0;
    }
    int at = offset(address);
    int last = segment.length - 1;
    return segment[at] + segment[Math.min(at + 64, last)] + segment[Math.min(at + 128, last)];
  }

  /** As {@link #preload}, of a value that is an object. */
  int preloadObject(long address) {
    return address != NONE && has(address, HAS_OBJECT) && object(address) instanceof Value value
        ? value.preload()
        : 0;
  }

  /** Checks all counters; walks everything. */
  public void validate() {
    long[] units = {0};
    int[] held = {0};
    forEach(
        address -> {
          units[0] += unitsOf(address);
          held[0] += (has(address, HAS_OBJECT) ? 1 : 0) + (has(address, HAS_LONG_KEY) ? 1 : 0);
        });
    Invariant.check(units[0] == livingUnits, "%d units live, counted %d", units[0], livingUnits);
    Invariant.check(
        held[0] == objects.size(), "%d objects, %d belong to records", objects.size(), held[0]);
    long written = 0;
    long total = 0;
    for (int i = 0; i < segments.length; i++) {
      written += segments[i].length == 0 ? 0 : ends[i] - FIRST_UNIT;
      total += segments[i].length;
    }
    Invariant.check(written == writtenUnits, "%d written, counted %d", written, writtenUnits);
    Invariant.check(total == totalBytes, "%d bytes, counted %d", total, totalBytes);
  }
}
