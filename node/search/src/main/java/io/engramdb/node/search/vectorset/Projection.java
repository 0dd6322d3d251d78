package io.engramdb.node.search.vectorset;

import io.engramdb.node.base.HeapCost;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** The matrix of REDUCE. An imported set may have any matrix. Immutable. */
final class Projection {
  /** Of a matrix that VADD creates. */
  static final long MAX_BYTES = 64 << 20;

  /** By columns, so that the compiler vectorizes the rows' sums without reordering any of them. */
  private final float[][] columns;

  private Projection(Shape shape) {
    columns = new float[shape.inputDimensions()][shape.dimensions()];
  }

  static long heapBytes(Shape shape) {
    long columnBytes = HeapCost.ofArray((long) Float.BYTES * shape.dimensions()) + Integer.BYTES;
    return columnBytes * shape.inputDimensions();
  }

  /** The first rows of a Hadamard matrix, as in Redis 8.8. */
  static Projection standard(Shape shape) {
    Projection projection = new Projection(shape);
    float entry = (float) (1 / Math.sqrt(shape.inputDimensions()));
    for (int column = 0; column < shape.inputDimensions(); column++) {
      for (int row = 0; row < shape.dimensions(); row++) {
        projection.columns[column][row] = Integer.bitCount(row & column) % 2 == 0 ? entry : -entry;
      }
    }
    return projection;
  }

  /** Reads what {@link #rows} returns. */
  static Projection of(Shape shape, byte[] rows) throws IOException {
    if (rows.length != shape.matrixBytes()) {
      throw new IOException("the projection has the wrong size");
    }
    Projection projection = new Projection(shape);
    ByteBuffer entries = ByteBuffer.wrap(rows).order(ByteOrder.LITTLE_ENDIAN);
    for (int row = 0; row < shape.dimensions(); row++) {
      for (float[] column : projection.columns) {
        column[row] = entries.getFloat();
      }
    }
    return projection;
  }

  byte[] rows() {
    int rowCount = columns[0].length;
    ByteBuffer entries =
        ByteBuffer.allocate(Float.BYTES * rowCount * columns.length).order(ByteOrder.LITTLE_ENDIAN);
    for (int row = 0; row < rowCount; row++) {
      for (float[] column : columns) {
        entries.putFloat(column[row]);
      }
    }
    return entries.array();
  }

  boolean hasMatrixOf(Projection other) {
    return Arrays.deepEquals(columns, other.columns);
  }

  float[] apply(float[] input) {
    float[] output = new float[columns[0].length];
    for (int i = 0; i < columns.length; i++) {
      float[] column = columns[i];
      float factor = input[i];
      for (int row = 0; row < output.length; row++) {
        output[row] += column[row] * factor;
      }
    }
    return output;
  }
}
