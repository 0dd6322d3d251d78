package io.engramdb.node.sketch.tdigest;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A list of means with their weights, sorted by the means. */
final class Centroids {
  static final int CENTROID_BYTES = Double.BYTES + Long.BYTES;

  /** The stored weights are doubles, which are exact up to here. */
  static final long MAX_WEIGHT = 1L << 53;

  private double[] means;
  private long[] weights;
  private int count;
  private long total;

  Centroids(int room) {
    means = new double[room];
    weights = new long[room];
  }

  int count() {
    return count;
  }

  /** The sum of the weights. */
  long total() {
    return total;
  }

  double mean(int index) {
    return means[index];
  }

  long weight(int index) {
    return weights[index];
  }

  /** The length of the arrays. */
  int room() {
    return means.length;
  }

  void setRoom(int room) {
    means = Arrays.copyOf(means, room);
    weights = Arrays.copyOf(weights, room);
  }

  Centroids copy() {
    return copy(count);
  }

  Centroids copy(int room) {
    Centroids copy = new Centroids(room);
    System.arraycopy(means, 0, copy.means, 0, count);
    System.arraycopy(weights, 0, copy.weights, 0, count);
    copy.count = count;
    copy.total = total;
    return copy;
  }

  /** The number of means that are at most this value. */
  int countUpTo(double value) {
    return countUpTo(value, count);
  }

  private int countUpTo(double value, int end) {
    int low = 0;
    int high = end;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (means[middle] <= value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Needs room, and a mean that is at least the last one. */
  void append(double mean, long weight) {
    means[count] = mean;
    weights[count++] = weight;
    total += weight;
  }

  /** Needs room for them. */
  void insert(Centroids others) {
    insert(others.means, others.weights, 0, others.count);
  }

  /**
   * Merges a sorted range in from the end, so that each centroid moves once. Needs room.
   *
   * @param newWeights null if each is one
   */
  void insert(double[] newMeans, long @Nullable [] newWeights, int from, int to) {
    int end = count;
    for (int i = to - 1; i >= from; i--) {
      int place = countUpTo(newMeans[i], end);
      int at = place + i - from;
      System.arraycopy(means, place, means, at + 1, end - place);
      System.arraycopy(weights, place, weights, at + 1, end - place);
      means[at] = newMeans[i];
      weights[at] = newWeights == null ? 1 : newWeights[i];
      total += weights[at];
      end = place;
    }
    count += to - from;
  }

  /** Undoes the last insertion, which was that of these sorted values with a weight of one each. */
  void remove(double[] values) {
    int[] places = new int[values.length + 1];
    places[values.length] = count;
    for (int i = values.length - 1; i >= 0; i--) {
      places[i] = countUpTo(values[i], places[i + 1]) - 1;
    }
    for (int i = 0; i < values.length; i++) {
      int from = places[i] + 1;
      System.arraycopy(means, from, means, places[i] - i, places[i + 1] - from);
      System.arraycopy(weights, from, weights, places[i] - i, places[i + 1] - from);
    }
    count -= values.length;
    total -= values.length;
  }

  /**
   * Joins neighbours from the left, while their weight × compression / (2π N ln N) stays within q(1
   * − q) at both ends. The first and the last centroid are never joined. N must exceed one.
   */
  void join(double compression) {
    double n = (double) total;
    double scale = n * compression / (2 * Math.PI * StrictMath.log(n));
    long before = 0;
    int last = 0;
    for (int i = 1; i < count; i++) {
      long joined = weights[last] + weights[i];
      if ((double) joined * scale <= Math.min(spread(before), spread(before + joined))) {
        means[last] = between(means[last], means[i], (double) weights[i] / (double) joined);
        weights[last] = joined;
      } else {
        before += weights[last++];
        means[last] = means[i];
        weights[last] = weights[i];
      }
    }
    count = last + 1;
  }

  /** N² q(1 − q) at a rank. */
  private double spread(long rank) {
    return (double) rank * (double) (total - rank);
  }

  /** Interpolates between two finite numbers, even if their distance is not finite. */
  static double between(double low, double high, double share) {
    double width = high - low;
    double value = Double.isFinite(width) ? low + width * share : low * (1 - share) + high * share;
    return Math.max(low, Math.min(high, value));
  }
}
