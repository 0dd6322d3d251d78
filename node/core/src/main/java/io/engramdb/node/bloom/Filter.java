package io.engramdb.node.bloom;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.ValueLoan;
import org.jspecify.annotations.Nullable;

/** One fixed-size Bloom filter of a chain. */
final class Filter {
  /** This object, its shape and its place in the chain's list. */
  static final int OVERHEAD_BYTES = 96 + ReferenceWidth.widening(Filter.class);

  final Shape shape;
  final byte[] bitmap;
  long items;

  Filter(Shape shape, byte[] bitmap, long items) {
    this.shape = shape;
    this.bitmap = bitmap;
    this.items = items;
  }

  /** The heap of a filter whose size is within {@link BloomValue#MAX_BYTES}. */
  static long heapBytes(Shape shape) {
    return OVERHEAD_BYTES + HeapSize.ofArray((int) shape.bytes());
  }

  boolean contains(Scheme scheme, long first, long second) {
    long modulus = shape.modulus();
    int start = scheme.headerBytes();
    for (int i = 0; i < shape.hashes(); i++) {
      long bit = Long.remainderUnsigned(scheme.position(first, second, i), modulus);
      if ((bitmap[start + (int) (bit >>> 3)] & (1 << (bit & 7))) == 0) {
        return false;
      }
    }
    return true;
  }

  void add(Scheme scheme, long first, long second, @Nullable ValueLoan loan) {
    if (loan != null) {
      loan.saveOnce(this, this::captureCount);
    }

    long modulus = shape.modulus();
    int start = scheme.headerBytes();
    for (int i = 0; i < shape.hashes(); i++) {
      long bit = Long.remainderUnsigned(scheme.position(first, second, i), modulus);
      int at = start + (int) (bit >>> 3);
      if (loan != null) {
        loan.saveBytes(bitmap, at, 1);
      }
      bitmap[at] |= (byte) (1 << (bit & 7));
    }
    // The stored forms allow no more, although a region's operation may overfill a filter.
    items += items < shape.capacity() ? 1 : 0;
  }

  private Runnable captureCount() {
    long oldItems = items;
    return () -> items = oldItems;
  }

  Filter copy() {
    return new Filter(shape, bitmap.clone(), items);
  }
}
