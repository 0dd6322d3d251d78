package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntBinaryOperator;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntToLongFunction;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/** Turns the matches of one query into its first hits, in the order of {@link HitOrder}. */
final class Ranking {
  /** A hit with the wrappers of its key and sort key, and its place in the list. */
  private static final int HIT_BYTES = 96;

  private static final int DISTANCE_BYTES = 64;

  /** Fewer hits are smaller as objects than in columns. */
  private static final int MIN_HITS_IN_COLUMNS = 256;

  /** A walk in order gives way to the heap after this many steps per match. */
  private static final int WALK_STEPS_PER_MATCH = 2;

  private final DocumentTable table;
  private final RoaringBitmap matches;
  private final int matchCount;
  private final Map<String, Distances> distances;
  private final IntToDoubleFunction scores;
  private final boolean shortKeysFirst;
  private final Meter meter;

  /** Never closed, because the hits outlive the selection. */
  private final Meter hitMemory;

  /**
   * Creates a ranking, of which one method may be called once.
   *
   * @param scores accepts matches in ascending order
   */
  Ranking(
      DocumentTable table,
      RoaringBitmap matches,
      Map<String, Distances> distances,
      IntToDoubleFunction scores,
      boolean shortKeysFirst,
      Meter meter) {
    this.table = table;
    this.matches = matches;
    this.distances = distances;
    this.scores = scores;
    this.shortKeysFirst = shortKeysFirst;
    this.meter = meter;
    matchCount = matches.getCardinality();
    hitMemory = new Meter(meter.budget);
  }

  /** The count is positive here and below, and at most the number of matches. */
  List<Hit> byKey(int count) {
    int[] first = firstByKey(count);
    return hits(first, scoresOf(first), SortKeys.NONE);
  }

  List<Hit> byScore(int count) {
    TopDocuments top =
        top(matches, count, document -> ~OrderCodes.ofDouble(score(document)), this::compareKeys);
    double[] found = newScores(count);
    Arrays.setAll(found, position -> OrderCodes.toDouble(~top.rank(position)));
    return hits(top.documents(), found, SortKeys.NONE);
  }

  /** Hits carry the keys as their sort keys if those are shown. */
  List<Hit> bySortKey(int count, SortKeys keys, boolean ascending, boolean shown) {
    RoaringBitmap leading =
        keys instanceof NumericField numbers && isWalkShort(count)
            ? numbers.leading(matches, count, ascending, maxWalkSteps(), table.idLimit(), meter)
            : null;
    long flip = ascending ? 0 : -1;
    IntToLongFunction rank =
        document -> keys.has(document) ? keys.orderCode(document) ^ flip : Long.MAX_VALUE;
    IntBinaryOperator tieBreak =
        (a, b) -> {
          int order;
          if (keys.has(a) && keys.has(b)) {
            order = ascending ? keys.compareTied(a, b, meter) : keys.compareTied(b, a, meter);
          } else {
            order = Boolean.compare(keys.has(b), keys.has(a));
          }
          return order != 0 ? order : compareKeys(a, b);
        };
    int[] first = top(leading == null ? matches : leading, count, rank, tieBreak).documents();
    return hits(first, scoresOf(first), shown ? keys : SortKeys.NONE);
  }

  /** All matches in the order of their ids, which needs no sorting. */
  List<Hit> all() {
    if (matchCount < MIN_HITS_IN_COLUMNS || !distances.isEmpty()) {
      meter.reserve((long) Integer.BYTES * matchCount);
      int[] all = matches.toArray();
      return hits(all, scoresOf(all), SortKeys.NONE);
    }
    HitColumns hits = new HitColumns();
    for (IntIterator each = matches.getIntIterator(); each.hasNext(); ) {
      int document = each.next();
      Bytes key = table.key(document);
      meter.scanned(key.length());
      long before = hits.heapBytes();
      hits.append(key, table.version(document), score(document));
      hitMemory.reserve(hits.heapBytes() - before);
    }
    return hits;
  }

  private int[] firstByKey(int count) {
    if (shortKeysFirst) {
      return top(matches, count, table::keyLength, this::compareKeys).documents();
    }
    if (isWalkShort(count)) {
      meter.reserve((long) Integer.BYTES * count);
      int[] first = new int[count];
      int found = 0;
      OrderedEntries.Cursor at = table.inKeyOrder();
      for (long step = 0; step < maxWalkSteps() && at.hasEntry(); step++, at.advance()) {
        meter.step();
        if (matches.contains(at.id())) {
          first[found++] = at.id();
          if (found == count) {
            return first;
          }
        }
      }
    }
    return top(matches, count, table::keyCode, this::compareKeys).documents();
  }

  /** Whether a walk over all documents in some order would probably meet enough matches early. */
  private boolean isWalkShort(int count) {
    return (long) count * table.size() / matchCount <= matchCount;
  }

  private long maxWalkSteps() {
    return (long) WALK_STEPS_PER_MATCH * matchCount;
  }

  private TopDocuments top(
      RoaringBitmap documents, int count, IntToLongFunction rank, IntBinaryOperator tieBreak) {
    TopDocuments top = new TopDocuments(count, tieBreak, meter);
    for (IntIterator each = documents.getIntIterator(); each.hasNext(); ) {
      meter.step();
      int document = each.next();
      top.offer(document, rank.applyAsLong(document));
    }
    top.sort();
    return top;
  }

  private int compareKeys(int document, int other) {
    int order = shortKeysFirst ? table.keyLength(document) - table.keyLength(other) : 0;
    return order != 0 ? order : table.compareKeys(document, other, meter);
  }

  private double score(int document) {
    double score = scores.applyAsDouble(document);
    // Huge weights can give infinity times zero.
    return Double.isNaN(score) ? 0 : score;
  }

  /** Scores documents that are in any order. */
  private double[] scoresOf(int[] documents) {
    double[] found = newScores(documents.length);
    meter.reserve((long) Long.BYTES * documents.length);
    long[] positions = new long[documents.length];
    Arrays.setAll(positions, at -> ((long) documents[at] << Integer.SIZE) | at);
    Arrays.sort(positions);
    for (long position : positions) {
      meter.step();
      found[(int) position] = score(documents[(int) position]);
    }
    return found;
  }

  private double[] newScores(int count) {
    meter.reserve((long) Double.BYTES * count);
    return new double[count];
  }

  private List<Hit> hits(int[] documents, double[] found, SortKeys keys) {
    hitMemory.reserve((long) HIT_BYTES * documents.length);
    List<Hit> hits = new ArrayList<>(documents.length);
    for (int position = 0; position < documents.length; position++) {
      int document = documents[position];
      Bytes key = table.key(document);
      Value sortKey = keys.has(document) ? keys.value(document) : Value.NULL;
      long bytes = HeapCost.ofArray(key.length());
      if (sortKey instanceof Value.Text(Bytes text)) {
        bytes += HeapCost.ofArray(text.length());
      }
      hitMemory.reserve(bytes + (long) DISTANCE_BYTES * distances.size());
      meter.step(1L + distances.size());
      hits.add(
          new Hit(key, table.version(document), found[position], sortKey, distancesOf(document)));
    }
    return hits;
  }

  private Map<String, Double> distancesOf(int document) {
    if (distances.isEmpty()) {
      return Map.of();
    }
    Map<String, Double> named = HashMap.newHashMap(distances.size());
    distances.forEach(
        (name, measured) -> {
          if (measured.has(document)) {
            named.put(name, measured.of(document));
          }
        });
    return Map.copyOf(named);
  }
}
