package io.engramdb.node.bloom;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.sketch.SketchLimits;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Checks the size limits of a key, and requests the memory of filters before they exist. */
record FilterMemory(BloomParameters limits) {
  /** Covers what a DUMP payload needs for each filter besides its bitmap. */
  private static final long PAYLOAD_BYTES = 512;

  /** Requests filters that will be appended to the value, or to a new one if it is null. */
  void request(ExecutionContext context, @Nullable BloomValue value, List<Shape> shapes) {
    long limit = context.isReplicated() ? BloomValue.MAX_BYTES : limits.bloomBytes;
    long bitmapBytes = value == null ? 0 : value.bitmapBytes();
    long heapBytes = value == null ? BloomValue.OVERHEAD_BYTES : 0;
    for (Shape shape : shapes) {
      bitmapBytes += shape.bytes();
      if (bitmapBytes > limit) {
        throw CommandError.err(
            String.format(
                Locale.ROOT,
                "the filter would take %d bytes, above the limit of %d"
                    + " (bf.bloom-memory-usage-limit)",
                bitmapBytes,
                limit));
      }
      heapBytes += Filter.heapBytes(shape);
    }
    int filters = shapes.size() + (value == null ? 0 : value.filters().size());
    SketchLimits.checkMovable(context, bitmapBytes + filters * PAYLOAD_BYTES);
    context.memory().grow(heapBytes);
  }
}
