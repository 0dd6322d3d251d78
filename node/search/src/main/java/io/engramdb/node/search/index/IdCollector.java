package io.engramdb.node.search.index;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.model.Meter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.ArrayContainer;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.BitmapContainer;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/** Builds a bitmap from ids in any order. It sorts a few ids, and sets plain bits for more. */
final class IdCollector {
  private static final int FEW_IDS = 64;
  private static final int CHUNK_BITS = Character.SIZE;
  private static final int CHUNK_WORDS = (1 << CHUNK_BITS) / Long.SIZE;

  /** A bitmap's containers are arrays up to this size. */
  private static final int MAX_ARRAY_IDS = 4096;

  private final Meter meter;
  private final int idLimit;
  private final int[] few = new int[FEW_IDS];
  private int fewCount;
  private long @Nullable [][] chunks;
  private long chunkBytes;

  /** All ids are below the limit. */
  IdCollector(int idLimit, Meter meter) {
    this.idLimit = idLimit;
    this.meter = meter;
  }

  void add(int id) {
    if (chunks == null && fewCount < FEW_IDS) {
      few[fewCount++] = id;
    } else {
      chunk(chunks(), id)[(id >>> 6) & (CHUNK_WORDS - 1)] |= 1L << id;
    }
  }

  void addAll(int[] ids, int from, int to) {
    meter.step(to - from);
    if (chunks == null && to - from <= FEW_IDS - fewCount) {
      System.arraycopy(ids, from, few, fewCount, to - from);
      fewCount += to - from;
      return;
    }
    long[][] all = chunks();
    for (int at = from; at < to; at++) {
      int id = ids[at];
      chunk(all, id)[(id >>> 6) & (CHUNK_WORDS - 1)] |= 1L << id;
    }
  }

  void addAll(RoaringBitmap ids) {
    for (IntIterator each = ids.getIntIterator(); each.hasNext(); ) {
      meter.step();
      add(each.next());
    }
  }

  /** Returns the ids, whose memory stays reserved. The collector must not be used again. */
  RoaringBitmap build() {
    RoaringBitmap ids = new RoaringBitmap();
    long[][] all = chunks;
    if (all == null) {
      Arrays.sort(few, 0, fewCount);
      ids.addN(few, 0, fewCount);
      return meter.hold(ids);
    }
    for (int key = 0; key < all.length; key++) {
      long[] words = all[key];
      if (words != null) {
        append(ids, (char) key, words);
      }
    }
    meter.release(chunkBytes);
    return meter.hold(ids);
  }

  private void append(RoaringBitmap ids, char key, long[] words) {
    meter.step(CHUNK_WORDS);
    int count = 0;
    for (long word : words) {
      count += Long.bitCount(word);
    }
    ids.append(
        key,
        count > MAX_ARRAY_IDS
            ? new BitmapContainer(words, count)
            : new ArrayContainer(BitSetUtil.arrayContainerBufferOf(0, CHUNK_WORDS, count, words)));
  }

  private long[][] chunks() {
    long[][] all = chunks;
    if (all == null) {
      all = new long[(idLimit >>> CHUNK_BITS) + 1][];
      chunks = all;
      addAll(few, 0, fewCount);
    }
    return all;
  }

  private long[] chunk(long[][] all, int id) {
    long[] words = all[id >>> CHUNK_BITS];
    if (words == null) {
      long bytes = HeapCost.ofTable((long) CHUNK_WORDS * Long.BYTES);
      meter.reserve(bytes);
      chunkBytes += bytes;
      words = new long[CHUNK_WORDS];
      all[id >>> CHUNK_BITS] = words;
    }
    return words;
  }
}
