package io.engramdb.node.sketch.cuckoo;

import static io.engramdb.node.sketch.Stored.check;
import static io.engramdb.node.sketch.Stored.inRange;

import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.sketch.SketchLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A filter without its slots: the start of its stored form, and the first chunk of SCANDUMP. */
record Header(Shape shape, int tables, long items, long deletions) {
  private static final int CHUNK_BYTES = 4 * Long.BYTES + 3 * Short.BYTES;

  private static Header checked(Shape shape, long tables, long items, long deletions)
      throws IOException {
    int maxTables = shape.expansion() == 0 ? 1 : CuckooValue.MAX_TABLES;
    Header header =
        new Header(
            shape,
            (int) inRange(tables, 1, maxTables, "number of filters"),
            inRange(items, 0, Long.MAX_VALUE, "number of items"),
            inRange(deletions, 0, Long.MAX_VALUE, "number of deletions"));
    check(header.slots() <= SketchLimits.MAX_BYTES, "the filters are too large");
    return header;
  }

  /** The slots of all tables, or any number above the limit of a value. */
  long slots() {
    long sum = 0;
    long next = shape.firstSlots();
    for (int i = 0; i < tables && sum <= SketchLimits.MAX_BYTES; i++) {
      sum += next;
      next *= shape.expansion();
    }
    return sum;
  }

  byte[] toChunk() {
    ByteBuffer out = ByteBuffer.allocate(CHUNK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(items).putLong(shape.buckets()).putLong(deletions).putLong(tables);
    out.putShort((short) shape.bucketSize()).putShort((short) shape.iterations());
    return out.putShort((short) shape.expansion()).array();
  }

  static Header ofChunk(byte[] array, int offset, int length) throws IOException {
    check(length == CHUNK_BYTES, "it must have " + CHUNK_BYTES + " bytes");
    ByteBuffer in = ByteBuffer.wrap(array, offset, length).order(ByteOrder.LITTLE_ENDIAN);
    long items = in.getLong();
    long buckets = in.getLong();
    long deletions = in.getLong();
    long tables = in.getLong();
    Shape shape = Shape.checked(buckets, in.getChar(), in.getChar(), in.getChar());
    return checked(shape, tables, items, deletions);
  }

  void save(ModuleOutput out) {
    out.writeLong(tables);
    out.writeLong(shape.buckets());
    out.writeLong(items);
    out.writeLong(deletions);
    out.writeLong(shape.bucketSize());
    out.writeLong(shape.iterations());
    out.writeLong(shape.expansion());
  }

  static Header load(ModuleInput in) throws IOException {
    long tables = in.readLong();
    long buckets = in.readLong();
    long items = in.readLong();
    long deletions = in.readLong();
    Shape shape = Shape.checked(buckets, in.readLong(), in.readLong(), in.readLong());
    return checked(shape, tables, items, deletions);
  }
}
