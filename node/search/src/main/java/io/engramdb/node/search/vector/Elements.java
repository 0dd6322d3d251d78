package io.engramdb.node.search.vector;

import io.engramdb.node.search.model.FieldType.ElementType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Reads and writes the little-endian elements of a blob. */
final class Elements {
  private static final VarHandle SHORT = view(short[].class);
  private static final VarHandle FLOAT = view(float[].class);
  private static final VarHandle DOUBLE = view(double[].class);

  private Elements() {}

  static VarHandle view(Class<?> arrayType) {
    return MethodHandles.byteArrayViewVarHandle(arrayType, ByteOrder.LITTLE_ENDIAN);
  }

  static double get(ElementType type, byte[] blob, int index) {
    // The compiler moves this test out of a loop, which it cannot do with the switch.
    return type == ElementType.FLOAT32 ? float32(blob, index) : getAny(type, blob, index);
  }

  static float float32(byte[] blob, int index) {
    return (float) FLOAT.get(blob, index * Float.BYTES);
  }

  private static double getAny(ElementType type, byte[] blob, int index) {
    return switch (type) {
      case FLOAT32 -> float32(blob, index);
      case FLOAT64 -> (double) DOUBLE.get(blob, index * Double.BYTES);
      case FLOAT16 -> Float.float16ToFloat((short) SHORT.get(blob, index * Short.BYTES));
      case BFLOAT16 -> Float.intBitsToFloat((short) SHORT.get(blob, index * Short.BYTES) << 16);
      case INT8 -> blob[index];
      case UINT8 -> Byte.toUnsignedInt(blob[index]);
    };
  }

  /** Rounds to a floating-point type, and returns whether the type can hold the value. */
  static boolean set(ElementType type, byte[] blob, int index, double value) {
    int offset = index * type.bytes();
    switch (type) {
      case FLOAT32 -> FLOAT.set(blob, offset, (float) value);
      case FLOAT64 -> DOUBLE.set(blob, offset, value);
      case FLOAT16 -> SHORT.set(blob, offset, Float.floatToFloat16((float) value));
      case BFLOAT16 -> SHORT.set(blob, offset, toBfloat16((float) value));
      case INT8, UINT8 -> blob[offset] = (byte) (int) value;
    }
    double stored = getAny(type, blob, index);
    return type.bytes() == 1 ? stored == value : Double.isFinite(stored);
  }

  /** Rounds to the nearest value, and a tie to the even one. */
  private static short toBfloat16(float value) {
    int bits = Float.floatToIntBits(value);
    return (short) ((bits + 0x7fff + ((bits >>> 16) & 1)) >>> 16);
  }
}
