package io.engramdb.node.bloom;

import static io.engramdb.node.sketch.Stored.check;
import static io.engramdb.node.sketch.Stored.inRange;

import io.engramdb.node.base.MurmurHash;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.UnknownEncodingException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** RedisBloom's hashing, sizes and RDB encodings 0 to 4. */
record RedisScheme(int flags, long expansion) implements Scheme {
  private static final int FIRST_WITH_BITS = 1;
  private static final int FIRST_WITH_FLAGS = 2;
  private static final int FIRST_WITH_EXPANSION = 4;

  static final ModuleType TYPE =
      new ModuleType(
          "MBbloom--", FIRST_WITH_EXPANSION, BloomFeature.REQUIRED_VERSION, RedisScheme::load);

  static final int DEFAULT_EXPANSION = 2;

  /** Without this flag, a bitmap has a power of two of bits. */
  private static final int UNROUNDED = 1;

  private static final int HASH_64 = 4;
  private static final int NON_SCALING = 8;
  private static final long SEED_64 = 0xc6a4a7935bd1e995L;
  private static final int SEED_32 = 0x9747b28c;
  private static final double TIGHTENING = 0.5;
  private static final double MAX_ERROR = 0.25;
  private static final int MAX_LOG2 = 62;

  // RedisBloom's truncated constants. Exact ones give another number of hashes for some rates.
  private static final double LN_2 = 0.693147180559945;
  private static final double LN_2_SQUARED = 0.480453013918201;

  /** The scheme of a new key. */
  static RedisScheme of(boolean scales, long expansion) {
    return new RedisScheme(UNROUNDED | HASH_64 | (scales ? 0 : NON_SCALING), expansion);
  }

  static RedisScheme checked(long flags, long expansion) throws IOException {
    check((flags & ~(UNROUNDED | HASH_64 | NON_SCALING)) == 0, "the flags are not supported");
    return new RedisScheme((int) flags, inRange(expansion, 0, 0xffff_ffffL, "expansion"));
  }

  @Override
  public ModuleType type() {
    return TYPE;
  }

  @Override
  public boolean scales() {
    return (flags & NON_SCALING) == 0;
  }

  @Override
  public int hashBits() {
    return (flags & HASH_64) != 0 ? Long.SIZE : Integer.SIZE;
  }

  @Override
  public long firstHash(byte[] array, int offset, int length) {
    return secondHash(array, offset, length, (flags & HASH_64) != 0 ? SEED_64 : SEED_32);
  }

  @Override
  public long secondHash(byte[] array, int offset, int length, long first) {
    return (flags & HASH_64) != 0
        ? MurmurHash.hash64(array, offset, length, first)
        : Integer.toUnsignedLong(MurmurHash.hash32(array, offset, length, (int) first));
  }

  @Override
  public long position(long first, long second, int index) {
    return first + index * second;
  }

  @Override
  public int headerBytes() {
    return 0;
  }

  @Override
  public byte[] newBitmap(Shape shape) {
    return new byte[(int) shape.bytes()];
  }

  @Override
  public @Nullable Shape firstShape(long capacity, double error) {
    return shape(capacity, Math.min(error, MAX_ERROR) * (scales() ? TIGHTENING : 1));
  }

  @Override
  public @Nullable Shape nextShape(Shape last, long capacity, int count) {
    return shape(capacity, last.error() * TIGHTENING);
  }

  private @Nullable Shape shape(long capacity, double error) {
    if (error == 0) {
      return null;
    }
    double bitsPerItem = bitsPerItem(error);
    double needed = (double) capacity * bitsPerItem;
    int log2 = (flags & UNROUNDED) != 0 ? 0 : Math.max(1, Math.getExponent(needed) + 1);
    long bits = log2 == 0 ? Math.max(1, (long) needed) : 1L << log2;
    long spareBits = log2 == 0 ? 0 : (long) ((double) bits - needed);
    long total = Math.min(Shape.MAX_CAPACITY, capacity + (long) ((double) spareBits / bitsPerItem));
    long bytes = Math.ceilDiv(bits, Long.SIZE) * Long.BYTES;
    return new Shape(
        total, error, bitsPerItem, hashes(bitsPerItem), bytes * Byte.SIZE, log2, bytes);
  }

  private static double bitsPerItem(double error) {
    return -StrictMath.log(error) / LN_2_SQUARED;
  }

  private static int hashes(double bitsPerItem) {
    return (int) Math.ceil(LN_2 * bitsPerItem);
  }

  /** Returns the shape of a stored filter, if its parameters agree with each other. */
  static Shape checkedShape(
      long capacity,
      double error,
      double bitsPerItem,
      long hashes,
      long bits,
      long log2,
      long bytes)
      throws IOException {
    inRange(capacity, 1, Shape.MAX_CAPACITY, "capacity");
    check(Shape.isRate(error), "the error rate is out of range");
    // Another machine's logarithm may differ in its last digits.
    check(
        Math.abs(bitsPerItem / bitsPerItem(error) - 1) < 1e-9,
        "the bits per item do not match the error rate");
    check(hashes == hashes(bitsPerItem), "the number of hashes does not match the error rate");
    long allBits = inRange(bytes, 1, BloomValue.MAX_BYTES, "size of a bitmap") * Byte.SIZE;
    int power = (int) inRange(log2, 0, MAX_LOG2, "power of two");
    // Old releases stored no number of bits beside a power of two.
    long stated = power > 0 && bits == 0 ? allBits : bits;
    Shape shape = new Shape(capacity, error, bitsPerItem, (int) hashes, stated, power, bytes);
    check(
        fills(stated, allBits) && fills(shape.modulus(), allBits),
        "the number of bits does not match the bitmap");
    check(
        (double) capacity * bitsPerItem < (double) (shape.modulus() + Long.SIZE),
        "the capacity does not match the bitmap");
    return shape;
  }

  private static boolean fills(long bits, long allBits) {
    return bits > 0 && bits <= allBits && bits > allBits - Long.SIZE;
  }

  /** Each item that is counted has set at least one bit. */
  static long checkedItems(long items, Shape shape) throws IOException {
    return inRange(items, 0, Math.max(shape.capacity(), shape.modulus()), "number of items");
  }

  @Override
  public void save(BloomValue value, ModuleOutput out) {
    out.writeLong(value.items());
    out.writeLong(value.filters().size());
    out.writeLong(flags);
    out.writeLong(expansion);
    for (Filter filter : value.filters()) {
      Shape shape = filter.shape;
      out.writeLong(shape.capacity());
      out.writeDouble(shape.error());
      out.writeLong(shape.hashes());
      out.writeDouble(shape.bitsPerItem());
      out.writeLong(shape.bits());
      out.writeLong(shape.log2());
      out.writeString(filter.bitmap, 0, filter.bitmap.length);
      out.writeLong(filter.items);
    }
  }

  private static BloomValue load(ModuleInput in, int encoding) throws IOException {
    UnknownEncodingException.unless(encoding <= TYPE.encodingVersion());
    long items = in.readLong();
    long count = inRange(in.readLong(), 1, BloomValue.MAX_FILTERS, "number of filters");
    long flags = encoding >= FIRST_WITH_FLAGS ? in.readLong() : 0;
    long expansion = encoding >= FIRST_WITH_EXPANSION ? in.readLong() : DEFAULT_EXPANSION;
    in.reserve(BloomValue.OVERHEAD_BYTES + count * Filter.OVERHEAD_BYTES);
    BloomValue value = new BloomValue(checked(flags, expansion));
    for (int i = 0; i < count; i++) {
      value.append(loadFilter(in, encoding));
    }
    check(value.items() == items, "the number of items does not match the filters");
    check(value.bitmapBytes() <= BloomValue.MAX_BYTES, "the filters are too large");
    return value;
  }

  private static Filter loadFilter(ModuleInput in, int encoding) throws IOException {
    long capacity = in.readLong();
    double error = in.readDouble();
    long hashes = in.readLong();
    double bitsPerItem = in.readDouble();
    boolean hasBits = encoding >= FIRST_WITH_BITS;
    long bits = hasBits ? in.readLong() : (long) ((double) capacity * bitsPerItem);
    long log2 = hasBits ? in.readLong() : 0;
    byte[] bitmap = in.readString();
    Shape shape = checkedShape(capacity, error, bitsPerItem, hashes, bits, log2, bitmap.length);
    return new Filter(shape, bitmap, checkedItems(in.readLong(), shape));
  }
}
