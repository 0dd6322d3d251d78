package io.engramdb.node.timeseries;

import io.engramdb.node.engine.value.ModuleOutput;
import java.util.Arrays;

/**
 * Writes samples as RedisTimeSeries' chunks. All but the last have the same number of samples, so
 * the result depends on the samples alone.
 */
final class ChunkWriter {
  static final int CHUNK_SAMPLES = 1024;

  // A compressed chunk is Gorilla's encoding (Pelkonen and others, VLDB 2015), with these widths.
  static final int[] DELTA_WIDTHS = {0, 5, 8, 11, 15, 32, 64};
  static final int LEADING_BITS = 5;
  static final int LENGTH_BITS = 6;
  static final int FIRST_WINDOW_ZEROS = 32;

  private static final int MAX_LEADING_ZEROS = (1 << LEADING_BITS) - 1;
  private static final int MAX_SAMPLE_BYTES = 19;

  private final ModuleOutput out;
  private final boolean compressed;
  private final Bits.Writer bits;
  private int count;
  private long firstTime;
  private long firstValue;
  private long lastTime;
  private long lastDelta;
  private long lastValue;
  private int leading = FIRST_WINDOW_ZEROS;
  private int trailing = FIRST_WINDOW_ZEROS;

  ChunkWriter(ModuleOutput out, boolean compressed, long maxSamples) {
    this.out = out;
    this.compressed = compressed;
    int samples = (int) Math.min(maxSamples, CHUNK_SAMPLES);
    bits = new Bits.Writer(SeriesParameters.MIN_CHUNK_BYTES + samples * MAX_SAMPLE_BYTES);
  }

  void add(long time, double value) {
    if (count == CHUNK_SAMPLES) {
      endChunk();
    }
    long valueBits = Double.doubleToLongBits(value);
    if (count++ == 0) {
      firstTime = time;
      firstValue = valueBits;
    } else if (compressed) {
      writeDelta(time - lastTime);
      writeDifference(valueBits ^ lastValue);
    }
    if (!compressed) {
      bits.write(time, Long.SIZE);
      bits.write(valueBits, Long.SIZE);
    }
    lastTime = time;
    lastValue = valueBits;
  }

  private void writeDelta(long delta) {
    long change = delta - lastDelta;
    lastDelta = delta;
    int needed = change == 0 ? 0 : 1 + Bits.widthOf(change < 0 ? ~change : change);
    int ones = 0;
    while (DELTA_WIDTHS[ones] < needed) {
      ones++;
    }
    bits.write((1L << ones) - 1, Math.min(ones + 1, DELTA_WIDTHS.length - 1));
    int width = DELTA_WIDTHS[ones];
    bits.write(change & (-1L >>> -width), width);
  }

  private void writeDifference(long xor) {
    if (xor == 0) {
      bits.write(0, 1);
      return;
    }
    int newLeading = Math.min(Long.numberOfLeadingZeros(xor), MAX_LEADING_ZEROS);
    int newTrailing = Long.numberOfTrailingZeros(xor);
    int saved = newLeading + newTrailing - leading - trailing;
    if (newLeading >= leading && newTrailing >= trailing && saved < LEADING_BITS + LENGTH_BITS) {
      bits.write(0b01, 2);
    } else {
      leading = newLeading;
      trailing = newTrailing;
      bits.write(0b11, 2);
      bits.write(leading, LEADING_BITS);
      bits.write(Long.SIZE - leading - trailing - 1, LENGTH_BITS);
    }
    bits.write(xor >>> trailing, Long.SIZE - leading - trailing);
  }

  /** Writes the current chunk, even if it is empty. Call it after the last sample. */
  void endChunk() {
    int used = bits.finish();
    int usedBytes = Math.ceilDiv(used, Long.SIZE) * Long.BYTES;
    int size = Math.max(usedBytes, SeriesParameters.MIN_CHUNK_BYTES);
    Arrays.fill(bits.bytes, usedBytes, size, (byte) 0);
    long[] fields =
        compressed
            ? new long[] {
              size,
              count,
              used,
              firstValue,
              firstTime,
              lastTime,
              lastDelta,
              lastValue,
              leading,
              trailing
            }
            : new long[] {firstTime, count, size};
    for (long field : fields) {
      out.writeLong(field);
    }
    out.writeString(bits.bytes, 0, size);
    count = 0;
    lastDelta = 0;
    leading = FIRST_WINDOW_ZEROS;
    trailing = FIRST_WINDOW_ZEROS;
  }
}
