package io.engramdb.node.bloom;

import static io.engramdb.node.sketch.Stored.check;
import static io.engramdb.node.sketch.Stored.inRange;

import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.UnknownEncodingException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * valkey-bloom's hashing, sizes and RDB encoding 1.
 *
 * @param expansion 0 if the chain does not scale
 * @param error of the first filter; each further one multiplies it by the tightening ratio
 * @param randomSeed false only if the seed is valkey-bloom's fixed one; it checks that on loading
 */
record ValkeyScheme(long expansion, double error, double tightening, boolean randomSeed, Seed seed)
    implements Scheme {
  static final ModuleType TYPE =
      new ModuleType("bloomfltr", 1, BloomFeature.REQUIRED_VERSION, ValkeyScheme::load);

  static final double DEFAULT_TIGHTENING = 0.5;
  static final int SEED_BYTES = 32;

  private static final byte BITMAP_VERSION = 1;

  /** The version, the length of the bits, the number of hashes and the seed. */
  private static final int HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES + SEED_BYTES;

  /** 2^64 - 59, unsigned. */
  private static final long LARGEST_PRIME = -59;

  private static final double LN_2 = StrictMath.log(2);

  /** The keys of the two hash functions. */
  record Seed(SipHash first, SipHash second) {
    static Seed read(ByteBuffer in) {
      in.order(ByteOrder.LITTLE_ENDIAN);
      return new Seed(
          new SipHash(in.getLong(), in.getLong()), new SipHash(in.getLong(), in.getLong()));
    }

    byte[] bytes() {
      ByteBuffer out = ByteBuffer.allocate(SEED_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      out.putLong(first.key0()).putLong(first.key1());
      return out.putLong(second.key0()).putLong(second.key1()).array();
    }
  }

  @Override
  public ModuleType type() {
    return TYPE;
  }

  @Override
  public boolean scales() {
    return expansion > 0;
  }

  @Override
  public int hashBits() {
    return Long.SIZE;
  }

  @Override
  public long firstHash(byte[] array, int offset, int length) {
    return seed.first().hashWithLength(array, offset, length);
  }

  @Override
  public long secondHash(byte[] array, int offset, int length, long first) {
    return seed.second().hashWithLength(array, offset, length);
  }

  @Override
  public long position(long first, long second, int index) {
    return switch (index) {
      case 0 -> first;
      case 1 -> second;
      default -> Long.remainderUnsigned(first + index * second, LARGEST_PRIME);
    };
  }

  @Override
  public int headerBytes() {
    return HEADER_BYTES;
  }

  @Override
  public byte[] newBitmap(Shape shape) {
    ByteBuffer out = ByteBuffer.allocate((int) shape.bytes()).order(ByteOrder.LITTLE_ENDIAN);
    out.put(BITMAP_VERSION).putLong(shape.bytes() - HEADER_BYTES).putInt(shape.hashes());
    return out.put(seed.bytes()).array();
  }

  @Override
  public @Nullable Shape firstShape(long capacity, double firstError) {
    return shape(capacity, firstError);
  }

  @Override
  public @Nullable Shape nextShape(Shape last, long capacity, int count) {
    return shape(capacity, error * StrictMath.pow(tightening, count));
  }

  private static @Nullable Shape shape(long capacity, double error) {
    if (error <= Double.MIN_NORMAL) {
      return null;
    }
    double items = (double) capacity;
    long bytes = (long) Math.ceil(items * StrictMath.log(error) / (-Byte.SIZE * (LN_2 * LN_2)));
    long hashes = Math.round((double) (bytes * Byte.SIZE) / items * LN_2);
    return shape(capacity, (int) Math.max(1, hashes), bytes);
  }

  /** Only RedisBloom stores the error rate and the bits per item of each filter. */
  private static Shape shape(long capacity, int hashes, long bytes) {
    return new Shape(capacity, 0, 0, hashes, bytes * Byte.SIZE, 0, HEADER_BYTES + bytes);
  }

  @Override
  public void save(BloomValue value, ModuleOutput out) {
    List<Filter> filters = value.filters();
    out.writeLong(filters.size());
    out.writeLong(expansion);
    out.writeDouble(error);
    out.writeDouble(tightening);
    out.writeLong(randomSeed ? 1 : 0);
    for (int i = 0; i < filters.size(); i++) {
      Filter filter = filters.get(i);
      out.writeLong(filter.shape.capacity());
      if (i == filters.size() - 1) {
        out.writeLong(filter.items);
      }
      out.writeString(filter.bitmap, 0, filter.bitmap.length);
    }
  }

  private static BloomValue load(ModuleInput in, int encoding) throws IOException {
    UnknownEncodingException.unless(encoding == TYPE.encodingVersion());
    long count = inRange(in.readLong(), 1, BloomValue.MAX_FILTERS, "number of filters");
    long expansion = inRange(in.readLong(), 0, 0xffff_ffffL, "expansion");
    double error = in.readDouble();
    double tightening = in.readDouble();
    check(Shape.isRate(error), "the error rate is out of range");
    check(Shape.isRate(tightening), "the tightening ratio is out of range");
    boolean randomSeed = inRange(in.readLong(), 0, 1, "kind of seed") == 1;
    in.reserve(BloomValue.OVERHEAD_BYTES + count * Filter.OVERHEAD_BYTES);
    List<Filter> filters = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      filters.add(loadFilter(in, i == count - 1));
    }
    Seed seed = seedOf(filters.getFirst());
    BloomValue value =
        new BloomValue(new ValkeyScheme(expansion, error, tightening, randomSeed, seed));
    for (Filter filter : filters) {
      check(seedOf(filter).equals(seed), "the filters have different seeds");
      value.append(filter);
    }
    check(value.bitmapBytes() <= BloomValue.MAX_BYTES, "the filters are too large");
    return value;
  }

  private static Seed seedOf(Filter filter) {
    return Seed.read(ByteBuffer.wrap(filter.bitmap, HEADER_BYTES - SEED_BYTES, SEED_BYTES));
  }

  private static Filter loadFilter(ModuleInput in, boolean isLast) throws IOException {
    // Early releases wrote the bitmap before the numbers.
    byte[] early = in.hasString() ? in.readString() : null;
    long capacity = inRange(in.readLong(), 1, Shape.MAX_CAPACITY, "capacity");
    long items = isLast ? inRange(in.readLong(), 0, capacity, "number of items") : capacity;
    byte[] bitmap = early == null ? in.readString() : early;
    check(bitmap.length > HEADER_BYTES, "a bitmap is too short");
    ByteBuffer header = ByteBuffer.wrap(bitmap).order(ByteOrder.LITTLE_ENDIAN);
    check(header.get() == BITMAP_VERSION, "the version of a bitmap is not supported");
    long bytes = header.getLong();
    check(bytes == bitmap.length - HEADER_BYTES, "the number of bits does not match the bitmap");
    int hashes = (int) inRange(header.getInt(), 1, Shape.MAX_HASHES, "number of hashes");
    return new Filter(shape(capacity, hashes, bytes), bitmap, items);
  }
}
