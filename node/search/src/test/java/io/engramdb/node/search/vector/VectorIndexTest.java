package io.engramdb.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.FieldType.Algorithm;
import io.engramdb.node.search.model.FieldType.ElementType;
import io.engramdb.node.search.model.FieldType.Metric;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.vector.Corpus.Found;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** What holds exactly: validation, scans and accounting. */
class VectorIndexTest {

  @Test
  void smallSetsEqualBruteForceUnderChanges() {
    for (ElementType elements : ElementType.values()) {
      for (Metric metric : Metric.values()) {
        changeAndCompare(corpus(Algorithm.HNSW, elements, 3, metric));
        changeAndCompare(corpus(Algorithm.HNSW, elements, 21, metric));
        changeAndCompare(corpus(Algorithm.FLAT, elements, 33, metric));
      }
    }
  }

  private static void changeAndCompare(Corpus corpus) {
    List<byte[]> common = corpus.queries(4);
    for (int step = 0; step < 120; step++) {
      int document = corpus.random.nextInt(50) * 37;
      byte[] repeated = common.get(corpus.random.nextInt(4));
      switch (corpus.random.nextInt(6)) {
        case 0 -> corpus.remove(document);
        case 1 -> corpus.put(document, repeated.clone());
        case 2 -> corpus.put(document, repeated, corpus.next(), repeated, corpus.next());
        default -> corpus.put(document, corpus.next());
      }
      if (step % 3 == 0) {
        corpus.index.link();
      }
      if (step % 10 == 9) {
        compare(corpus, step % 4 == 1 ? repeated : corpus.next());
      }
    }
  }

  private static void compare(Corpus corpus, byte[] query) {
    var half = new RoaringBitmap();
    corpus.random.ints(25, 0, 50).forEach(i -> half.add(i * 37));
    for (RoaringBitmap allowed : new RoaringBitmap[] {null, half}) {
      List<Found> all = corpus.truth(query, Integer.MAX_VALUE, allowed);
      String context = corpus.type.toString();
      assertEquals(all, corpus.nearest(query, Integer.MAX_VALUE, allowed), context);
      assertEquals(corpus.truth(query, 3, allowed), corpus.nearest(query, 3, allowed), context);
      double radius = all.isEmpty() ? 1 : all.get(all.size() / 2).distance();
      assertEquals(
          all.stream().filter(found -> found.distance() <= radius).toList(),
          corpus.within(query, radius, allowed),
          context);
    }
  }

  @Test
  void scansStayExactWhereCodesAreCoarse() {
    double[][] distributions = {{1000, 0.01}, {0, 1e30}, {0, 1e-30}, {0, 1e-42}};
    for (Metric metric : Metric.values()) {
      for (double[] distribution : distributions) {
        Corpus corpus = corpus(Algorithm.FLAT, ElementType.FLOAT32, 20, metric);
        for (int document = 0; document < 1200; document++) {
          corpus.put(document, corpus.gaussian(distribution[0], distribution[1]));
        }
        byte[] query = corpus.gaussian(distribution[0], distribution[1]);
        assertEquals(corpus.truth(query, 5, null), corpus.nearest(query, 5, null));
      }
    }
    for (Metric metric : List.of(Metric.L2, Metric.IP)) {
      Corpus corpus = corpus(Algorithm.HNSW, ElementType.FLOAT64, 20, metric);
      for (int document = 0; document < 60; document++) {
        corpus.put(document, corpus.gaussian(0, Math.pow(10, 5 * document - 150)));
      }
      byte[] query = corpus.linkAll().gaussian(0, 1e60);
      assertEquals(corpus.truth(query, 5, null), corpus.nearest(query, 5, null));
    }
  }

  @Test
  void numbersBecomeLittleEndianElements() {
    assertEquals("0000c0bf", hex(ElementType.FLOAT32, -1.5));
    assertEquals("000000000000f8bf", hex(ElementType.FLOAT64, -1.5));
    assertEquals("00be", hex(ElementType.FLOAT16, -1.5));
    assertEquals("cd3d", hex(ElementType.BFLOAT16, 0.1));
    assertEquals("80", hex(ElementType.INT8, -128));
    assertEquals("ff", hex(ElementType.UINT8, 255));
    assertDoesNotFit(ElementType.INT8, 128);
    assertDoesNotFit(ElementType.INT8, 0.5);
    assertDoesNotFit(ElementType.UINT8, -1);
    assertDoesNotFit(ElementType.FLOAT16, 70_000);
    assertDoesNotFit(ElementType.FLOAT32, 1e39);
  }

  private static String hex(ElementType elements, double number) {
    return HexFormat.of().formatHex(corpus(Algorithm.FLAT, elements, 1, Metric.L2).blob(number));
  }

  private static void assertDoesNotFit(ElementType elements, double number) {
    VectorIndex index = corpus(Algorithm.FLAT, elements, 1, Metric.L2).index;
    assertThrows(InvalidVectorException.class, () -> index.blobOf(new double[] {number}));
  }

  @Test
  void invalidVectorsAreRefused() {
    Corpus corpus = Corpus.hnsw(2, Metric.COSINE);
    for (String blob :
        List.of("0000803f", "0000803f0000c07f", "0000803f0000807f", "0".repeat(16))) {
      assertThrows(
          InvalidVectorException.class,
          () -> corpus.index.prepare(HexFormat.of().parseHex(blob), true));
    }
    assertThrows(InvalidVectorException.class, () -> corpus.index.blobOf(new double[3]));
    CommandError error =
        assertThrows(CommandError.class, () -> corpus.nearest(new byte[4], 1, null));
    assertEquals(
        "parsing vector similarity query: query vector blob size (4) does not match index's"
            + " expected size (8).",
        error.getMessage());
  }

  @Test
  void aZeroQueryHasCosineDistanceOne() {
    Corpus corpus = Corpus.hnsw(16, Metric.COSINE).fill(5);
    assertEquals(List.of(new Found(0, 1), new Found(1, 1)), corpus.nearest(new byte[64], 2, null));
    assertEquals(List.of(), corpus.nearest(new byte[64], 0, null));
  }

  @Test
  void queriesObeyTheirBudget() {
    Corpus corpus = corpus(Algorithm.FLAT, ElementType.FLOAT32, 2, Metric.L2).fill(3000);
    byte[] query = corpus.next();
    QueryBudget ended = QueryBudget.unlimited();
    ended.close();
    assertSame(
        SearchErrors.TIMEOUT,
        assertThrows(CommandError.class, () -> corpus.index.nearest(query, 1, 10, null, ended)));
    var small = new QueryBudget(new QueryMemory(10_000), 0);
    assertSame(
        CommandError.DOES_NOT_FIT,
        assertThrows(CommandError.class, () -> corpus.index.within(query, 1e9, 0, null, small)));
    assertEquals(corpus.truth(query, 7, null), corpus.nearest(query, 7, null));
  }

  @Test
  void onlyTheIndexsOwnBlobsCount() throws InvalidVectorException {
    Corpus corpus = Corpus.hnsw(384, Metric.COSINE);
    VectorIndex index = corpus.index;
    long empty = index.heapBytes();
    byte[] blob = corpus.next();
    index.put(0, List.of(index.prepare(blob, true)));
    long shared = index.heapBytes();
    index.put(0, List.of(index.prepare(blob.clone(), false)));
    assertEquals(
        VectorIndex.estimateBytes(corpus.type, false)
            - VectorIndex.estimateBytes(corpus.type, true),
        index.heapBytes() - shared);
    index.put(0, List.of(index.prepare(blob.clone(), true)));
    assertEquals(shared, index.heapBytes());
    index.remove(0);
    assertEquals(empty, index.heapBytes());
    assertTrue(empty < 4096);
  }

  private static Corpus corpus(
      Algorithm algorithm, ElementType elements, int dimensions, Metric metric) {
    return new Corpus(Corpus.type(algorithm, elements, dimensions, metric), new Kernels());
  }
}
