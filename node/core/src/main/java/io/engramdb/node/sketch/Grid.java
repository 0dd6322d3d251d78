package io.engramdb.node.sketch;

import static io.engramdb.node.sketch.Stored.check;
import static io.engramdb.node.sketch.Stored.inRange;

import io.engramdb.node.base.MurmurHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The dimensions of a count-min sketch or top-k, in which an item has one cell in each row. The
 * cells are kept in their stored form: unsigned 32-bit numbers, little-endian, row by row.
 */
public record Grid(int width, int depth) {
  public static final long MAX_COUNT = 0xffff_ffffL;

  /** Makes a grid too large for any value, while its size still fits a long. */
  private static final long MAX_SIDE = 1 << 29;

  /** For one cell of an item, besides hashing its bytes. */
  private static final int CELL_STEPS = 16;

  private static final VarHandle NUMBERS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  /** Takes any positive dimensions. The caller must check the size. */
  public static Grid of(long width, long depth) {
    return new Grid((int) Math.min(width, MAX_SIDE), (int) Math.min(depth, MAX_SIDE));
  }

  public static Grid load(ModuleInput in) throws IOException {
    long width = inRange(in.readLong(), 1, MAX_SIDE, "width");
    return of(width, inRange(in.readLong(), 1, MAX_SIDE, "depth"));
  }

  public byte[] loadCells(ModuleInput in, int cellBytes) throws IOException {
    byte[] table = in.readString();
    check(table.length == cells() * cellBytes, "the cells do not match the width and depth");
    return table;
  }

  public void save(ModuleOutput out) {
    out.writeLong(width);
    out.writeLong(depth);
  }

  public long cells() {
    return (long) width * depth;
  }

  /** The index of the cell that the item at this word has in a row. */
  public int cell(int row, Args args, int word) {
    int hash = MurmurHash.hash32(args.array(), args.offset(word), args.length(word), row);
    return row * width + Integer.remainderUnsigned(hash, width);
  }

  /** The work of visiting the cells of every {@code stride}th word from the first on. */
  public double steps(Args args, int first, int stride) {
    double steps = 0;
    for (int word = first; word < args.count(); word += stride) {
      steps += CELL_STEPS + args.length(word) / 2.0;
    }
    return steps * depth;
  }

  public static long get(byte[] table, int index) {
    return Integer.toUnsignedLong((int) NUMBERS.get(table, index * Integer.BYTES));
  }

  public static void set(byte[] table, int index, long number) {
    NUMBERS.set(table, index * Integer.BYTES, (int) number);
  }
}
