package io.engramdb.node.sketch.topk;

import static io.engramdb.node.sketch.Stored.check;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ValueLoan;
import io.engramdb.node.sketch.Grid;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The k items with the highest estimates, as a binary min-heap. An unused entry counts zero. */
final class Leaders {
  static final int MAX_K = 1_000_000;

  /** What saving an entry takes, which is more than the arrays hold. */
  static final int ENTRY_BYTES = 96;

  /** A stored entry has six 32-bit numbers, of which three are a pointer and padding. */
  private static final int NUMBERS = 6;

  private static final int LENGTH = 1;
  private static final int COUNT = 4;

  /** Even an empty item has its zero byte, so no item is this short. */
  private static final byte[] UNUSED = {};

  private static final byte[] STORED_UNUSED = {0};

  private final int[] fingerprints;
  private final long[] counts;

  /** Each ends in a zero byte, as it is stored. They never change, so copies share them. */
  private final byte[][] items;

  private long itemBytes;

  /** No item is longer. It may have been expelled. */
  private int longest;

  @Nullable ValueLoan loan;

  Leaders(int k) {
    fingerprints = new int[k];
    counts = new long[k];
    items = new byte[k][];
    Arrays.fill(items, UNUSED);
  }

  int k() {
    return counts.length;
  }

  long leastCount() {
    return counts[0];
  }

  long count(int entry) {
    return counts[entry];
  }

  byte[] item(int entry) {
    return Arrays.copyOf(items[entry], items[entry].length - 1);
  }

  void writeItem(int entry, ReplyWriter reply) {
    if (items[entry].length == 0) {
      reply.nil();
    } else {
      reply.bulk(items[entry], 0, items[entry].length - 1);
    }
  }

  /** Returns the entry of the item at this word, or -1. */
  int find(int fingerprint, Args args, int word) {
    for (int entry = 0; entry < fingerprints.length; entry++) {
      if (fingerprints[entry] == fingerprint && holds(entry, args, word)) {
        return entry;
      }
    }
    return -1;
  }

  private boolean holds(int entry, Args args, int word) {
    byte[] item = items[entry];
    int from = args.offset(word);
    return item.length > 0
        && Arrays.equals(item, 0, item.length - 1, args.array(), from, from + args.length(word));
  }

  /** Takes an item's new estimate, and replies with the item that it expels, if any. */
  void offer(int fingerprint, Args args, int word, long estimate, ReplyWriter reply) {
    if (estimate < leastCount()) {
      reply.nil();
      return;
    }
    int entry = find(fingerprint, args, word);
    saveEntry(Math.max(0, entry));
    if (entry >= 0) {
      reply.nil();
    } else {
      entry = 0;
      writeItem(entry, reply);
      byte[] item = new byte[args.length(word) + 1];
      System.arraycopy(args.array(), args.offset(word), item, 0, item.length - 1);
      set(entry, fingerprint, item);
    }
    counts[entry] = estimate;
    sink(rise(entry));
  }

  private void set(int entry, int fingerprint, byte[] item) {
    itemBytes += heapBytes(item) - heapBytes(items[entry]);
    longest = Math.max(longest, item.length);
    fingerprints[entry] = fingerprint;
    items[entry] = item;
  }

  private static long heapBytes(byte[] item) {
    return item.length == 0 ? 0 : HeapSize.ofArray(item.length);
  }

  /** An estimate falls when other items have decayed its cells. */
  private int rise(int start) {
    int entry = start;
    while (entry > 0 && counts[entry] < counts[(entry - 1) / 2]) {
      swap(entry, (entry - 1) / 2);
      entry = (entry - 1) / 2;
    }
    return entry;
  }

  /** As in the module, only the first step passes an equal count. That decides who is expelled. */
  private void sink(int start) {
    int entry = start;
    for (int left = 2 * entry + 1; left < k(); left = 2 * entry + 1) {
      int child = left + 1 < k() && counts[left + 1] < counts[left] ? left + 1 : left;
      if (counts[child] > counts[entry] || (counts[child] == counts[entry] && entry != start)) {
        return;
      }
      swap(entry, child);
      entry = child;
    }
  }

  private void saveEntry(int entry) {
    if (loan != null) {
      loan.saveOnce(entry, () -> capture(entry));
    }
  }

  private Runnable capture(int entry) {
    int fingerprint = fingerprints[entry];
    long count = counts[entry];
    byte[] item = items[entry];
    return () -> {
      fingerprints[entry] = fingerprint;
      counts[entry] = count;
      items[entry] = item;
    };
  }

  Runnable captureSizes() {
    long oldItemBytes = itemBytes;
    int oldLongest = longest;
    return () -> {
      itemBytes = oldItemBytes;
      longest = oldLongest;
    };
  }

  private void swap(int first, int second) {
    saveEntry(first);
    saveEntry(second);
    int fingerprint = fingerprints[first];
    fingerprints[first] = fingerprints[second];
    fingerprints[second] = fingerprint;
    long count = counts[first];
    counts[first] = counts[second];
    counts[second] = count;
    byte[] item = items[first];
    items[first] = items[second];
    items[second] = item;
  }

  /** The entries with a count, the highest first. Equal ones keep the order of the heap. */
  int[] ranking() {
    long[] keys = new long[k()];
    int used = 0;
    for (int entry = 0; entry < k(); entry++) {
      if (counts[entry] > 0) {
        keys[used++] = (Grid.MAX_COUNT - counts[entry]) * MAX_K + entry;
      }
    }
    Arrays.sort(keys, 0, used);
    int[] entries = new int[used];
    Arrays.setAll(entries, rank -> (int) (keys[rank] % MAX_K));
    return entries;
  }

  /** The heap that the items take. */
  long itemBytes() {
    return itemBytes;
  }

  /** The most bytes that this many of the items have together. */
  long maxBytesOf(int count) {
    return Math.min(itemBytes, (long) count * longest);
  }

  Leaders copy() {
    Leaders copy = new Leaders(k());
    System.arraycopy(fingerprints, 0, copy.fingerprints, 0, k());
    System.arraycopy(counts, 0, copy.counts, 0, k());
    System.arraycopy(items, 0, copy.items, 0, k());
    copy.itemBytes = itemBytes;
    copy.longest = longest;
    return copy;
  }

  void save(ModuleOutput out) {
    byte[] table = new byte[k() * NUMBERS * Integer.BYTES];
    for (int entry = 0; entry < k(); entry++) {
      Grid.set(table, entry * NUMBERS, fingerprints[entry]);
      Grid.set(table, entry * NUMBERS + LENGTH, Math.max(0, items[entry].length - 1));
      Grid.set(table, entry * NUMBERS + COUNT, counts[entry]);
    }
    out.writeString(table, 0, table.length);
    for (byte[] item : items) {
      byte[] stored = item.length == 0 ? STORED_UNUSED : item;
      out.writeString(stored, 0, stored.length);
    }
  }

  /** Needs neither the stored lengths nor an exact heap order, so it checks neither. */
  static Leaders load(ModuleInput in, int k) throws IOException {
    byte[] table = in.readString();
    check(table.length == k * NUMBERS * Integer.BYTES, "the heap does not match k");
    in.reserve((long) k * ENTRY_BYTES - table.length);
    Leaders leaders = new Leaders(k);
    for (int entry = 0; entry < k; entry++) {
      byte[] item = in.readString();
      check(item.length > 0 && item[item.length - 1] == 0, "an item does not end in a zero byte");
      int fingerprint = (int) Grid.get(table, entry * NUMBERS);
      long count = Grid.get(table, entry * NUMBERS + COUNT);
      if (item.length > 1 || fingerprint != 0 || count > 0) {
        leaders.set(entry, fingerprint, item);
        leaders.counts[entry] = count;
      }
    }
    return leaders;
  }
}
