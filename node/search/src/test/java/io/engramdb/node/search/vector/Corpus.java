package io.engramdb.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.FieldType.Algorithm;
import io.engramdb.node.search.model.FieldType.ElementType;
import io.engramdb.node.search.model.FieldType.Metric;
import io.engramdb.node.search.model.QueryBudget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.roaringbitmap.RoaringBitmap;

/** An index together with a brute-force model of it. */
final class Corpus {
  record Found(int document, double distance) {}

  final FieldType.Vector type;
  final VectorIndex index;
  final Random random = new Random(7);
  final Map<Integer, List<byte[]>> documents = new TreeMap<>();

  Corpus(FieldType.Vector type, Kernels kernels) {
    this.type = type;
    index = new VectorIndex(type, kernels);
  }

  /** Uses plain loops, which need no warm-up. */
  static Corpus hnsw(int dimensions, Metric metric) {
    return new Corpus(type(Algorithm.HNSW, ElementType.FLOAT32, dimensions, metric), new Kernels());
  }

  static FieldType.Vector type(
      Algorithm algorithm, ElementType elements, int dimensions, Metric metric) {
    return new FieldType.Vector(algorithm, elements, dimensions, metric, 8, 40, 32);
  }

  byte[] blob(double... numbers) {
    try {
      return index.blobOf(numbers);
    } catch (InvalidVectorException e) {
      throw new AssertionError(e);
    }
  }

  byte[] gaussian(double mean, double deviation) {
    double[] numbers = new double[type.dimensions()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] =
          switch (type.elementType()) {
            case INT8 -> random.nextInt(-128, 128);
            case UINT8 -> random.nextInt(1, 256);
            default -> random.nextGaussian(mean, deviation);
          };
    }
    return blob(numbers);
  }

  byte[] next() {
    return gaussian(0, 1);
  }

  void put(int document, byte[]... blobs) {
    List<PreparedVector> vectors = new ArrayList<>();
    try {
      for (byte[] blob : blobs) {
        vectors.add(index.prepare(blob, true));
      }
    } catch (InvalidVectorException e) {
      throw new AssertionError(e);
    }
    index.put(document, vectors);
    documents.put(document, List.of(blobs));
  }

  Corpus fill(int count) {
    for (int document = 0; document < count; document++) {
      put(document, next());
    }
    return linkAll();
  }

  void remove(int document) {
    index.remove(document);
    documents.remove(document);
  }

  Corpus linkAll() {
    while (index.needsLinking()) {
      index.link();
    }
    assertEquals(0, index.unlinkedCount());
    return this;
  }

  byte[] save() throws IOException {
    var out = new ByteArrayOutputStream();
    index.save(out, () -> {});
    return out.toByteArray();
  }

  List<Found> nearest(byte[] query, int k, RoaringBitmap allowed) {
    return list(index.nearest(query, k, type.efRuntime(), allowed, QueryBudget.unlimited()));
  }

  List<Found> within(byte[] query, double radius, RoaringBitmap allowed) {
    return list(index.within(query, radius, 0.01, allowed, QueryBudget.unlimited()));
  }

  private static List<Found> list(Neighbors found) {
    return IntStream.range(0, found.size())
        .mapToObj(i -> new Found(found.document(i), found.distance(i)))
        .toList();
  }

  List<Found> truth(byte[] query, int k, RoaringBitmap allowed) {
    List<Found> all = new ArrayList<>();
    documents.forEach(
        (document, blobs) -> {
          if (allowed == null || allowed.contains(document)) {
            double nearest = Double.POSITIVE_INFINITY;
            for (byte[] blob : blobs) {
              nearest = Math.min(nearest, distance(query, blob));
            }
            all.add(new Found(document, nearest));
          }
        });
    all.sort(Comparator.comparingDouble(Found::distance));
    return all.subList(0, Math.min(k, all.size()));
  }

  /** The share of the ten nearest documents that queries find, each with its exact distance. */
  double recall(List<byte[]> queries, RoaringBitmap allowed) {
    double hits = 0;
    for (byte[] query : queries) {
      List<Found> found = nearest(query, 10, allowed);
      assertEquals(10, found.stream().map(Found::document).distinct().count());
      hits += truth(query, 10, allowed).stream().filter(found::contains).count();
    }
    return hits / (10 * queries.size());
  }

  List<byte[]> queries(int count) {
    return IntStream.range(0, count).mapToObj(i -> next()).toList();
  }

  private double distance(byte[] a, byte[] b) {
    double ab = 0;
    double aa = 0;
    double bb = 0;
    double squared = 0;
    for (int i = 0; i < type.dimensions(); i++) {
      double x = Elements.get(type.elementType(), a, i);
      double y = Elements.get(type.elementType(), b, i);
      ab += x * y;
      aa += x * x;
      bb += y * y;
      squared += (x - y) * (x - y);
    }
    double distance =
        switch (type.metric()) {
          case L2 -> squared;
          case IP -> 1 - ab;
          case COSINE -> 1 - ab / Math.sqrt(aa * bb);
        };
    boolean keepsDouble =
        type.elementType() == ElementType.FLOAT64 || Float.isInfinite((float) distance);
    return keepsDouble ? distance : (float) distance;
  }
}
