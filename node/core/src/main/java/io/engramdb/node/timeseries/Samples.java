package io.engramdb.node.timeseries;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/**
 * Samples in the order of their timestamps: immutable blocks, which copies share, and a short
 * <em>head</em> of the newest ones in plain arrays. A full head moves into the last block.
 */
final class Samples {
  /** Stands for the timestamp of a sample that does not exist. */
  static final long NONE = -1;

  private static final int OBJECT_BYTES = 80 + ReferenceWidth.widening(Samples.class);
  private static final int MAX_HEAD = 32;

  /** A smaller head grows in steps of two, because many series stay that short. */
  private static final int SMALL_HEAD = 12;

  private static final long[] NO_TIMES = {};
  private static final double[] NO_VALUES = {};
  private static final ThreadLocal<Editor> EDITOR = ThreadLocal.withInitial(Editor::new);

  final boolean compressed;

  /** See {@link Series#keepsHistory}. Here it takes no memory, and every copy has it. */
  boolean keepsHistory;

  // Only this class changes these.
  BlockTree blocks = BlockTree.EMPTY;
  int blockCount;
  long[] headTimes = NO_TIMES;
  double[] headValues = NO_VALUES;
  int headCount;
  long lastTime = NONE;
  double lastValue;

  /** The newest sample whose value is NaN. Its block may have been dropped. */
  long lastNanTime = NONE;

  // These count what is in blocks.
  private long blockBytes;
  private long packed;
  private long packedNans;

  /** A thread's decoded block. A late sample is looked up and then stored, but decoded once. */
  private static final class Editor {
    private final Block decoded = new Block();
    private byte @Nullable [] source;

    @SuppressWarnings("ReferenceEquality") // Blocks are immutable.
    static Block read(byte[] block) {
      Editor editor = EDITOR.get();
      if (editor.source != block) {
        editor.decoded.decode(block);
        editor.source = block;
      }
      return editor.decoded;
    }

    /** The result may be changed. It is empty if the block is null. */
    static Block edit(byte @Nullable [] block) {
      Editor editor = EDITOR.get();
      if (block == null) {
        editor.decoded.count = 0;
      } else {
        read(block);
      }
      editor.source = null;
      return editor.decoded;
    }
  }

  Samples(boolean compressed) {
    this.compressed = compressed;
  }

  Samples copy() {
    Samples copy = new Samples(compressed);
    copy.keepsHistory = keepsHistory;
    copy.blocks = blocks;
    copy.blockCount = blockCount;
    copy.headTimes = headCount == 0 ? NO_TIMES : Arrays.copyOf(headTimes, headCount);
    copy.headValues = headCount == 0 ? NO_VALUES : Arrays.copyOf(headValues, headCount);
    copy.headCount = headCount;
    copy.lastTime = lastTime;
    copy.lastValue = lastValue;
    copy.lastNanTime = lastNanTime;
    copy.blockBytes = blockBytes;
    copy.packed = packed;
    copy.packedNans = packedNans;
    return copy;
  }

  long sizeBytes() {
    return unsharedBytes() + blockBytes;
  }

  /** What a copy takes at most. */
  long unsharedBytes() {
    return OBJECT_BYTES + (headTimes.length == 0 ? 0 : 2 * HeapSize.ofLongs(headTimes.length));
  }

  boolean isEmpty() {
    return lastTime == NONE;
  }

  /** Counts the samples at or after a time. It walks the blocks before that time. */
  long countFrom(long time) {
    long count = packed + headCount - Block.indexOf(headTimes, 0, headCount, time);
    byte[] block = blocks.ceiling(0);
    while (block != null && Block.lastTime(block) < time) {
      count -= Block.count(block);
      block = blocks.ceiling(Block.lastTime(block) + 1);
    }
    if (block != null && Block.firstTime(block) < time) {
      Block decoded = Editor.read(block);
      count -= Block.indexOf(decoded.times, 0, decoded.count, time);
    }
    return count;
  }

  /** The first timestamp at or after a time, or {@link #NONE}. */
  long ceiling(long time) {
    byte[] block = blocks.ceiling(time);
    if (block == null) {
      int at = Block.indexOf(headTimes, 0, headCount, time);
      return at == headCount ? NONE : headTimes[at];
    }
    Block decoded = Editor.read(block);
    return decoded.times[Block.indexOf(decoded.times, 0, decoded.count, time)];
  }

  /** The last timestamp at or before a time, or {@link #NONE}. */
  long floor(long time) {
    if (headCount > 0 && headTimes[0] <= time) {
      return headTimes[Block.indexAfter(headTimes, 0, headCount, time) - 1];
    }
    byte[] block = blocks.floor(time);
    if (block == null) {
      return NONE;
    }
    Block decoded = Editor.read(block);
    return decoded.times[Block.indexAfter(decoded.times, 0, decoded.count, time) - 1];
  }

  /** The oldest timestamp, or {@link #NONE}. */
  long firstTime() {
    byte[] block = blocks.ceiling(0);
    return block != null ? Block.firstTime(block) : headCount == 0 ? NONE : headTimes[0];
  }

  /** The timestamp that has that many newer ones, at least a head's, or {@link #NONE}. */
  long timeBehind(int newer) {
    int left = newer - headCount;
    byte[] block = blocks.floor(Long.MAX_VALUE);
    while (block != null && Block.count(block) <= left) {
      left -= Block.count(block);
      block = blocks.floor(Block.firstTime(block) - 1);
    }
    return block == null ? NONE : Editor.read(block).times[Block.count(block) - 1 - left];
  }

  /** As {@link #floor}, but skips NaN. */
  long floorNumber(long time) {
    long found = floorNumber(headTimes, headValues, headCount, time);
    byte[] block = found == NONE ? blocks.floorWithNumber(time) : null;
    while (block != null) {
      Block decoded = Editor.read(block);
      found = floorNumber(decoded.times, decoded.values, decoded.count, time);
      block = found == NONE ? blocks.floorWithNumber(Block.firstTime(block) - 1) : null;
    }
    return found;
  }

  private static long floorNumber(long[] times, double[] values, int count, long time) {
    int at = Block.indexAfter(times, 0, count, time) - 1;
    while (at >= 0 && Double.isNaN(values[at])) {
      at--;
    }
    return at < 0 ? NONE : times[at];
  }

  /** The first timestamp after a time whose value is not NaN, or {@link #NONE}. */
  long numberAfter(long time) {
    long found = NONE;
    long passed = time;
    while (found == NONE && passed < blocks.lastTime()) {
      byte[] block = blocks.ceilingWithNumber(passed + 1);
      if (block == null) {
        break;
      }
      Block decoded = Editor.read(block);
      found = numberAfter(decoded.times, decoded.values, decoded.count, time);
      passed = Block.lastTime(block);
    }
    return found == NONE ? numberAfter(headTimes, headValues, headCount, time) : found;
  }

  private static long numberAfter(long[] times, double[] values, int count, long time) {
    int at = Block.indexAfter(times, 0, count, time);
    while (at < count && Double.isNaN(values[at])) {
      at++;
    }
    return at == count ? NONE : times[at];
  }

  OptionalDouble valueAt(long time) {
    if (time >= lastTime || time == NONE) {
      return time == lastTime ? OptionalDouble.of(lastValue) : OptionalDouble.empty();
    }
    byte[] block = blocks.ceiling(time);
    if (block == null) {
      return valueAt(headTimes, headValues, headCount, time);
    }
    Block decoded = Editor.read(block);
    return valueAt(decoded.times, decoded.values, decoded.count, time);
  }

  private static OptionalDouble valueAt(long[] times, double[] values, int count, long time) {
    int at = Arrays.binarySearch(times, 0, count, time);
    return at < 0 ? OptionalDouble.empty() : OptionalDouble.of(values[at]);
  }

  /** Adds a sample, or replaces that with the same timestamp. */
  void put(long time, double value) {
    if (headCount == headTimes.length && time != lastTime && time > blocks.lastTime()) {
      makeRoomInHead();
    }
    if (time > lastTime) {
      headTimes[headCount] = time;
      headValues[headCount++] = value;
    } else if (time <= blocks.lastTime()) {
      putInBlock(Objects.requireNonNull(blocks.ceiling(time)), time, value);
    } else {
      headCount = put(headTimes, headValues, headCount, time, value);
    }
    if (time >= lastTime) {
      lastTime = time;
      lastValue = value;
    }
    if (Double.isNaN(value)) {
      lastNanTime = Math.max(lastNanTime, time);
    } else if (time == lastNanTime) {
      findLastNan();
    }
  }

  /** Returns the new count. */
  private static int put(long[] times, double[] values, int count, long time, double value) {
    int at = Block.indexOf(times, 0, count, time);
    boolean isNew = at == count || times[at] != time;
    if (isNew) {
      System.arraycopy(times, at, times, at + 1, count - at);
      System.arraycopy(values, at, values, at + 1, count - at);
    }
    times[at] = time;
    values[at] = value;
    return isNew ? count + 1 : count;
  }

  private void putInBlock(byte[] block, long time, double value) {
    Block edited = Editor.edit(block);
    int count = put(edited.times, edited.values, edited.count, time, value);
    int split = count > Block.MAX_SAMPLES ? count / 2 : 0;
    replace(block, edited.encode(split, count, compressed));
    if (split > 0) {
      insert(edited.encode(0, split, compressed));
    }
  }

  private void makeRoomInHead() {
    if (headCount == MAX_HEAD) {
      packHead();
      return;
    }
    int capacity = headCount < SMALL_HEAD ? headCount + 2 : Math.min(MAX_HEAD, 2 * headCount);
    headTimes = Arrays.copyOf(headTimes, capacity);
    headValues = Arrays.copyOf(headValues, capacity);
  }

  private void packHead() {
    pack(headTimes, headValues, headCount);
    headCount = 0;
  }

  /** Appends samples that are newer than all others, directly to the blocks. */
  void append(Block newer) {
    if (newer.count > 0) {
      packHead();
      pack(newer.times, newer.values, newer.count);
      lastTime = newer.times[newer.count - 1];
      lastValue = newer.values[newer.count - 1];
      lastNanTime = Math.max(lastNanTime, lastNan(newer.times, newer.values, newer.count));
    }
  }

  private void pack(long[] times, double[] values, int count) {
    int done = 0;
    while (done < count) {
      byte[] last = blocks.floor(Long.MAX_VALUE);
      byte[] open = last != null && Block.count(last) < Block.MAX_SAMPLES ? last : null;
      Block edited = Editor.edit(open);
      int added = Math.min(count - done, Block.MAX_SAMPLES - edited.count);
      System.arraycopy(times, done, edited.times, edited.count, added);
      System.arraycopy(values, done, edited.values, edited.count, added);
      byte[] block = edited.encode(0, edited.count + added, compressed);
      if (open == null) {
        insert(block);
      } else {
        replace(open, block);
      }
      done += added;
    }
  }

  /** Removes the samples of an inclusive range that is not empty, and returns their number. */
  long remove(long from, long to) {
    long before = packed + headCount;
    headCount = remove(headTimes, headValues, headCount, from, to);
    byte[] block = blocks.ceiling(from);
    while (block != null && Block.firstTime(block) <= to) {
      if (from <= Block.firstTime(block) && Block.lastTime(block) <= to) {
        replace(block, null);
      } else {
        Block edited = Editor.edit(block);
        int count = remove(edited.times, edited.values, edited.count, from, to);
        replace(block, edited.encode(0, count, compressed));
      }
      block = Block.lastTime(block) >= to ? null : blocks.ceiling(from);
    }
    if (to >= lastTime) {
      findLast();
    }
    if (from <= lastNanTime && lastNanTime <= to) {
      findLastNan();
    }
    return before - packed - headCount;
  }

  /** Returns the new count. */
  private static int remove(long[] times, double[] values, int count, long from, long to) {
    int start = Block.indexOf(times, 0, count, from);
    int end = Block.indexAfter(times, start, count, to);
    System.arraycopy(times, end, times, start, count - end);
    System.arraycopy(values, end, values, start, count - end);
    return count - (end - start);
  }

  private void findLast() {
    if (headCount > 0) {
      lastTime = headTimes[headCount - 1];
      lastValue = headValues[headCount - 1];
    } else {
      lastTime = blocks.lastTime();
      byte[] last = blocks.ceiling(lastTime);
      lastValue = last == null ? 0 : Editor.read(last).values[Block.count(last) - 1];
    }
  }

  private void findLastNan() {
    lastNanTime = lastNan(headTimes, headValues, headCount);
    byte[] block = lastNanTime == NONE && packedNans > 0 ? blocks.floor(Long.MAX_VALUE) : null;
    while (block != null && Block.nans(block) == 0) {
      block = blocks.floor(Block.firstTime(block) - 1);
    }
    if (block != null) {
      Block decoded = Editor.read(block);
      lastNanTime = lastNan(decoded.times, decoded.values, decoded.count);
    }
  }

  private static long lastNan(long[] times, double[] values, int count) {
    for (int i = count - 1; i >= 0; i--) {
      if (Double.isNaN(values[i])) {
        return times[i];
      }
    }
    return NONE;
  }

  /** Drops the blocks that end before a time, which must not be after the newest sample. */
  void dropBlocksBefore(long time) {
    while (blocks.firstBlockEnd < time) {
      replace(Objects.requireNonNull(blocks.ceiling(0)), null);
    }
  }

  private void insert(byte[] block) {
    blocks = blocks.with(Block.lastTime(block), block);
    count(block, 1);
  }

  private void replace(byte[] old, byte @Nullable [] block) {
    blocks = blocks.with(Block.lastTime(old), block);
    count(old, -1);
    if (block != null) {
      count(block, 1);
    }
  }

  private void count(byte[] block, int sign) {
    blockCount += sign;
    blockBytes += sign * (HeapSize.ofArray(block.length) + BlockTree.BYTES_PER_BLOCK);
    packed += (long) sign * Block.count(block);
    packedNans += (long) sign * Block.nans(block);
  }

  /** Writes the blocks as they are, for this process alone. */
  void saveLocally(ModuleOutput out) {
    out.writeLong(blockCount);
    blocks.forEach(block -> out.writeString(block, 0, block.length));
    out.writeLong(headCount);
    for (int i = 0; i < headCount; i++) {
      out.writeLong(headTimes[i]);
      out.writeDouble(headValues[i]);
    }
  }

  void loadLocally(ModuleInput in) throws IOException {
    for (long left = in.readLong(); left > 0; left--) {
      insert(in.readString());
    }
    findLast();
    findLastNan();
    for (long left = in.readLong(); left > 0; left--) {
      put(in.readLong(), in.readDouble());
    }
  }
}
