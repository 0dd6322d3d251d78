package io.engramdb.node.timeseries;

import io.engramdb.node.engine.value.ModuleInput;
import java.io.IOException;

/** Reads and validates RedisTimeSeries' chunks; see {@link ChunkWriter}. */
final class ChunkReader {
  private static final int PAIR_BYTES = 2 * Long.BYTES;
  private static final int MAX_ONES = ChunkWriter.DELTA_WIDTHS.length - 1;

  /** The last sample and the window, which decoding finds again. */
  private static final int REDUNDANT_FIELDS = 5;

  /** Most series of a snapshot are much smaller than a buffer. */
  private static final ThreadLocal<Block> BUFFER = ThreadLocal.withInitial(Block::new);

  private final ModuleInput in;
  private final SampleSink sink;
  private long lastTime;

  /** All samples must be after that time. */
  ChunkReader(ModuleInput in, long after, SampleSink sink) {
    this.in = in;
    this.sink = sink;
    lastTime = after;
  }

  /** Reads the number of chunks, and that many. */
  void readAll(boolean compressed) throws IOException {
    long chunks = in.readLong();
    SeriesFormat.require(chunks >= 0, "the number of chunks");
    for (long i = 0; i < chunks; i++) {
      if (compressed) {
        readCompressed();
      } else {
        readUncompressed();
      }
    }
  }

  private void readUncompressed() throws IOException {
    in.readLong();
    long count = in.readLong();
    in.readLong();
    byte[] pairs = in.readString();
    SeriesFormat.require(count >= 0 && count <= pairs.length / PAIR_BYTES, "a chunk's size");
    for (int at = 0; at < count * PAIR_BYTES; at += PAIR_BYTES) {
      accept(Bits.wordAt(pairs, at), Bits.wordAt(pairs, at + Long.BYTES));
    }
  }

  private void readCompressed() throws IOException {
    in.readLong();
    long count = in.readLong();
    long used = in.readLong();
    long value = in.readLong();
    long time = in.readLong();
    for (int i = 0; i < REDUNDANT_FIELDS; i++) {
      in.readLong();
    }
    byte[] bytes = in.readString();
    SeriesFormat.require(
        count >= 0 && used >= 0 && used <= (long) Byte.SIZE * bytes.length, "a chunk's size");
    Bits bits = new Bits(bytes, 0);
    long delta = 0;
    int length = 0;
    int trailing = ChunkWriter.FIRST_WINDOW_ZEROS;
    for (long i = 0; i < count; i++) {
      if (i > 0) {
        int ones = Math.min(Long.numberOfTrailingZeros(~bits.peek()), MAX_ONES);
        int width = ChunkWriter.DELTA_WIDTHS[ones];
        bits.skip(Math.min(ones + 1, MAX_ONES));
        // The shifts extend the sign.
        delta += (bits.read(width) << -width) >> -width;
        time += delta;
      }
      if (i > 0 && bits.read(1) == 1) {
        if (bits.read(1) == 1) {
          int leading = (int) bits.read(ChunkWriter.LEADING_BITS);
          length = (int) bits.read(ChunkWriter.LENGTH_BITS) + 1;
          trailing = Long.SIZE - leading - length;
        }
        value ^= bits.read(length) << trailing;
      }
      SeriesFormat.require(trailing >= 0 && bits.position() <= used, "a chunk's content");
      accept(time, value);
    }
  }

  private void accept(long time, long valueBits) throws IOException {
    SeriesFormat.require(time > lastTime, "the order of the samples");
    lastTime = time;
    sink.accept(time, Double.longBitsToDouble(valueBits));
  }

  /** Reads chunks into samples that are all older. */
  static void append(ModuleInput in, boolean compressed, Samples samples) throws IOException {
    Block buffer = BUFFER.get();
    buffer.count = 0;
    SampleSink sink =
        (time, value) -> {
          buffer.times[buffer.count] = time;
          buffer.values[buffer.count++] = value;
          if (buffer.count == Block.MAX_SAMPLES) {
            flush(buffer, in, samples);
          }
        };
    new ChunkReader(in, samples.lastTime, sink).readAll(compressed);
    flush(buffer, in, samples);
  }

  private static void flush(Block buffer, ModuleInput in, Samples samples) {
    long before = samples.sizeBytes();
    samples.append(buffer);
    in.reserve(Math.max(0, samples.sizeBytes() - before));
    buffer.count = 0;
  }
}
