package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.vector.Neighbors;
import java.util.Arrays;
import org.roaringbitmap.RoaringBitmap;

/** The result of a vector search, by document. */
final class Distances implements SortKeys {
  private final Neighbors neighbors;

  /** Each document above its position among the neighbours, in ascending order. */
  private final long[] positions;

  private RoaringBitmap documents;

  Distances(Neighbors neighbors, Meter meter) {
    this.neighbors = neighbors;
    meter.reserve((long) Long.BYTES * neighbors.size());
    meter.step(neighbors.size());
    positions = new long[neighbors.size()];
    for (int i = 0; i < positions.length; i++) {
      positions[i] = ((long) neighbors.document(i) << Integer.SIZE) | i;
    }
    Arrays.sort(positions);
    documents = new RoaringBitmap();
    for (long position : positions) {
      documents.add((int) (position >>> Integer.SIZE));
    }
    meter.hold(documents);
  }

  RoaringBitmap documents() {
    return documents;
  }

  /** Forgets the distances of all other documents. */
  void restrictTo(RoaringBitmap kept) {
    documents = RoaringBitmap.and(documents, kept);
  }

  double of(int document) {
    int found = Arrays.binarySearch(positions, (long) document << Integer.SIZE);
    return neighbors.distance((int) positions[found < 0 ? -found - 1 : found]);
  }

  @Override
  public boolean has(int document) {
    return documents.contains(document);
  }

  @Override
  public long orderCode(int document) {
    return OrderCodes.ofDouble(of(document));
  }

  @Override
  public Value value(int document) {
    return new Value.Numeric(of(document));
  }
}
