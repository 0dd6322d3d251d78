package io.engramdb.node.bloom;

import static io.engramdb.node.sketch.Stored.check;
import static io.engramdb.node.sketch.Stored.inRange;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The first chunk of {@code BF.SCANDUMP}: a chain without its bitmaps, packed little-endian.
 *
 * @param items of each filter
 */
record DumpHeader(RedisScheme scheme, List<Shape> shapes, List<Long> items) {
  private static final int CHAIN_BYTES = Long.BYTES + 3 * Integer.BYTES;
  private static final int FILTER_BYTES = 6 * Long.BYTES + Integer.BYTES + 1;

  static byte[] write(RedisScheme scheme, BloomValue value) {
    int count = value.filters().size();
    ByteBuffer out =
        ByteBuffer.allocate(CHAIN_BYTES + count * FILTER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(value.items()).putInt(count);
    out.putInt(scheme.flags()).putInt((int) scheme.expansion());
    for (Filter filter : value.filters()) {
      Shape shape = filter.shape;
      out.putLong(shape.bytes()).putLong(shape.bits()).putLong(filter.items);
      out.putDouble(shape.error()).putDouble(shape.bitsPerItem()).putInt(shape.hashes());
      out.putLong(shape.capacity()).put((byte) shape.log2());
    }
    return out.array();
  }

  /** Checks a header from a client. Allocates no bitmap. */
  static DumpHeader read(byte[] array, int offset, int length) throws IOException {
    check(length >= CHAIN_BYTES, "the header is too short");
    ByteBuffer in = ByteBuffer.wrap(array, offset, length).order(ByteOrder.LITTLE_ENDIAN);
    long total = in.getLong();
    long count = inRange(in.getInt(), 1, BloomValue.MAX_FILTERS, "number of filters");
    RedisScheme scheme = RedisScheme.checked(in.getInt(), Integer.toUnsignedLong(in.getInt()));
    check(in.remaining() == count * FILTER_BYTES, "the header does not match its filters");
    List<Shape> shapes = new ArrayList<>();
    List<Long> counts = new ArrayList<>();
    while (in.hasRemaining()) {
      long bytes = in.getLong();
      long bits = in.getLong();
      long items = in.getLong();
      double error = in.getDouble();
      double bitsPerItem = in.getDouble();
      int hashes = in.getInt();
      long capacity = in.getLong();
      Shape shape =
          RedisScheme.checkedShape(capacity, error, bitsPerItem, hashes, bits, in.get(), bytes);
      shapes.add(shape);
      counts.add(RedisScheme.checkedItems(items, shape));
      total -= items;
    }
    check(total == 0, "the number of items does not match the filters");
    return new DumpHeader(scheme, shapes, counts);
  }

  /** Creates the chain with empty bitmaps. */
  BloomValue allocate() {
    BloomValue value = new BloomValue(scheme);
    for (int i = 0; i < shapes.size(); i++) {
      value.append(new Filter(shapes.get(i), scheme.newBitmap(shapes.get(i)), items.get(i)));
    }
    return value;
  }
}
