package io.engramdb.node.search.index;

import static io.engramdb.node.search.HeapMeasurement.usedHeap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChildJvm;
import io.engramdb.node.search.model.Content;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The memory of an index is known, proportional to its documents, and returned. */
@NullMarked
class IndexMemoryTest {
  private static final String ALL_FIELDS = "id TAG shop TAG kind TAG n NUMERIC p GEO t TEXT";

  private final Random random = new Random(1);

  @Test
  void updatesAddNothingAndRemovalsReturnIt() {
    churn(1500);
  }

  @Tag("long")
  @Test
  void updatesOfManyDocumentsAddNothing() {
    churn(40_000);
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(
      strings = {"absent TAG", "id TAG", "shop TAG kind TAG", "n NUMERIC p GEO", ALL_FIELDS})
  void heapBytesEqualsTheHeap(String schema) throws Exception {
    new ChildJvm(IndexMemoryTest.class).arguments(schema).run();
  }

  public static void main(String[] arguments) {
    new IndexMemoryTest().compareWithHeap(arguments[0]);
  }

  private void compareWithHeap(String schema) {
    fill(create(schema), 100);
    long before = usedHeap();
    TestIndex tested = create(schema);
    fill(tested, 70_000);
    long used = usedHeap() - before;
    assertEquals((double) used, (double) tested.index.heapBytes(), used / 10.0);
    assertTrue(!schema.startsWith("absent") || used < 80L * tested.index.size());
  }

  @Tag("long")
  @Test
  void tenTimesTheDocumentsTakeAtMostTwelveTimesTheMemory() {
    TestIndex tested = create(ALL_FIELDS);
    fill(tested, 10_000);
    long small = tested.index.heapBytes();
    fill(tested, 100_000);
    assertTrue(tested.index.heapBytes() <= 12 * small);
  }

  private void churn(int count) {
    TestIndex tested = create(ALL_FIELDS);
    long empty = tested.index.heapBytes();
    assertTrue(empty < 16 << 10, () -> empty + " bytes when empty");
    long estimate = fill(tested, count);
    long full = tested.index.heapBytes();
    assertTrue(estimate > full / 2 && estimate < 3 * full, () -> estimate + " for " + full);
    for (int round = 0; round < 3; round++) {
      for (int i = round; i < count; i += 3) {
        tested.index.remove(Bytes.utf8(key(i)));
      }
      fill(tested, count);
    }
    assertEquals((double) full, (double) tested.index.heapBytes(), full / 10.0);
    for (int i = 0; i < count; i++) {
      tested.index.remove(Bytes.utf8(key(i)));
    }
    assertEquals((double) empty, (double) tested.index.heapBytes(), 16 << 10);
  }

  private static TestIndex create(String schema) {
    return new TestIndex("i PREFIX 1 doc: SCHEMA " + schema);
  }

  /** Returns the sum of the estimates. */
  private long fill(TestIndex tested, int count) {
    long estimate = 0;
    for (int i = 0; i < count; i++) {
      Content content =
          TestIndex.hash(
              "id", new UUID(random.nextLong(), random.nextLong()),
              "shop", "Shop " + random.nextInt(500),
              "kind", "a" + random.nextInt(3) + ",b" + random.nextInt(30),
              "n", random.nextInt(1_000_000),
              "p", random.nextInt(180) + "," + random.nextInt(90),
              "t", "w" + random.nextInt(100) + " w" + random.nextInt(1000));
      estimate += tested.index.estimateBytes(content, false);
      tested.put(key(i), content, false);
    }
    return estimate;
  }

  private static String key(int number) {
    return "doc:" + (100_000 + number);
  }
}
