package io.engramdb.node.sketch.cuckoo;

import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.sketch.SketchLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Additions to a filter that have not changed it yet. How much work and memory they take shows only
 * while they run, so they run on copies of the buckets that they change, and may throw.
 */
final class Draft {
  /** A copied bucket's array header and map entry. */
  private static final int COPY_BYTES = 96;

  private final ExecutionContext context;
  private final CuckooValue value;
  private final Shape shape;
  private final List<byte[]> tables;
  private final long reservedMark;

  /** The tables from this index on belong to no key yet, and are changed in place. */
  private final int stored;

  /** By the table's index in the high half and the bucket's offset in the low half. */
  private final Map<Long, byte[]> copies = new HashMap<>();

  private long slots;
  private long steps;
  private int added;
  private boolean hasRefused;

  Draft(ExecutionContext context, CuckooValue value, boolean isStored) {
    this.context = context;
    this.value = value;
    shape = value.shape;
    tables = new ArrayList<>(value.tables());
    stored = isStored ? tables.size() : 0;
    slots = value.slots();
    reservedMark = context.memory().reservedBytes();
  }

  int added() {
    return added;
  }

  boolean hasRefused() {
    return hasRefused;
  }

  boolean contains(Item item) {
    for (int table = tables.size() - 1; table >= 0; table--) {
      if (scan(table, item.first(), item.fingerprint()) >= 0
          || scan(table, item.second(), item.fingerprint()) >= 0) {
        return true;
      }
    }
    return false;
  }

  /** Returns false if the filter is full and cannot grow. */
  boolean add(Item item) {
    if (!placeAnywhere(item) && !displace(item)) {
      if (shape.expansion() == 0) {
        hasRefused = true;
        return false;
      }
      grow();
      place(tables.size() - 1, item.first(), item.fingerprint());
    }
    added++;
    return true;
  }

  private boolean placeAnywhere(Item item) {
    for (int table = tables.size() - 1; table >= 0; table--) {
      if (place(table, item.first(), item.fingerprint())
          || place(table, item.second(), item.fingerprint())) {
        return true;
      }
    }
    return false;
  }

  /** Moves fingerprints of the newest table to their other buckets. Undoes that if it fails. */
  private boolean displace(Item item) {
    int table = tables.size() - 1;
    byte carried = item.fingerprint();
    int bucket = item.first();
    for (int round = 0; round < shape.iterations(); round++) {
      carried = swap(table, bucket, round % shape.bucketSize(), carried);
      bucket = new Item(carried, bucket).second();
      if (place(table, bucket, carried)) {
        return true;
      }
    }
    for (int round = shape.iterations() - 1; round >= 0; round--) {
      bucket = new Item(carried, bucket).second();
      carried = swap(table, bucket, round % shape.bucketSize(), carried);
    }
    return false;
  }

  private void grow() {
    if (tables.size() == CuckooValue.MAX_TABLES) {
      throw CuckooCommands.AT_MAXIMUM;
    }
    long length = (long) tables.getLast().length * shape.expansion();
    slots += length;
    SketchLimits.checkSize(context, CuckooValue.payloadBytes(slots, tables.size() + 1));
    context.memory().reserve(length + CuckooValue.TABLE_BYTES);
    tables.add(new byte[(int) length]);
  }

  /** Puts a fingerprint into the bucket's first free slot, if it has one. */
  private boolean place(int table, int bucket, byte fingerprint) {
    int slot = scan(table, bucket, Item.FREE);
    if (slot >= 0) {
      swap(table, bucket, slot, fingerprint);
    }
    return slot >= 0;
  }

  /** The first slot with this content, counted from the start of the bucket; negative if none. */
  private int scan(int table, int bucket, byte content) {
    int start = visit(table, bucket);
    byte[] copy = table < stored ? copies.get(key(table, start)) : null;
    return copy != null
        ? shape.scan(copy, 0, content)
        : shape.scan(tables.get(table), start, content) - start;
  }

  /** Returns what the slot has held. */
  private byte swap(int table, int bucket, int slot, byte fingerprint) {
    int start = visit(table, bucket);
    byte[] array = table < stored ? copy(table, start) : tables.get(table);
    int at = table < stored ? slot : start + slot;
    byte old = array[at];
    array[at] = fingerprint;
    return old;
  }

  private byte[] copy(int table, int start) {
    byte[] copy = copies.get(key(table, start));
    if (copy == null) {
      context.memory().reserve(COPY_BYTES + shape.bucketSize());
      copy = Arrays.copyOfRange(tables.get(table), start, start + shape.bucketSize());
      copies.put(key(table, start), copy);
    }
    return copy;
  }

  /** Counts the work, and returns the bucket's offset. */
  private int visit(int table, int bucket) {
    steps += shape.bucketSteps();
    SketchLimits.checkWork(context, (double) steps);
    return shape.start(tables.get(table), bucket);
  }

  private static long key(int table, int start) {
    return ((long) table << Integer.SIZE) | start;
  }

  /** Changes the filter, whose entry is null if it is new. */
  void apply(@Nullable Entry entry) {
    List<byte[]> appended = tables.subList(value.tables().size(), tables.size());
    context.memory().keep(slots - value.slots() + (long) appended.size() * CuckooValue.TABLE_BYTES);
    context.memory().releaseTo(reservedMark);
    if (entry != null) {
      context.db().edit(entry);
    }
    copies.forEach(
        (key, copy) -> value.setBucket((int) (key >>> Integer.SIZE), key.intValue(), copy));
    appended.forEach(value::append);
    value.countAdded(added);
  }
}
