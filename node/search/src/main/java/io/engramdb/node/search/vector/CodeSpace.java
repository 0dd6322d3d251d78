package io.engramdb.node.search.vector;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.model.FieldType.ElementType;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The cosine distances of unit vectors of which only a <i>code</i> is kept. A code contains the
 * <i>packed</i> components, which are those of a Redis vector set, bit for bit. An INT8 code has
 * the range before them, and zeros after them for the widest SIMD kernel.
 */
public final class CodeSpace extends Geometry {

  /** How a component is stored. */
  public enum Quantization {
    FLOAT32,
    /** In 127ths of the <i>range</i>, which is the largest magnitude of the vector. */
    INT8,
    /** One bit, which is set if the component is positive. */
    BINARY
  }

  private static final int LARGEST_BYTE = 127;
  private static final VarHandle FLOAT = Elements.view(float[].class);
  private static final VarHandle LONG = Elements.view(long[].class);

  private final Quantization quantization;
  private final int dimensions;

  public CodeSpace(Quantization quantization, int dimensions) {
    this.quantization = quantization;
    this.dimensions = dimensions;
  }

  /** Where the packed components begin in a code. */
  public int packedOffset() {
    return quantization == Quantization.INT8 ? Float.BYTES : 0;
  }

  public int packedBytes() {
    return switch (quantization) {
      case FLOAT32 -> dimensions * Float.BYTES;
      case INT8 -> dimensions;
      case BINARY -> Math.ceilDiv(dimensions, Long.SIZE) * Long.BYTES;
    };
  }

  @Override
  public int codeBytes() {
    int alignment = quantization == Quantization.INT8 ? Kernels.WIDEST_CODE_ALIGNMENT : 1;
    return packedOffset() + Math.ceilDiv(packedBytes(), alignment) * alignment;
  }

  /** Quantizes a vector after dividing it by its length, in the float arithmetic of Redis. */
  public byte[] encode(float[] vector, float length) {
    byte[] code = new byte[codeBytes()];
    switch (quantization) {
      case FLOAT32 -> {
        for (int i = 0; i < dimensions; i++) {
          FLOAT.set(code, i * Float.BYTES, vector[i] / length);
        }
      }
      case INT8 -> encodeBytes(vector, length, code);
      case BINARY -> {
        for (int i = 0; i < dimensions; i++) {
          code[i / Byte.SIZE] |= (byte) (vector[i] > 0 ? 1 << (i % Byte.SIZE) : 0);
        }
      }
    }
    return code;
  }

  private static void encodeBytes(float[] vector, float length, byte[] code) {
    float largest = 0;
    for (float component : vector) {
      largest = Math.max(largest, Math.abs(component));
    }
    float range = largest / length;
    float factor = range == 0 ? 0 : LARGEST_BYTE / range;
    FLOAT.set(code, 0, range);
    for (int i = 0; i < vector.length; i++) {
      float steps = vector[i] / length * factor;
      // A half is rounded away from zero.
      code[Float.BYTES + i] = (byte) (int) (steps + Math.copySign(0.5, steps));
    }
  }

  /** Returns the code of packed components, which may be the same array; null if they are none. */
  public byte @Nullable [] codeOf(byte[] packed, float range) {
    if (packed.length != packedBytes()) {
      return null;
    }
    if (quantization != Quantization.INT8) {
      return packed;
    }
    for (byte component : packed) {
      if (component < -LARGEST_BYTE) {
        return null;
      }
    }
    byte[] code = new byte[codeBytes()];
    FLOAT.set(code, 0, range);
    System.arraycopy(packed, 0, code, Float.BYTES, packed.length);
    return code;
  }

  /** Is 0 unless the code is INT8. */
  public float range(byte[] code) {
    return quantization == Quantization.INT8 ? (float) FLOAT.get(code, 0) : 0;
  }

  /** A component of the vector that had this length. A bit gives 1 or -1 whatever the length. */
  public float component(byte[] code, int index, float length) {
    return switch (quantization) {
      case FLOAT32 -> Elements.float32(code, index) * length;
      case INT8 -> code[Float.BYTES + index] * range(code) / LARGEST_BYTE * length;
      case BINARY -> ((code[index / Byte.SIZE] >> (index % Byte.SIZE)) & 1) == 1 ? 1 : -1;
    };
  }

  /** 1 - cos, or twice the share of differing bits; from 0 to 2. */
  public float distance(byte[] a, byte[] b) {
    float distance;
    if (quantization == Quantization.INT8) {
      float scale = range(a) * range(b) * (1f / (LARGEST_BYTE * LARGEST_BYTE));
      distance = 1 - scale * KernelChoice.BEST.codeDot(a, b, Float.BYTES);
    } else if (quantization == Quantization.FLOAT32) {
      distance = (float) (1 - KernelChoice.BEST.dot(ElementType.FLOAT32, a, b, dimensions));
    } else {
      distance = 2f * differingBits(a, b) / dimensions;
    }
    // An imported vector may hold NaN, which ranks last.
    return distance < 0 ? 0 : distance <= 2 ? distance : 2;
  }

  private static int differingBits(byte[] a, byte[] b) {
    int bits = 0;
    for (int at = 0; at < a.length; at += Long.BYTES) {
      bits += Long.bitCount((long) LONG.get(a, at) ^ (long) LONG.get(b, at));
    }
    return bits;
  }

  @Override
  long codeHeapBytes() {
    return 0;
  }

  @Override
  public long blobHeapBytes() {
    return HeapCost.ofArray(codeBytes());
  }

  @Override
  boolean equivalent(byte[] a, byte[] b) {
    return Arrays.equals(a, b);
  }

  @Override
  double estimate(byte[] code, byte[] blob, byte[] other, Nodes nodes, int node) {
    return distance(code, other);
  }
}
