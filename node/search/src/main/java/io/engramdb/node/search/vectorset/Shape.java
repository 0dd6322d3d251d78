package io.engramdb.node.search.vectorset;

import io.engramdb.node.search.vector.CodeSpace;
import io.engramdb.node.search.vector.CodeSpace.Quantization;

/**
 * What all vectors of a set have in common.
 *
 * @param inputDimensions those before the projection of REDUCE; 0 without one
 */
record Shape(Quantization quantization, int dimensions, int inputDimensions, int m) {
  static final int MAX_DIMENSIONS = 65_536;
  static final int MIN_M = 4;
  static final int MAX_M = 4096;

  /** More links hardly improve the results, and one step of linking grows with their cube. */
  private static final int MAX_GRAPH_M = 64;

  CodeSpace space() {
    return new CodeSpace(quantization, dimensions);
  }

  int graphM() {
    return Math.min(m, MAX_GRAPH_M);
  }

  /** The highest level on which a graph of this size can expect a node. */
  int usualTopLevel(int size) {
    return size < graphM() ? 0 : 1 + usualTopLevel(size / graphM());
  }

  /** The name in VINFO and VEMB. */
  String quantizationName() {
    return switch (quantization) {
      case FLOAT32 -> "f32";
      case INT8 -> "int8";
      case BINARY -> "bin";
    };
  }

  /** The size of the projection's matrix. */
  long matrixBytes() {
    return (long) Float.BYTES * dimensions * inputDimensions;
  }
}
