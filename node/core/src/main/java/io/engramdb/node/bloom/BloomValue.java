package io.engramdb.node.bloom;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.Lendable;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.ValueLoan;
import io.engramdb.node.sketch.ChunkedArrays;
import io.engramdb.node.sketch.SketchLimits;
import io.engramdb.node.sketch.Sketches;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** A scalable Bloom filter: a chain of filters, of which only the last takes new items. */
final class BloomValue extends ModuleValue implements Lendable {
  /** Halving the error rate ends a chain at about 1,070 filters. */
  static final int MAX_FILTERS = 2048;

  /** The bitmaps of a key, whatever is configured. */
  static final long MAX_BYTES = SketchLimits.MAX_BYTES;

  /** This object, its scheme and its list. */
  static final int OVERHEAD_BYTES =
      144 + ReferenceWidth.widening(BloomValue.class, ArrayList.class);

  final Scheme scheme;
  private final List<Filter> filters = new ArrayList<>(1);
  private long bitmapBytes;
  private long heapBytes = OVERHEAD_BYTES;
  private @Nullable ValueLoan loan;

  /** The caller must append at least one filter. */
  BloomValue(Scheme scheme) {
    this.scheme = scheme;
  }

  void append(Filter filter) {
    if (loan != null) {
      loan.record(filters::removeLast, () -> filters.add(filter));
    }
    filters.add(filter);
    bitmapBytes += filter.bitmap.length;
    heapBytes += Filter.heapBytes(filter.shape);
  }

  void appendEmpty(Shape shape) {
    append(new Filter(shape, scheme.newBitmap(shape), 0));
  }

  List<Filter> filters() {
    return filters;
  }

  ChunkedArrays bitmaps() {
    return new ChunkedArrays(filters.stream().map(filter -> filter.bitmap).toList(), () -> loan);
  }

  long bitmapBytes() {
    return bitmapBytes;
  }

  long capacity() {
    return filters.stream().mapToLong(filter -> filter.shape.capacity()).sum();
  }

  long items() {
    return filters.stream().mapToLong(filter -> filter.items).sum();
  }

  /** How many new items fit without another filter. */
  long room() {
    Filter last = filters.getLast();
    return Math.max(0, last.shape.capacity() - last.items);
  }

  boolean contains(byte[] array, int offset, int length) {
    long first = scheme.firstHash(array, offset, length);
    return contains(first, scheme.secondHash(array, offset, length, first));
  }

  boolean contains(long first, long second) {
    // The newest filter is the largest, and so the most likely to hold the item.
    for (int i = filters.size() - 1; i >= 0; i--) {
      if (filters.get(i).contains(scheme, first, second)) {
        return true;
      }
    }
    return false;
  }

  /** Adds an item that the chain does not contain. Without {@link #room}, errors get likelier. */
  void add(long first, long second) {
    filters.getLast().add(scheme, first, second, loan);
  }

  /** The filter that follows {@code count} others, or null if the chain cannot grow. */
  static @Nullable Shape successor(Scheme scheme, Shape last, int count) {
    if (!scheme.scales() || scheme.expansion() == 0 || count >= MAX_FILTERS) {
      return null;
    }
    return last.capacity() > Shape.MAX_CAPACITY / scheme.expansion()
        ? null
        : scheme.nextShape(last, last.capacity() * scheme.expansion(), count);
  }

  /** As {@link #successor}, but a chain that must not grow gets a filter of the same capacity. */
  static @Nullable Shape forcedSuccessor(Scheme scheme, Shape last, int count) {
    Shape next = successor(scheme, last, count);
    return next != null || count >= MAX_FILTERS
        ? next
        : scheme.nextShape(last, last.capacity(), count);
  }

  @Override
  public void attach(@Nullable ValueLoan newLoan) {
    loan = newLoan;
  }

  @Override
  public Runnable capture() {
    long oldBitmapBytes = bitmapBytes;
    long oldHeapBytes = heapBytes;
    return () -> {
      bitmapBytes = oldBitmapBytes;
      heapBytes = oldHeapBytes;
    };
  }

  @Override
  public ModuleType moduleType() {
    return scheme.type();
  }

  /** Shows each bitmap by its length and checksum. */
  @Override
  public byte[] describe() {
    String expansion = scheme.scales() ? Long.toString(scheme.expansion()) : "null";
    StringJoiner json =
        new StringJoiner(",", "{\"expansion\":" + expansion + ",\"filters\":[", "]}");
    for (Filter filter : filters) {
      Shape shape = filter.shape;
      json.add(
          String.format(
              Locale.ROOT,
              "{\"capacity\":%s,\"items\":%s,\"error\":%s,\"hashes\":%s,"
                  + "\"bytes\":%s,\"crc32\":\"%s\"}",
              shape.capacity(),
              filter.items,
              shape.error(),
              shape.hashes(),
              filter.bitmap.length,
              Sketches.checksum(filter.bitmap)));
    }
    return json.toString().getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public @Nullable List<byte[][]> commandsFrom(byte[] key, ModuleValue older) {
    return older instanceof BloomValue old ? BloomDifference.commands(key, old, this) : null;
  }

  @Override
  public long sizeBytes() {
    return heapBytes;
  }

  @Override
  public BloomValue copy() {
    BloomValue copy = new BloomValue(scheme);
    filters.forEach(filter -> copy.append(filter.copy()));
    return copy;
  }

  @Override
  public void save(ModuleOutput out) {
    scheme.save(this, out);
  }
}
