package io.engramdb.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.search.model.FieldType.Metric;
import io.engramdb.node.search.vector.Corpus.Found;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** Indexes that are large enough for queries to walk the graph. */
class GraphTest {
  private static final int SIZE = 3000;

  @Test
  @Tag("long")
  void replacingEveryVectorKeepsRecallAndMemory() {
    Corpus corpus = Corpus.hnsw(16, Metric.COSINE).fill(SIZE);
    List<byte[]> queries = corpus.queries(60);
    double recall = corpus.recall(queries, null);
    assertAtLeast(0.9, recall);
    long bytes = corpus.index.heapBytes();
    for (int step = 0; step < 2 * SIZE; step++) {
      corpus.put(step % SIZE, corpus.next());
      corpus.index.link();
    }
    assertAtLeast(recall - 0.03, corpus.linkAll().recall(queries, null));
    assertTrue(corpus.index.heapBytes() < 1.04 * bytes);
    corpus.documents.forEach(
        (document, blobs) ->
            assertEquals(List.of(new Found(document, 0)), corpus.nearest(blobs.get(0), 1, null)));
  }

  @Test
  @Tag("long")
  void dataFarFromTheOriginIsNavigatedByItsFloats() {
    Corpus corpus = Corpus.hnsw(16, Metric.L2);
    for (int document = 0; document < SIZE; document++) {
      corpus.put(document, corpus.gaussian(500, 1));
    }
    List<byte[]> queries = IntStream.range(0, 30).mapToObj(i -> corpus.gaussian(500, 1)).toList();
    assertAtLeast(0.9, corpus.linkAll().recall(queries, null));
  }

  @Test
  @Tag("long")
  void filtersRangesAndMassDeletion() {
    Corpus corpus = Corpus.hnsw(4, Metric.L2).fill(4 * SIZE);
    List<byte[]> queries = corpus.queries(10);
    assertAtLeast(0.97, corpus.recall(queries, RoaringBitmap.bitmapOfRange(0, 2 * SIZE)));
    assertEquals(1, corpus.recall(queries, RoaringBitmap.bitmapOfRange(0, 100)));
    byte[] query = queries.get(0);
    List<Found> all = corpus.truth(query, 4 * SIZE, null);
    for (int count : new int[] {1, 50, 5000}) {
      assertEquals(
          all.subList(0, count), corpus.within(query, all.get(count - 1).distance(), null));
    }
    assertEquals(all, corpus.nearest(query, 5 * SIZE, null));
    var farHalf = new RoaringBitmap();
    all.subList(2 * SIZE, 4 * SIZE).forEach(found -> farHalf.add(found.document()));
    assertAtLeast(0.9, corpus.recall(List.of(query), farHalf));

    long bytes = corpus.index.heapBytes();
    IntStream.range(0, 4 * SIZE).filter(i -> i % 5 != 4).forEach(corpus::remove);
    assertAtLeast(0.97, corpus.recall(queries, null));
    assertAtLeast(0.97, corpus.linkAll().recall(queries, null));
    assertTrue(corpus.index.heapBytes() < bytes / 2);
  }

  @Test
  void aGraphOfDeadNodesTakesNewOnes() {
    Corpus corpus = Corpus.hnsw(4, Metric.L2).fill(SIZE);
    for (int document = 0; document < SIZE; document++) {
      corpus.put(document, corpus.gaussian(5, 1));
    }
    List<byte[]> queries = IntStream.range(0, 20).mapToObj(i -> corpus.gaussian(5, 1)).toList();
    assertEquals(1, corpus.recall(queries, null));
    assertAtLeast(0.97, corpus.linkAll().recall(queries, null));
  }

  @Test
  void equalVectorsShareANode() {
    Corpus corpus = Corpus.hnsw(4, Metric.COSINE).fill(SIZE);
    corpus.put(5, corpus.documents.get(5).get(0).clone());
    assertFalse(corpus.index.needsLinking());
    for (int i = 1; i <= 5000; i++) {
      corpus.put(SIZE + i, corpus.blob(i, 2 * i, -i, 0));
    }
    assertEquals(1, corpus.index.unlinkedCount());
    corpus.linkAll().remove(SIZE + 1);
    byte[] query = corpus.blob(1, 2, -1, 0);
    assertEquals(corpus.truth(query, 20, null), corpus.nearest(query, 20, null));
    assertEquals(4999, corpus.within(query, 0, null).size());
  }

  @Test
  @Tag("long")
  void documentsWithManyVectorsCountOnce() {
    Corpus corpus = Corpus.hnsw(3, Metric.L2);
    for (int document = 0; document < 200; document++) {
      double centre = document;
      corpus.put(
          document,
          IntStream.range(0, 30)
              .mapToObj(i -> corpus.gaussian(centre, 0.1))
              .toArray(byte[][]::new));
    }
    assertEquals(1, corpus.linkAll().recall(List.of(corpus.blob(50, 50, 50)), null));
  }

  @Test
  void queriesBesideLinkingMissAndRepeatNothing() {
    Corpus corpus = Corpus.hnsw(2, Metric.L2).fill(2 * SIZE);
    for (int document = 0; document < SIZE; document++) {
      corpus.put(document, corpus.next());
    }
    List<byte[]> queries = corpus.queries(20);
    List<List<Found>> truths = queries.stream().map(q -> corpus.truth(q, 5, null)).toList();
    var linking = CompletableFuture.runAsync(corpus::linkAll, task -> new Thread(task).start());
    do {
      for (int i = 0; i < queries.size(); i++) {
        assertEquals(truths.get(i), corpus.nearest(queries.get(i), 5, null));
      }
    } while (!linking.isDone());
    linking.join();
  }

  static void assertAtLeast(double expected, double recall) {
    assertTrue(recall >= expected, "recall " + recall + " is below " + expected);
  }
}
