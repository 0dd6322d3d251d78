package io.engramdb.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.engramdb.node.search.model.FieldType.ElementType;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KernelsTest {
  private static final ElementType FLOAT32 = ElementType.FLOAT32;

  private final Kernels plain = new Kernels();
  private final Kernels simd = KernelChoice.BEST;
  private final Random random = new Random(1);

  @Test
  void theLaunchersFlagsSelectSimd() {
    assertInstanceOf(SimdKernels.class, simd);
  }

  @Test
  void floatKernelsAgreeForEveryTail() {
    for (int dimensions = 1; dimensions <= 70; dimensions++) {
      byte[] a = floats(dimensions);
      byte[] b = floats(dimensions);
      assertEquals(
          plain.dot(FLOAT32, a, b, dimensions), simd.dot(FLOAT32, a, b, dimensions), 1e-12);
      assertEquals(
          plain.squaredDistance(FLOAT32, a, b, dimensions),
          simd.squaredDistance(FLOAT32, a, b, dimensions),
          1e-12);
      assertEquals(
          plain.cosine(FLOAT32, a, b, dimensions), simd.cosine(FLOAT32, a, b, dimensions), 1e-12);
      assertEquals(1, simd.cosine(FLOAT32, a, a, dimensions));
    }
  }

  @Test
  void codeKernelsAgreeAndDoNotOverflow() {
    for (int length : new int[] {1, 2, 3, 12, 32_768 / simd.codeAlignment()}) {
      byte[] a = new byte[12 + length * simd.codeAlignment()];
      byte[] b = new byte[a.length];
      for (int i = 0; i < a.length; i++) {
        a[i] = (byte) random.nextInt(-127, 128);
        b[i] = (byte) random.nextInt(-127, 128);
      }
      assertEquals(plain.codeDot(a, b, 12), simd.codeDot(a, b, 12));
      Arrays.fill(a, (byte) -127);
      Arrays.fill(b, (byte) 127);
      assertEquals(127L * 127 * (a.length - 12), simd.codeDot(a, a, 12));
      assertEquals(-127L * 127 * (a.length - 12), simd.codeDot(a, b, 12));
    }
  }

  private byte[] floats(int dimensions) {
    byte[] blob = new byte[4 * dimensions];
    for (int i = 0; i < dimensions; i++) {
      Elements.set(FLOAT32, blob, i, random.nextGaussian());
    }
    return blob;
  }
}
