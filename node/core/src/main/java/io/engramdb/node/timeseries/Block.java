package io.engramdb.node.timeseries;

import java.util.Arrays;

/**
 * Up to 256 decoded samples, and the codec of their form in memory.
 *
 * <p>An encoded block is an immutable array: a header and two columns of bit-packed integers. A
 * column holds the distances from a line or the differences of neighbours, whichever is narrower.
 * Values become integers as scaled decimals if that loses nothing, and otherwise by their bits.
 */
final class Block {
  static final int MAX_SAMPLES = 256;

  // The offsets in the header, after the first timestamp.
  private static final int LAST_TIME = 8;
  private static final int COUNT = 16;
  private static final int NANS = 18;
  private static final int HEADER_BITS = 160;
  private static final int COUNT_MASK = 0xFFFF;

  private static final double[] POWERS = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12
  };

  /** The scale of values that are stored by their bits. */
  private static final int BINARY = POWERS.length;

  private static final int SCALE_BITS = 4;
  private static final int FRACTION_BITS = 52;
  private static final double MAX_DECIMAL = 0x1p53;

  private static final ThreadLocal<Encoder> ENCODER = ThreadLocal.withInitial(Encoder::new);

  /** The spare element lets a full block take a late sample before it is split. */
  final long[] times = new long[MAX_SAMPLES + 1];

  final double[] values = new double[MAX_SAMPLES + 1];
  int count;

  static long firstTime(byte[] block) {
    return Bits.wordAt(block, 0);
  }

  static long lastTime(byte[] block) {
    return Bits.wordAt(block, LAST_TIME);
  }

  static int count(byte[] block) {
    return (int) Bits.wordAt(block, COUNT) & COUNT_MASK;
  }

  static int nans(byte[] block) {
    return (int) Bits.wordAt(block, NANS) & COUNT_MASK;
  }

  /** The index of the first time that is at least the given one, or {@code to}. */
  static int indexOf(long[] times, int from, int to, long time) {
    int index = Arrays.binarySearch(times, from, to, time);
    return index < 0 ? -index - 1 : index;
  }

  /** The index of the first time that is above the given one, or {@code to}. */
  static int indexAfter(long[] times, int from, int to, long time) {
    return time == Long.MAX_VALUE ? to : indexOf(times, from, to, time + 1);
  }

  void decode(byte[] block) {
    count = count(block);
    Bits in = new Bits(block, HEADER_BITS);
    int scale = (int) in.read(SCALE_BITS);
    int shift = scale == BINARY ? in.readWidth() : 0;
    // The array of the times first holds the codes of the values.
    unpack(in, times, count);
    if (scale == BINARY) {
      for (int i = 0; i < count; i++) {
        values[i] = Double.longBitsToDouble(((times[i] >>> 1) << shift) | (times[i] << 63));
      }
    } else {
      double power = POWERS[scale];
      for (int i = 0; i < count; i++) {
        values[i] = (double) times[i] / power;
      }
    }
    unpack(in, times, count);
  }

  private static void unpack(Bits in, long[] codes, int count) {
    boolean hasDeltas = in.read(1) == 1;
    int width = in.readWidth();
    long base = in.readNumber();
    long step = in.readNumber();
    in.readAll(width, codes, hasDeltas ? 1 : 0, count);
    if (hasDeltas) {
      codes[0] = base;
      for (int i = 1; i < count; i++) {
        base += step + codes[i];
        codes[i] = base;
      }
    } else {
      for (int i = 0; i < count; i++) {
        codes[i] += base;
        base += step;
      }
    }
  }

  /** Encodes a range of the samples, which is not empty. */
  byte[] encode(int from, int to, boolean compressed) {
    return ENCODER.get().encode(this, from, to - from, compressed);
  }

  /** The buffers of one thread. */
  private static final class Encoder {
    private static final int MAX_OVERHEAD_BYTES = 64;

    private final long[] codes = new long[MAX_SAMPLES];
    private final Bits.Writer out =
        new Bits.Writer(2 * Long.BYTES * MAX_SAMPLES + MAX_OVERHEAD_BYTES);

    byte[] encode(Block block, int from, int count, boolean compressed) {
      int scale = 0;
      while (scale < BINARY && !toDecimals(block.values, from, count, POWERS[scale])) {
        scale++;
      }
      int nans = 0;
      for (int i = 0; scale == BINARY && i < count; i++) {
        nans += Double.isNaN(block.values[from + i]) ? 1 : 0;
      }
      long first = block.times[from];
      long last = block.times[from + count - 1];
      out.write(first, Long.SIZE);
      out.write(last, Long.SIZE);
      out.write(count, Short.SIZE);
      out.write(nans, Short.SIZE);
      out.write(scale, SCALE_BITS);
      if (scale == BINARY) {
        out.writeWidth(toBits(block.values, from, count));
      }
      pack(count, 0, compressed);
      System.arraycopy(block.times, from, codes, 0, count);
      pack(count, Math.round((double) (last - first) / Math.max(1, count - 1)), compressed);
      return Arrays.copyOf(out.bytes, Math.ceilDiv(out.finish(), Byte.SIZE));
    }

    /** Returns false unless every value decodes to the same bits. */
    private boolean toDecimals(double[] values, int from, int count, double power) {
      for (int i = 0; i < count; i++) {
        double scaled = Math.rint(values[from + i] * power);
        codes[i] = (long) scaled;
        long decoded = Double.doubleToRawLongBits((double) codes[i] / power);
        if (Math.abs(scaled) > MAX_DECIMAL
            || decoded != Double.doubleToRawLongBits(values[from + i])) {
          return false;
        }
      }
      return true;
    }

    /**
     * Drops the low zeros that all values share, as those of floats do, and returns their number.
     * The sign becomes the lowest bit, so that numbers of one magnitude stay close.
     */
    private int toBits(double[] values, int from, int count) {
      long union = 1L << FRACTION_BITS;
      for (int i = 0; i < count; i++) {
        codes[i] = Double.doubleToLongBits(values[from + i]);
        union |= codes[i];
      }
      int shift = Long.numberOfTrailingZeros(union);
      for (int i = 0; i < count; i++) {
        codes[i] = (((codes[i] & Long.MAX_VALUE) >>> shift) << 1) | (codes[i] >>> 63);
      }
      return shift;
    }

    /** Differences may overflow, because decoding wraps in the same way. */
    private void pack(int count, long slope, boolean compressed) {
      long low = codes[0];
      long high = low;
      long lowDelta = Long.MAX_VALUE;
      long highDelta = Long.MIN_VALUE;
      for (int i = 1; i < count; i++) {
        low = Math.min(low, codes[i] - i * slope);
        high = Math.max(high, codes[i] - i * slope);
        lowDelta = Math.min(lowDelta, codes[i] - codes[i - 1]);
        highDelta = Math.max(highDelta, codes[i] - codes[i - 1]);
      }
      int width = compressed ? Bits.widthOf(high - low) : Long.SIZE;
      int deltaWidth = Bits.widthOf(highDelta - lowDelta);
      if (compressed && deltaWidth < width) {
        begin(true, deltaWidth, codes[0], lowDelta);
        for (int i = 1; i < count; i++) {
          codes[i - 1] = codes[i] - codes[i - 1] - lowDelta;
        }
        out.writeAll(codes, count - 1, deltaWidth);
      } else {
        begin(false, width, low, slope);
        for (int i = 0; i < count; i++) {
          codes[i] -= i * slope + low;
        }
        out.writeAll(codes, count, width);
      }
    }

    private void begin(boolean hasDeltas, int width, long base, long step) {
      out.write(hasDeltas ? 1 : 0, 1);
      out.writeWidth(width);
      out.writeNumber(base);
      out.writeNumber(step);
    }
  }
}
