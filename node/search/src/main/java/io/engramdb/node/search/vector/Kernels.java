package io.engramdb.node.search.vector;

import io.engramdb.node.search.model.FieldType.ElementType;

/**
 * The inner loops of all distances, in plain Java. {@link SimdKernels} overrides the frequent ones.
 * Sums over blobs are doubles, so their order does not affect a result that is rounded to a float.
 */
class Kernels {
  static final int WIDEST_CODE_ALIGNMENT = 64;

  /** The length of a code must be a multiple of this. */
  int codeAlignment() {
    return 1;
  }

  /** The dot product of the bytes from an offset to the end. No byte may be -128. */
  int codeDot(byte[] a, byte[] b, int from) {
    int sum = 0;
    for (int i = from; i < a.length; i++) {
      sum += a[i] * b[i];
    }
    return sum;
  }

  double dot(ElementType type, byte[] a, byte[] b, int dimensions) {
    double sum = 0;
    for (int i = 0; i < dimensions; i++) {
      sum += Elements.get(type, a, i) * Elements.get(type, b, i);
    }
    return sum;
  }

  double squaredDistance(ElementType type, byte[] a, byte[] b, int dimensions) {
    double sum = 0;
    for (int i = 0; i < dimensions; i++) {
      double difference = Elements.get(type, a, i) - Elements.get(type, b, i);
      sum += difference * difference;
    }
    return sum;
  }

  double cosine(ElementType type, byte[] a, byte[] b, int dimensions) {
    double ab = 0;
    double aa = 0;
    double bb = 0;
    for (int i = 0; i < dimensions; i++) {
      double x = Elements.get(type, a, i);
      double y = Elements.get(type, b, i);
      ab += x * y;
      aa += x * x;
      bb += y * y;
    }
    return cosineOf(ab, aa, bb);
  }

  /** The cosine from three dot products: exactly 1 for equal vectors, and 0 for a zero vector. */
  static double cosineOf(double ab, double aa, double bb) {
    double product = aa * bb;
    boolean inRange = product >= Double.MIN_NORMAL && product <= Double.MAX_VALUE;
    double lengths = inRange ? Math.sqrt(product) : Math.sqrt(aa) * Math.sqrt(bb);
    return lengths == 0 ? 0 : Math.clamp(ab / lengths, -1.0, 1.0);
  }
}
