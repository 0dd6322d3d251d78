package io.engramdb.node.search.vector;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.FieldType.ElementType;
import io.engramdb.node.search.model.FieldType.Metric;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The distances of one field. A vector's <i>blob</i> has its original elements, and its <i>code</i>
 * has them as int8, after a header: the scale, the sum of the squared bytes, and the length of the
 * rounding error. Under COSINE the code describes the unit vector. With few dimensions the blob
 * serves as the code.
 *
 * <p>The error bounds the true distance from below, so scans on codes are exact. It also shows when
 * two codes are too coarse to compare, as with data that lie far from the origin.
 */
final class Space extends Geometry {
  private static final int MIN_QUANTIZED_DIMENSIONS = 16;
  private static final int LARGEST_BYTE = 127;
  private static final int SCALE = 0;
  private static final int SQUARES = 4;
  private static final int ERROR = 8;
  private static final int HEADER_BYTES = 12;
  private static final VarHandle INT = Elements.view(int[].class);
  private static final VarHandle FLOAT = Elements.view(float[].class);

  /** Codes are trusted if they are this many times farther apart than their errors are long. */
  private static final double TRUSTED_ERRORS = 8;

  /** Added to the error, relative to the length. Covers the rounding of floats and of sums. */
  private static final double ERROR_MARGIN = 1e-6;

  private static final long HASH_MULTIPLIER = 0x9e3779b97f4a7c15L;

  private final Kernels kernels;
  private final ElementType elementType;
  private final Metric metric;
  private final int dimensions;
  private final int blobBytes;
  private final boolean quantized;
  private final int codeBytes;

  Space(FieldType.Vector type, Kernels kernels) {
    this.kernels = kernels;
    elementType = type.elementType();
    metric = type.metric();
    dimensions = type.dimensions();
    blobBytes = type.blobBytes();
    quantized = dimensions >= MIN_QUANTIZED_DIMENSIONS;
    codeBytes = quantized ? codeBytes(dimensions, kernels.codeAlignment()) : blobBytes;
  }

  private static int codeBytes(int dimensions, int alignment) {
    return HEADER_BYTES + Math.ceilDiv(dimensions, alignment) * alignment;
  }

  @Override
  int codeBytes() {
    return codeBytes;
  }

  static long codeHeapBytes(int dimensions, int alignment) {
    return dimensions < MIN_QUANTIZED_DIMENSIONS
        ? 0
        : HeapCost.ofArray(codeBytes(dimensions, alignment));
  }

  @Override
  long codeHeapBytes() {
    return codeHeapBytes(dimensions, kernels.codeAlignment());
  }

  @Override
  long blobHeapBytes() {
    return HeapCost.ofArray(blobBytes);
  }

  /** Only a query may be the zero vector under COSINE; its distance to everything is 1. */
  PreparedVector prepare(byte[] blob, boolean shared, boolean isQuery)
      throws InvalidVectorException {
    if (blob.length != blobBytes) {
      throw new InvalidVectorException(
          String.format(
              Locale.ROOT,
              "vector blob size (%d) does not match index's expected size (%d)",
              blob.length,
              blobBytes));
    }
    double squares = kernels.dot(elementType, blob, blob, dimensions);
    if (!Double.isFinite(squares)) {
      throw new InvalidVectorException(
          InvalidVectorException.Kind.NOT_FINITE,
          "vector has an element that is NaN, infinite or too large");
    }
    if (metric == Metric.COSINE && squares < Double.MIN_NORMAL && !isQuery) {
      throw new InvalidVectorException(
          InvalidVectorException.Kind.ZERO, "vector has length zero, so it has no cosine distance");
    }
    double largest = largest(blob);
    byte[] code = quantized ? quantize(blob, largest, Math.sqrt(squares)) : blob;
    return new PreparedVector(blob, code, hash(blob, largest), shared);
  }

  private double largest(byte[] blob) {
    double largest = 0;
    for (int i = 0; i < dimensions; i++) {
      double magnitude = Math.abs(Elements.get(elementType, blob, i));
      if (magnitude > largest) {
        largest = magnitude;
      }
    }
    return largest;
  }

  private byte[] quantize(byte[] blob, double largest, double length) {
    double factor = metric == Metric.COSINE && length > 0 ? 1 / length : 1;
    float scale = (float) (largest * factor / LARGEST_BYTE);
    if (scale < Float.MIN_NORMAL || scale > Float.MAX_VALUE) {
      // The code stays zero, and the whole vector is its error.
      scale = 0;
    }
    double inverse = scale == 0 ? 0 : 1.0 / scale;
    byte[] code = new byte[codeBytes];
    int squares = 0;
    double squaredError = 0;
    for (int i = 0; i < dimensions; i++) {
      double element = Elements.get(elementType, blob, i) * factor;
      double steps = Math.rint(element * inverse);
      double error = element - steps * scale;
      int value = (int) steps;
      code[HEADER_BYTES + i] = (byte) value;
      squares += value * value;
      squaredError += error * error;
    }
    double error = Math.sqrt(squaredError) + ERROR_MARGIN * length * factor;
    FLOAT.set(code, SCALE, scale);
    INT.set(code, SQUARES, squares);
    FLOAT.set(code, ERROR, Math.nextUp((float) error));
    return code;
  }

  /** Equivalent vectors have the same hash. It is stored in graph files. */
  private long hash(byte[] blob, double largest) {
    long hash = dimensions;
    for (int i = 0; i < dimensions; i++) {
      hash = (hash + Double.doubleToRawLongBits(canonical(blob, i, largest))) * HASH_MULTIPLIER;
      hash ^= hash >>> 29;
    }
    return hash;
  }

  /** Whether two vectors are equal or, under COSINE, point in the same direction. */
  @Override
  boolean equivalent(byte[] a, byte[] b) {
    if (Arrays.equals(a, b)) {
      return true;
    }
    double largestA = largest(a);
    double largestB = largest(b);
    for (int i = 0; i < dimensions; i++) {
      if (canonical(a, i, largestA) != canonical(b, i, largestB)) {
        return false;
      }
    }
    return true;
  }

  private double canonical(byte[] blob, int index, double largest) {
    double element = Elements.get(elementType, blob, index);
    // Adding zero removes the sign of a negative zero.
    return (metric == Metric.COSINE && largest > 0 ? element / largest : element) + 0.0;
  }

  double exact(byte[] a, byte[] b) {
    return switch (metric) {
      case L2 -> kernels.squaredDistance(elementType, a, b, dimensions);
      case IP -> 1 - kernels.dot(elementType, a, b, dimensions);
      case COSINE -> 1 - kernels.cosine(elementType, a, b, dimensions);
    };
  }

  /** Rounds a distance to the precision in which it is reported and compared. */
  double round(double distance) {
    float rounded = (float) distance;
    return elementType == ElementType.FLOAT64 || Float.isInfinite(rounded) ? distance : rounded;
  }

  /** Reads the blobs only if it must. */
  @Override
  double estimate(byte[] code, byte[] blob, byte[] other, Nodes nodes, int node) {
    if (!quantized) {
      return exact(code, other);
    }
    double dot = dot(code, other);
    double squared = squaredLength(code) + squaredLength(other) - 2 * dot;
    double trusted = TRUSTED_ERRORS * (error(code) + error(other));
    if (squared < trusted * trusted) {
      byte @Nullable [] otherBlob = nodes.blob(node);
      if (otherBlob != null) {
        return exact(blob, otherBlob);
      }
    }
    return metric == Metric.IP ? 1 - dot : fromSquared(squared);
  }

  /** A value that the exact distance of two vectors is not below, from their codes. */
  double lowerBound(byte[] a, byte[] b) {
    if (!quantized) {
      return exact(a, b);
    }
    double dot = dot(a, b);
    double errorA = error(a);
    double errorB = error(b);
    if (metric == Metric.IP) {
      double error =
          errorA * (Math.sqrt(squaredLength(b)) + errorB) + errorB * Math.sqrt(squaredLength(a));
      return Double.isFinite(error) ? 1 - (dot + error) : -Double.MAX_VALUE;
    }
    double gap = Math.sqrt(squaredLength(a) + squaredLength(b) - 2 * dot) - errorA - errorB;
    return gap > 0 ? fromSquared(gap * gap) : 0;
  }

  /** For unit vectors, 1 - cos is half the squared distance. */
  private double fromSquared(double squared) {
    return metric == Metric.COSINE ? squared / 2 : squared;
  }

  private double dot(byte[] a, byte[] b) {
    return scale(a) * scale(b) * kernels.codeDot(a, b, HEADER_BYTES);
  }

  private static double squaredLength(byte[] code) {
    double scale = scale(code);
    return scale * scale * (int) INT.get(code, SQUARES);
  }

  private static double scale(byte[] code) {
    return (float) FLOAT.get(code, SCALE);
  }

  private static double error(byte[] code) {
    return (float) FLOAT.get(code, ERROR);
  }
}
