package io.engramdb.node.sketch.countmin;

import static io.engramdb.node.sketch.Sketches.ascii;
import static io.engramdb.node.sketch.Stored.check;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.Lendable;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.UnknownEncodingException;
import io.engramdb.node.engine.value.ValueLoan;
import io.engramdb.node.sketch.Grid;
import io.engramdb.node.sketch.SketchLimits;
import io.engramdb.node.sketch.Sketches;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A count-min sketch: an item's count is at most the least of its counters. */
final class CountMinValue extends ModuleValue implements Lendable {
  static final ModuleType TYPE =
      new ModuleType("CMSk-TYPE", 0, Sketches.REQUIRED_VERSION, CountMinValue::load);

  /** The encoding of RedisBloom 8.12, which is only read. */
  private static final int WITH_CELL_SIZE = 1;

  /** This object and its grid. */
  private static final int OVERHEAD_BYTES = 48 + ReferenceWidth.widening(CountMinValue.class);

  /** A sum reads this many cells of one source after the other, which stay in the CPU's cache. */
  private static final int CELLS_PER_PASS = 1024;

  final Grid grid;
  private final byte[] counters;
  private long total;
  private @Nullable ValueLoan loan;

  CountMinValue(Grid grid) {
    this(grid, new byte[(int) counterBytes(grid)], 0);
  }

  private CountMinValue(Grid grid, byte[] counters, long total) {
    this.grid = grid;
    this.counters = counters;
    this.total = total;
  }

  static long counterBytes(Grid grid) {
    return grid.cells() * Integer.BYTES;
  }

  /** For a grid whose size has been checked. */
  static long heapBytes(Grid grid) {
    return OVERHEAD_BYTES + HeapSize.ofArray((int) counterBytes(grid));
  }

  /** The sum of all increments. */
  long total() {
    return total;
  }

  long estimate(Args args, int word) {
    long least = Grid.MAX_COUNT;
    for (int row = 0; row < grid.depth(); row++) {
      least = Math.min(least, Grid.get(counters, grid.cell(row, args, word)));
    }
    return least;
  }

  /** Returns the new estimate. A counter stops at {@link Grid#MAX_COUNT}. */
  long increase(Args args, int word, long increment) {
    long least = Grid.MAX_COUNT;
    for (int row = 0; row < grid.depth(); row++) {
      int cell = grid.cell(row, args, word);
      long old = Grid.get(counters, cell);
      long count = old + Math.min(increment, Grid.MAX_COUNT - old);
      if (loan != null) {
        loan.saveBytes(counters, cell * Integer.BYTES, Integer.BYTES);
      }
      Grid.set(counters, cell, count);
      least = Math.min(least, count);
    }
    total = Sketches.saturatedSum(total, increment);
    return least;
  }

  /** The weighted sum of sketches with equal grids, or null if a counter would leave its range. */
  static @Nullable CountMinValue sum(CountMinValue[] sources, long[] weights) {
    CountMinValue sum = new CountMinValue(sources[0].grid);
    int cells = (int) sum.grid.cells();
    long[] counts = new long[Math.min(cells, CELLS_PER_PASS)];
    try {
      for (int first = 0; first < cells; first += counts.length) {
        int length = Math.min(counts.length, cells - first);
        Arrays.fill(counts, 0);
        for (int i = 0; i < sources.length; i++) {
          sources[i].addTo(counts, first, length, weights[i]);
        }
        for (int at = 0; at < length; at++) {
          if (counts[at] < 0 || counts[at] > Grid.MAX_COUNT) {
            return null;
          }
          Grid.set(sum.counters, first + at, counts[at]);
        }
      }
      for (int i = 0; i < sources.length; i++) {
        sum.total = plusProduct(sum.total, sources[i].total, weights[i]);
      }
    } catch (ArithmeticException _) {
      return null;
    }
    return sum.total < 0 ? null : sum;
  }

  private void addTo(long[] counts, int firstCell, int length, long weight) {
    for (int at = 0; at < length; at++) {
      counts[at] = plusProduct(counts[at], Grid.get(counters, firstCell + at), weight);
    }
  }

  private static long plusProduct(long sum, long count, long weight) {
    return Math.addExact(sum, Math.multiplyExact(count, weight));
  }

  @Override
  public void attach(@Nullable ValueLoan newLoan) {
    loan = newLoan;
  }

  @Override
  public Runnable capture() {
    long oldTotal = total;
    return () -> total = oldTotal;
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public long sizeBytes() {
    return heapBytes(grid);
  }

  @Override
  public CountMinValue copy() {
    return new CountMinValue(grid, counters.clone(), total);
  }

  @Override
  public byte[] describe() {
    return ascii(
        "{\"width\":%s,\"depth\":%s,\"count\":%s,\"crc32\":\"%s\"}"
            .formatted(grid.width(), grid.depth(), total, Sketches.checksum(counters)));
  }

  @Override
  public void save(ModuleOutput out) {
    grid.save(out);
    out.writeLong(total);
    out.writeString(counters, 0, counters.length);
  }

  private static CountMinValue load(ModuleInput in, int encoding) throws IOException {
    UnknownEncodingException.unless(encoding <= WITH_CELL_SIZE);
    Grid grid = Grid.load(in);
    long total = in.readLong();
    long cellBytes = encoding == WITH_CELL_SIZE ? in.readLong() : Integer.BYTES;
    check(
        Long.bitCount(cellBytes) == 1 && cellBytes > 0 && cellBytes <= Long.BYTES,
        "the cell size is invalid");
    byte[] cells = grid.loadCells(in, (int) cellBytes);
    return new CountMinValue(
        grid, cellBytes == Integer.BYTES ? cells : toCounters(cells, grid, in), total);
  }

  /** Converts little-endian cells of another size, which keeps every estimate. */
  private static byte[] toCounters(byte[] cells, Grid grid, ModuleInput in) throws IOException {
    if (counterBytes(grid) > SketchLimits.MAX_BYTES) {
      throw new UnknownEncodingException("the sketch is too large with cells of 4 bytes");
    }
    in.reserve(heapBytes(grid));
    byte[] counters = new byte[(int) counterBytes(grid)];
    int cellBytes = (int) (cells.length / grid.cells());
    for (int at = 0; at < cells.length; at++) {
      if (at % cellBytes < Integer.BYTES) {
        counters[at / cellBytes * Integer.BYTES + at % cellBytes] = cells[at];
      } else if (cells[at] != 0) {
        throw new UnknownEncodingException("a counter exceeds " + Grid.MAX_COUNT);
      }
    }
    return counters;
  }
}
