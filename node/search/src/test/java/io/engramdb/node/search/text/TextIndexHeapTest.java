package io.engramdb.node.search.text;

import static io.engramdb.node.search.HeapMeasurement.usedHeap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChildJvm;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.schema.SchemaParser;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the index's own figure with the heap of the JVM. */
@Tag("long")
class TextIndexHeapTest {
  private static final int DOCUMENTS = 30_000;

  private final Random random = new Random(1);

  @Test
  void reportsItsHeapWhileItGrowsChangesAndShrinks() throws Exception {
    new ChildJvm(TextIndexHeapTest.class).run();
  }

  public static void main(String[] arguments) {
    new TextIndexHeapTest().compareWithHeap();
  }

  private void compareWithHeap() {
    // The first assertion opens JUnit's jars, whose directories stay on the heap.
    assertTrue(newIndex().heapBytes() < 2048);
    // This fills the cache of stems, which belongs to no index.
    fill(newIndex(), DOCUMENTS);
    long baseline = usedHeap();
    TextIndex index = newIndex();

    fill(index, DOCUMENTS);
    long built = index.heapBytes();
    assertEquals(1, (double) (usedHeap() - baseline) / built, 0.1);

    fill(index, DOCUMENTS);
    fill(index, DOCUMENTS);
    assertEquals(1, (double) (usedHeap() - baseline) / index.heapBytes(), 0.1);
    assertEquals(1, (double) index.heapBytes() / built, 0.1);

    for (int document = 0; document < DOCUMENTS; document++) {
      if (document % 4 != 0) {
        index.remove(document);
      }
    }
    assertEquals(1, (double) (usedHeap() - baseline) / index.heapBytes(), 0.1);
    assertTrue(index.heapBytes() < 0.45 * built, index.heapBytes() + " of " + built);
  }

  private static TextIndex newIndex() {
    return new TextIndex(SchemaParser.parse("idx SCHEMA title TEXT body TEXT"));
  }

  private void fill(TextIndex index, int count) {
    for (int document = 0; document < count; document++) {
      index.put(document, index.analyze(field -> text(3 + 9 * field), Language.ENGLISH));
    }
  }

  /** The words follow Zipf's law. */
  private List<Bytes> text(int words) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < words; i++) {
      int rank = (int) Math.pow(200_000, random.nextDouble());
      text.append("wor").append(Integer.toString(rank, 36)).append(rank % 3 == 0 ? "ing " : " ");
    }
    return List.of(Bytes.utf8(text.toString()));
  }
}
