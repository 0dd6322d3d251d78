package io.engramdb.node.search.index;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.roaringbitmap.ContainerPointer;
import org.roaringbitmap.RoaringBitmap;

/** A bitmap that knows its size and its memory in constant time, and shrinks. */
final class IdSet implements Saveable {
  private static final int EMPTY_BYTES = 112 + 6 * ReferenceWidth.EXTRA_BYTES;
  private static final int CONTAINER_BYTES = 40 + 2 * ReferenceWidth.EXTRA_BYTES;

  /** The memory is measured again when this fraction of the size has changed. */
  private static final int MEASURE_FRACTION = 16;

  private static final int TRIM_FRACTION = 4;

  private final RoaringBitmap ids = new RoaringBitmap();
  private int size;
  private int changesSinceMeasure;
  private int sizeSinceTrim;
  private long heapBytes = EMPTY_BYTES;

  /** Callers must not change it. */
  RoaringBitmap bitmap() {
    return ids;
  }

  int size() {
    return size;
  }

  long heapBytes() {
    return heapBytes;
  }

  void add(int id) {
    if (ids.checkedAdd(id)) {
      sizeSinceTrim = Math.max(sizeSinceTrim, ++size);
      changed();
    }
  }

  void remove(int id) {
    // Unlike remove, checkedRemove keeps a sparse container in its dense form.
    if (size > 0 && ids.contains(id)) {
      ids.remove(id);
      size--;
      changed();
    }
  }

  private void changed() {
    if (++changesSinceMeasure <= size / MEASURE_FRACTION) {
      return;
    }
    changesSinceMeasure = 0;
    if (sizeSinceTrim - size > size / TRIM_FRACTION) {
      sizeSinceTrim = size;
      // A bitmap without any capacity cannot grow again.
      if (size > 0) {
        ids.trim();
      } else {
        ids.clear();
      }
    }
    measure();
  }

  private void measure() {
    heapBytes = EMPTY_BYTES;
    for (ContainerPointer at = ids.getContainerPointer(); at.getContainer() != null; at.advance()) {
      // An array container grows by a quarter to a half at a time.
      int bytes = at.getContainer().getArraySizeInBytes();
      heapBytes += CONTAINER_BYTES + (at.isBitmapContainer() ? bytes : bytes + bytes / 5);
    }
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    ByteBuffer serialized = ByteBuffer.allocate(size == 0 ? 0 : ids.serializedSizeInBytes());
    if (size > 0) {
      ids.serialize(serialized);
    }
    out.writeBytes(serialized.array());
  }

  @Override
  public void load(ImageReader in) throws IOException {
    byte[] serialized = in.readBytes();
    if (serialized.length > 0) {
      ids.deserialize(ByteBuffer.wrap(serialized));
      size = ids.getCardinality();
      sizeSinceTrim = size;
      measure();
    }
  }
}
