package io.engramdb.node.search.vector;

import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.F2D;
import static jdk.incubator.vector.VectorOperators.LSHL;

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
  private static final VectorSpecies<Integer> INTS = BYTES.withLanes(int.class);
  private static final VectorSpecies<Double> DOUBLES = BYTES.withLanes(double.class);

  /** Holds as many floats as a full vector holds doubles. */
  private static final VectorSpecies<Byte> HALF =
      BYTES.withShape(VectorShape.forBitSize(Math.max(64, BYTES.vectorBitSize() / 2)));

  static int vectorBits() {
    return BYTES.vectorBitSize();
  }

  @Override
  int codeAlignment() {
    return BYTES.length();
  }

  /** Widens by shifts, which are cheaper than conversions. Two products fit in a short. */
  @Override
  int codeDot(byte[] a, byte[] b, int from) {
    IntVector sums = IntVector.zero(INTS);
    for (int i = from; i < a.length; i += BYTES.length()) {
      ShortVector x = ByteVector.fromArray(BYTES, a, i).reinterpretAsShorts();
      ShortVector y = ByteVector.fromArray(BYTES, b, i).reinterpretAsShorts();
      ShortVector high = x.lanewise(ASHR, 8).mul(y.lanewise(ASHR, 8));
      ShortVector low =
          x.lanewise(LSHL, 8).lanewise(ASHR, 8).mul(y.lanewise(LSHL, 8).lanewise(ASHR, 8));
      IntVector pairs = high.add(low).reinterpretAsInts();
      sums = sums.add(pairs.lanewise(ASHR, 16).add(pairs.lanewise(LSHL, 16).lanewise(ASHR, 16)));
    }
    return sums.reduceLanes(ADD);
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

  private static DoubleVector floats(byte[] blob, int index) {
    return (DoubleVector)
        ByteVector.fromArray(HALF, blob, index * Float.BYTES)
            .reinterpretAsFloats()
            .convertShape(F2D, DOUBLES, 0);
  }
}
