package io.engramdb.node.base;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.NullMarked;

/**
 * The size of a reference: four bytes in a heap below 32 GB, and eight in a larger one. Classes
 * state their size for compressed references, and add {@link #widening}.
 */
@NullMarked
public final class ReferenceWidth {
  /** The JVM sets this property only while it compresses references. */
  public static final int BYTES =
      System.getProperty("java.vm.compressedOopsMode") == null ? Long.BYTES : Integer.BYTES;

  /** What a reference takes beyond a compressed one. */
  public static final int EXTRA_BYTES = BYTES - Integer.BYTES;

  private static final int HEADER_BYTES = 8;

  private ReferenceWidth() {}

  /** What one object of each class takes beyond its size with compressed references. */
  public static int widening(Class<?>... classes) {
    int bytes = 0;
    for (int i = 0; i < classes.length && EXTRA_BYTES > 0; i++) {
      bytes += instanceBytes(classes[i], BYTES) - instanceBytes(classes[i], Integer.BYTES);
    }
    return bytes;
  }

  private static int instanceBytes(Class<?> type, int referenceBytes) {
    int bytes = HEADER_BYTES;
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      for (Field field : each.getDeclaredFields()) {
        bytes += Modifier.isStatic(field.getModifiers()) ? 0 : fieldBytes(field, referenceBytes);
      }
    }
    return Math.ceilDiv(bytes, Long.BYTES) * Long.BYTES;
  }

  private static int fieldBytes(Field field, int referenceBytes) {
    return switch (field.getType().getName()) {
      case "long", "double" -> Long.BYTES;
      case "int", "float" -> Integer.BYTES;
      case "short", "char" -> Short.BYTES;
      case "byte", "boolean" -> Byte.BYTES;
      default -> referenceBytes;
    };
  }
}
