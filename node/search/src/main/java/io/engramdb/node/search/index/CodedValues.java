package io.engramdb.node.search.index;

import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.LongColumn;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.Meter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * The numbers or places of a field as longs, by document and in order. The least long is no code.
 */
final class CodedValues implements Saveable {
  static final int BYTES_PER_VALUE = 24;

  private static final long[] NONE = {};

  /** With the sign flipped, so that 0 means none. */
  private final LongColumn firstCodes = new LongColumn();

  private final BytesColumn furtherCodes = new BytesColumn();
  private final OrderedEntries order = new OrderedEntries();
  private final boolean indexed;

  /** Without an index, only the first codes are kept, and no search finds them. */
  CodedValues(boolean indexed) {
    this.indexed = indexed;
  }

  /** Removes repeated codes; the first code stays first. Thread-safe. */
  long[] distinct(long[] codes) {
    if (codes.length <= 1) {
      return codes;
    }
    Arrays.sort(codes, 1, codes.length);
    int count = 1;
    for (int i = 1; i < codes.length && indexed; i++) {
      if (codes[i] != codes[0] && codes[i] != codes[count - 1]) {
        codes[count++] = codes[i];
      }
    }
    return Arrays.copyOf(codes, count);
  }

  /** Replaces a document's codes, which are {@link #distinct}. */
  void set(int document, long[] codes) {
    long[] old = codesOf(document);
    if (Arrays.equals(old, codes)) {
      return;
    }
    if (indexed) {
      for (long code : old) {
        order.remove(seek(code, document));
      }
      for (long code : codes) {
        order.insert(seek(code, document), code, document);
      }
    }
    firstCodes.set(document, codes.length == 0 ? 0 : codes[0] ^ Long.MIN_VALUE);
    if (codes.length <= 1) {
      furtherCodes.set(document, null);
    } else {
      ByteBuffer further = ByteBuffer.allocate((codes.length - 1) * Long.BYTES);
      further.asLongBuffer().put(codes, 1, codes.length - 1);
      furtherCodes.set(document, further.array());
    }
  }

  void clear(int document) {
    set(document, NONE);
  }

  boolean has(int document) {
    return firstCodes.get(document) != 0;
  }

  long first(int document) {
    return firstCodes.get(document) ^ Long.MIN_VALUE;
  }

  /** Callers must not change it. */
  OrderedEntries order() {
    return order;
  }

  /** Returns the candidates that have an accepted code. */
  RoaringBitmap filter(RoaringBitmap candidates, LongPredicate test, int idLimit, Meter meter) {
    IdCollector found = new IdCollector(idLimit, meter);
    for (IntIterator each = candidates.getIntIterator(); indexed && each.hasNext(); ) {
      meter.step();
      int document = each.next();
      if (has(document) && (test.test(first(document)) || acceptsFurther(document, test, meter))) {
        found.add(document);
      }
    }
    return found.build();
  }

  long heapBytes() {
    return firstCodes.heapBytes() + furtherCodes.heapBytes() + order.heapBytes();
  }

  private boolean acceptsFurther(int document, LongPredicate test, Meter meter) {
    if (!furtherCodes.has(document)) {
      return false;
    }
    long[] codes = codesOf(document);
    meter.step(codes.length);
    for (int i = 1; i < codes.length; i++) {
      if (test.test(codes[i])) {
        return true;
      }
    }
    return false;
  }

  private long[] codesOf(int document) {
    if (!has(document)) {
      return NONE;
    }
    byte[] further = furtherCodes.get(document);
    long[] codes = new long[1 + (further == null ? 0 : further.length / Long.BYTES)];
    codes[0] = first(document);
    if (further != null) {
      ByteBuffer.wrap(further).asLongBuffer().get(codes, 1, codes.length - 1);
    }
    return codes;
  }

  private OrderedEntries.Cursor seek(long code, int document) {
    return order.seek(code, other -> Integer.compare(other, document));
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    Saveable.saveAll(parts(), out);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    Saveable.loadAll(parts(), in);
  }

  private List<Saveable> parts() {
    return List.of(firstCodes, furtherCodes, order);
  }
}
