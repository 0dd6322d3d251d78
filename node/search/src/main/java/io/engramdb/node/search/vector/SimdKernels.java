package io.engramdb.node.search.vector;

import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.B2S;
import static jdk.incubator.vector.VectorOperators.F2D;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.XOR;

import io.engramdb.node.search.model.FieldType.ElementType;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/** Kernels on the Vector API, for any vector width. Only {@link KernelChoice} may load this. */
final class SimdKernels extends Kernels {
  private static final VectorSpecies<Byte> BYTES = ByteVector.SPECIES_PREFERRED;
  private static final VectorSpecies<Short> SHORTS = BYTES.withLanes(short.class);
  private static final VectorSpecies<Integer> INTS = BYTES.withLanes(int.class);
  private static final VectorSpecies<Double> DOUBLES = BYTES.withLanes(double.class);

  /** Becomes a full vector when its lanes are widened. */
  private static final VectorSpecies<Byte> HALF =
      BYTES.withShape(VectorShape.forBitSize(Math.max(64, BYTES.vectorBitSize() / 2)));

  private static final int SHORT_BIAS = 0x8000;

  static int vectorBits() {
    return BYTES.vectorBitSize();
  }

  @Override
  int codeAlignment() {
    return BYTES.length();
  }

  /**
   * Two products fit in a short. The shorts are summed in pairs, as ints: once whole, and once only
   * the upper ones, from which the sum of the lower ones follows. Those are made unsigned first, so
   * that they need no sign extension. Overflows cancel out.
   */
  @Override
  int codeDot(byte[] a, byte[] b, int from) {
    IntVector whole = IntVector.zero(INTS);
    IntVector upper = whole;
    for (int i = from; i < a.length; i += BYTES.length()) {
      ShortVector first = shorts(a, i).mul(shorts(b, i));
      ShortVector second = shorts(a, i + SHORTS.length()).mul(shorts(b, i + SHORTS.length()));
      IntVector pairs = first.add(second).reinterpretAsInts().lanewise(XOR, SHORT_BIAS);
      whole = whole.add(pairs);
      upper = upper.add(pairs.lanewise(ASHR, Short.SIZE));
    }
    int biased = whole.sub(upper.lanewise(LSHL, Short.SIZE)).add(upper).reduceLanes(ADD);
    return biased - (a.length - from) / Integer.BYTES * SHORT_BIAS;
  }

  @Override
  double dot(ElementType type, byte[] a, byte[] b, int dimensions) {
    if (type != ElementType.FLOAT32) {
      return super.dot(type, a, b, dimensions);
    }
    DoubleVector sums = DoubleVector.zero(DOUBLES);
    int tail = DOUBLES.loopBound(dimensions);
    for (int i = 0; i < tail; i += DOUBLES.length()) {
      sums = sums.add(floats(a, i).mul(floats(b, i)));
    }
    double sum = sums.reduceLanes(ADD);
    for (int i = tail; i < dimensions; i++) {
      sum += (double) Elements.float32(a, i) * Elements.float32(b, i);
    }
    return sum;
  }

  @Override
  double squaredDistance(ElementType type, byte[] a, byte[] b, int dimensions) {
    if (type != ElementType.FLOAT32) {
      return super.squaredDistance(type, a, b, dimensions);
    }
    DoubleVector sums = DoubleVector.zero(DOUBLES);
    int tail = DOUBLES.loopBound(dimensions);
    for (int i = 0; i < tail; i += DOUBLES.length()) {
      DoubleVector difference = floats(a, i).sub(floats(b, i));
      sums = sums.add(difference.mul(difference));
    }
    double sum = sums.reduceLanes(ADD);
    for (int i = tail; i < dimensions; i++) {
      double difference = (double) Elements.float32(a, i) - Elements.float32(b, i);
      sum += difference * difference;
    }
    return sum;
  }

  @Override
  double cosine(ElementType type, byte[] a, byte[] b, int dimensions) {
    if (type != ElementType.FLOAT32) {
      return super.cosine(type, a, b, dimensions);
    }
    DoubleVector abSums = DoubleVector.zero(DOUBLES);
    DoubleVector aaSums = abSums;
    DoubleVector bbSums = abSums;
    int tail = DOUBLES.loopBound(dimensions);
    for (int i = 0; i < tail; i += DOUBLES.length()) {
      DoubleVector x = floats(a, i);
      DoubleVector y = floats(b, i);
      abSums = abSums.add(x.mul(y));
      aaSums = aaSums.add(x.mul(x));
      bbSums = bbSums.add(y.mul(y));
    }
    double ab = abSums.reduceLanes(ADD);
    double aa = aaSums.reduceLanes(ADD);
    double bb = bbSums.reduceLanes(ADD);
    for (int i = tail; i < dimensions; i++) {
      double x = Elements.float32(a, i);
      double y = Elements.float32(b, i);
      ab += x * y;
      aa += x * x;
      bb += y * y;
    }
    return cosineOf(ab, aa, bb);
  }

  private static ShortVector shorts(byte[] code, int index) {
    return (ShortVector) ByteVector.fromArray(HALF, code, index).convertShape(B2S, SHORTS, 0);
  }

  private static DoubleVector floats(byte[] blob, int index) {
    return (DoubleVector)
        ByteVector.fromArray(HALF, blob, index * Float.BYTES)
            .reinterpretAsFloats()
            .convertShape(F2D, DOUBLES, 0);
  }
}
