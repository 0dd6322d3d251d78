package io.engramdb.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.search.model.FieldType.Metric;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GraphFileTest {
  private static final int SIZE = 3000;

  @Test
  void unchangedVectorsAdoptTheirLinksUnderNewIds() throws IOException {
    Corpus before = Corpus.hnsw(6, Metric.COSINE).fill(SIZE);
    Corpus after = restart(before.save());
    before.documents.forEach((id, blobs) -> after.put(SIZE - id, blobs.get(0).clone()));
    after.index.finishLoading();
    assertFalse(after.index.needsLinking());
    assertEquals(0, after.index.distanceCount());
    List<byte[]> queries = before.queries(20);
    assertEquals(before.recall(queries, null), after.recall(queries, null));
  }

  @Test
  @Tag("long")
  void whatChangedIsDroppedAndLinked() throws IOException {
    Corpus before = Corpus.hnsw(6, Metric.COSINE).fill(SIZE);
    var file = new ByteArrayOutputStream();
    before.index.save(file, () -> IntStream.range(1000, 1100).forEach(before::remove));
    List<byte[]> queries = before.queries(20);
    for (int changedOfTen : new int[] {2, 9}) {
      Corpus after = restart(file.toByteArray());
      before.documents.forEach(
          (id, blobs) -> after.put(id, id % 10 < changedOfTen ? before.next() : blobs.get(0)));
      assertEquals(1, after.recall(queries, null));
      after.index.finishLoading();
      GraphTest.assertAtLeast(0.9, after.recall(queries, null));
      GraphTest.assertAtLeast(0.97, after.linkAll().recall(queries, null));
      assertTrue(after.index.heapBytes() < 1.2 * before.index.heapBytes());
    }
  }

  @Test
  void damagedAndForeignFilesLeaveTheIndexEmpty() throws IOException {
    byte[] file = Corpus.hnsw(6, Metric.COSINE).fill(2).save();
    VectorIndex index = Corpus.hnsw(6, Metric.COSINE).index;
    long empty = index.heapBytes();
    for (int i = 0; i < file.length; i += 7) {
      assertFalse(index.load(new ByteArrayInputStream(Arrays.copyOf(file, i))));
      byte[] damaged = file.clone();
      damaged[i] ^= 0x10;
      assertFalse(index.load(new ByteArrayInputStream(damaged)));
    }
    assertEquals(empty, index.heapBytes());
    assertFalse(Corpus.hnsw(6, Metric.L2).index.load(new ByteArrayInputStream(file)));
    var followed = new ByteArrayInputStream(Arrays.copyOf(file, file.length + 3));
    assertTrue(index.load(followed));
    assertEquals(3, followed.available());
  }

  @Test
  void theFirstFormatStillLoads() throws IOException {
    Corpus corpus = Corpus.hnsw(2, Metric.COSINE);
    try (InputStream in = GraphFileTest.class.getResourceAsStream("/stored/hnsw-1.graph")) {
      assertTrue(corpus.index.load(in));
    }
    for (int document = 0; document < 12; document++) {
      corpus.put(document, corpus.blob(document, 1));
    }
    corpus.index.finishLoading();
    assertFalse(corpus.index.needsLinking());
  }

  private static Corpus restart(byte[] file) {
    Corpus corpus = Corpus.hnsw(6, Metric.COSINE);
    assertTrue(corpus.index.load(new ByteArrayInputStream(file)));
    return corpus;
  }
}
