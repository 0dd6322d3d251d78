package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.model.Value;
import java.util.Comparator;

/**
 * The order in which {@link Index#select} returns hits. Ties are broken by key, so the order is
 * total, equal on all shards and stable between pages.
 */
public final class HitOrder {

  private HitOrder() {}

  /** By the sort key, or else by KNN distance, or else by descending score. */
  public static Comparator<Hit> of(Selection selection) {
    Selection.SortBy sortBy = selection.sortBy();
    if (sortBy != null) {
      return thenByKey((a, b) -> compareSortKeys(a.sortKey(), b.sortKey(), sortBy.ascending()));
    }
    Selection.Knn knn = selection.knn();
    return knn != null ? nearest(knn) : thenByKey((a, b) -> compare(b.score(), a.score()));
  }

  /** By ascending KNN distance, which decides the k nearest hits of several shards. */
  public static Comparator<Hit> nearest(Selection.Knn knn) {
    return thenByKey((a, b) -> compare(distance(a, knn), distance(b, knn)));
  }

  /** Compares two sort keys of one field. Missing values come last in both directions. */
  public static int compareSortKeys(Value a, Value b, boolean ascending) {
    if (a instanceof Value.Numeric(double left) && b instanceof Value.Numeric(double right)) {
      return ascending ? compare(left, right) : compare(right, left);
    }
    if (a instanceof Value.Text(Bytes left) && b instanceof Value.Text(Bytes right)) {
      return ascending ? left.compareTo(right) : right.compareTo(left);
    }
    return Boolean.compare(a instanceof Value.Null, b instanceof Value.Null);
  }

  private static Comparator<Hit> thenByKey(Comparator<Hit> order) {
    return order.thenComparing(Hit::key);
  }

  private static double distance(Hit hit, Selection.Knn knn) {
    return hit.distances().getOrDefault(knn.distanceName(), Double.NaN);
  }

  private static int compare(double a, double b) {
    return Long.compare(OrderCodes.ofDouble(a), OrderCodes.ofDouble(b));
  }
}
