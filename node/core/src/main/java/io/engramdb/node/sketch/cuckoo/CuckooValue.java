package io.engramdb.node.sketch.cuckoo;

import static io.engramdb.node.sketch.Sketches.ascii;
import static io.engramdb.node.sketch.Stored.check;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.Lendable;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.UnknownEncodingException;
import io.engramdb.node.engine.value.ValueLoan;
import io.engramdb.node.sketch.ChunkedArrays;
import io.engramdb.node.sketch.SketchLimits;
import io.engramdb.node.sketch.Sketches;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** A scalable cuckoo filter: a list of tables with one byte per slot. The module says "filters". */
final class CuckooValue extends ModuleValue implements Lendable {
  static final ModuleType TYPE =
      new ModuleType("MBbloomCF", 4, Sketches.REQUIRED_VERSION, CuckooValue::load);

  static final int MAX_TABLES = 65_535;

  /** Besides a table's array: its place in the list, and what saving it takes. */
  static final int TABLE_BYTES = 64;

  /** This object, its shape and its list. */
  private static final int OVERHEAD_BYTES = 112 + ReferenceWidth.widening(CuckooValue.class);

  /** A deletion skips a longer compaction. Replay does the same, so this must never change. */
  private static final long MAX_AUTOMATIC_STEPS = 1L << 28;

  private static final byte[] LOADCHUNK = ascii("CF.LOADCHUNK");

  final Shape shape;
  private final List<byte[]> tables = new ArrayList<>(1);
  private long slots;
  private long heapBytes = OVERHEAD_BYTES;
  private long items;
  private long deletions;
  private @Nullable ValueLoan loan;

  /** The caller must append the tables. */
  private CuckooValue(Header header) {
    shape = header.shape();
    items = header.items();
    deletions = header.deletions();
  }

  /** Checks the limits, and creates a filter whose slots are free. */
  static CuckooValue allocate(ExecutionContext context, Header header) {
    long bytes = payloadBytes(header.slots(), header.tables());
    SketchLimits.checkSize(context, bytes);
    context.memory().grow(bytes);
    CuckooValue value = new CuckooValue(header);
    while (value.tables.size() < header.tables()) {
      value.append(new byte[(int) value.nextSlots()]);
    }
    return value;
  }

  /** Gives an empty filter the items of one with a single table and as many buckets. */
  void fillFrom(CuckooValue smaller) {
    int size = smaller.shape.bucketSize();
    for (int bucket = 0; bucket < shape.buckets(); bucket++) {
      int to = bucket * shape.bucketSize();
      System.arraycopy(smaller.tables.getFirst(), bucket * size, tables.getFirst(), to, size);
    }
    items = smaller.items;
    deletions = smaller.deletions;
  }

  static long payloadBytes(long slots, int tables) {
    return OVERHEAD_BYTES + slots + (long) tables * TABLE_BYTES;
  }

  private long nextSlots() {
    return tables.isEmpty()
        ? shape.firstSlots()
        : (long) tables.getLast().length * shape.expansion();
  }

  void append(byte[] table) {
    if (loan != null) {
      loan.record(tables::removeLast, () -> tables.add(table));
    }
    tables.add(table);
    slots += table.length;
    heapBytes += TABLE_BYTES + HeapSize.ofArray(table.length);
  }

  private void dropLast() {
    byte[] table = tables.getLast();
    if (loan != null) {
      loan.record(() -> tables.add(table), tables::removeLast);
    }
    tables.removeLast();
    slots -= table.length;
    heapBytes -= TABLE_BYTES + HeapSize.ofArray(table.length);
  }

  /** The oldest first. */
  List<byte[]> tables() {
    return tables;
  }

  ChunkedArrays chunks() {
    return new ChunkedArrays(tables, () -> loan);
  }

  private void set(byte[] table, int slot, byte content) {
    if (loan != null) {
      loan.saveBytes(table, slot, 1);
    }
    table[slot] = content;
  }

  void setBucket(int table, int start, byte[] bucket) {
    if (loan != null) {
      loan.saveBytes(tables.get(table), start, bucket.length);
    }
    System.arraycopy(bucket, 0, tables.get(table), start, bucket.length);
  }

  long slots() {
    return slots;
  }

  Header header() {
    return new Header(shape, tables.size(), items, deletions);
  }

  void countAdded(int count) {
    items = Sketches.saturatedSum(items, count);
  }

  /** The newest table in which a bucket of the item has this content, or null. */
  byte @Nullable [] tableWith(Item item, byte content) {
    for (int i = tables.size() - 1; i >= 0; i--) {
      if (shape.find(tables.get(i), item, content) >= 0) {
        return tables.get(i);
      }
    }
    return null;
  }

  boolean contains(Item item) {
    return tableWith(item, item.fingerprint()) != null;
  }

  /** As in the module, a bucket counts twice if it is both of the item's. */
  long count(Item item) {
    long count = 0;
    for (byte[] table : tables) {
      int first = shape.start(table, item.first());
      int second = shape.start(table, item.second());
      for (int slot = 0; slot < shape.bucketSize(); slot++) {
        count += table[first + slot] == item.fingerprint() ? 1 : 0;
        count += table[second + slot] == item.fingerprint() ? 1 : 0;
      }
    }
    return count;
  }

  /** Adds an item to a table that has a free slot for it. */
  void add(byte[] table, Item item) {
    set(table, shape.find(table, item, Item.FREE), item.fingerprint());
    countAdded(1);
  }

  /** Removes an item from a table that has it. */
  void remove(byte[] table, Item item) {
    set(table, shape.find(table, item, item.fingerprint()), Item.FREE);
    // A false positive can be deleted too.
    items = Math.max(0, items - 1);
    deletions = Sketches.saturatedSum(deletions, 1);
    if (tables.size() > 1 && deletions > items / 10) {
      if (compactionSteps() <= MAX_AUTOMATIC_STEPS) {
        compact(false);
      }
      deletions = 0;
    }
  }

  /** The most work that {@link #compact} can take. It visits the buckets nearly in order. */
  long compactionSteps() {
    long steps = 0;
    for (int i = 1; i < tables.size(); i++) {
      long used = 0;
      for (byte slot : tables.get(i)) {
        used += slot == Item.FREE ? 0 : 1;
      }
      steps += used * i * 2 * (4 + shape.bucketSize());
    }
    return steps;
  }

  /**
   * Moves fingerprints into older tables, and drops the last ones if they become empty.
   *
   * @param thorough whether to go on after a table that keeps a fingerprint
   */
  void compact(boolean thorough) {
    for (int i = tables.size() - 1; i > 0; i--) {
      boolean isEmpty = vacate(i);
      if (isEmpty && i == tables.size() - 1) {
        dropLast();
      } else if (!thorough) {
        break;
      }
    }
    deletions = 0;
  }

  /** Returns whether the table is empty now. */
  private boolean vacate(int index) {
    byte[] table = tables.get(index);
    boolean isEmpty = true;
    for (int slot = 0; slot < table.length; slot++) {
      if (table[slot] == Item.FREE) {
        continue;
      }
      if (moveBefore(index, new Item(table[slot], slot / shape.bucketSize()))) {
        set(table, slot, Item.FREE);
      } else {
        isEmpty = false;
      }
    }
    return isEmpty;
  }

  private boolean moveBefore(int index, Item item) {
    for (int i = 0; i < index; i++) {
      int free = shape.find(tables.get(i), item, Item.FREE);
      if (free >= 0) {
        set(tables.get(i), free, item.fingerprint());
        return true;
      }
    }
    return false;
  }

  @Override
  public void attach(@Nullable ValueLoan newLoan) {
    loan = newLoan;
  }

  @Override
  public Runnable capture() {
    long oldSlots = slots;
    long oldHeapBytes = heapBytes;
    long oldItems = items;
    long oldDeletions = deletions;
    return () -> {
      slots = oldSlots;
      heapBytes = oldHeapBytes;
      items = oldItems;
      deletions = oldDeletions;
    };
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public long sizeBytes() {
    return heapBytes;
  }

  @Override
  public CuckooValue copy() {
    CuckooValue copy = new CuckooValue(header());
    tables.forEach(table -> copy.append(table.clone()));
    return copy;
  }

  /** No command sets the header, so it must be equal. */
  @Override
  public @Nullable List<byte[][]> commandsFrom(byte[] key, ModuleValue older) {
    return older instanceof CuckooValue old && old.header().equals(header())
        ? chunks().commandsFrom(LOADCHUNK, key, old.chunks())
        : null;
  }

  @Override
  public byte[] describe() {
    StringJoiner list = new StringJoiner(",", "[", "]");
    for (byte[] table : tables) {
      list.add("{\"bytes\":" + table.length + ",\"crc32\":\"" + Sketches.checksum(table) + "\"}");
    }
    return ascii(
        ("{\"bucketSize\":%s,\"maxIterations\":%s,\"expansion\":%s,"
                + "\"items\":%s,\"deletions\":%s,\"filters\":%s}")
            .formatted(
                shape.bucketSize(), shape.iterations(), shape.expansion(), items, deletions, list));
  }

  @Override
  public void save(ModuleOutput out) {
    header().save(out);
    for (byte[] table : tables) {
      out.writeLong(table.length / shape.bucketSize());
      out.writeString(table, 0, table.length);
    }
  }

  private static CuckooValue load(ModuleInput in, int encoding) throws IOException {
    UnknownEncodingException.unless(encoding == TYPE.encodingVersion());
    Header header = Header.load(in);
    in.reserve(payloadBytes(0, header.tables()));
    CuckooValue value = new CuckooValue(header);
    while (value.tables.size() < header.tables()) {
      long buckets = in.readLong();
      byte[] table = in.readString();
      check(
          table.length == value.nextSlots() && buckets == table.length / value.shape.bucketSize(),
          "the size of a filter does not match the parameters");
      value.append(table);
    }
    return value;
  }
}
