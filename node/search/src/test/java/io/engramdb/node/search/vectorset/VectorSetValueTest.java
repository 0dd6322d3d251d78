package io.engramdb.node.search.vectorset;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.search.vector.CodeSpace.Quantization;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class VectorSetValueTest {
  private final Random random = new Random(67);

  private Element element(Shape shape, int number) {
    float[] vector = new float[shape.dimensions()];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    float norm = VectorArgument.norm(vector);
    byte[] name = ("element:" + number).getBytes(US_ASCII);
    return new Element(name, shape.space().encode(vector, norm), norm, Element.NO_ATTRIBUTES);
  }

  private VectorSetValue set(Shape shape, int size) {
    VectorSetValue set = new VectorSetValue(shape, null, List.of(element(shape, 0)));
    for (int number = 1; number < size; number++) {
      set.put(element(shape, number), null);
    }
    return set;
  }

  @Test
  void aVectorOf128BytesTakesAtMost450() {
    long bytes = set(new Shape(Quantization.INT8, 128, 0, 16), 10_000).sizeBytes() / 10_000;
    assertTrue(bytes <= 450, bytes + " bytes");
  }

  @Test
  void aSetThatHasShrunkGetsASmallGraph() {
    VectorSetValue set = set(new Shape(Quantization.INT8, 4, 0, 4), 1140);
    while (set.needsUpkeep()) {
      set.upkeep();
    }
    while (set.size() > 280) {
      set.remove(set.root().get(random.nextInt(set.size())));
    }
    set.upkeep();
    assertTrue(requireNonNull(set.graph()).nodes.end() <= 280);
  }
}
