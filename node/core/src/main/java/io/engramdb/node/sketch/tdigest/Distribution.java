package io.engramdb.node.sketch.tdigest;

import java.util.Arrays;

/**
 * Answers the queries on a digest that is not empty. A centroid of weight one is an exact value,
 * and fills one rank. A heavier one is a point in the middle of its ranks, and a straight line
 * leads to its neighbours.
 */
final class Distribution {
  /** Sums of larger means are scaled down, so that they stay finite. */
  private static final double LARGE_MEAN = 0x1p960;

  private final Centroids centroids;
  private final double min;
  private final double max;
  private final long total;

  /** The weight before each centroid, and last the total. */
  private final long[] before;

  Distribution(TDigestValue digest) {
    min = digest.min();
    max = digest.max();
    total = digest.observations();
    centroids = evened(digest);
    before = new long[centroids.count() + 1];
    for (int i = 0; i < centroids.count(); i++) {
      before[i + 1] = before[i] + centroids.weight(i);
    }
  }

  /** A single value beside a heavy centroid would take half of its ranks, so a copy joins them. */
  private static Centroids evened(TDigestValue digest) {
    if (digest.observations() == digest.centroids().count()) {
      return digest.centroids();
    }
    Centroids copy = digest.centroids().copy();
    copy.join(digest.compression);
    return copy;
  }

  static long heapBytes(TDigestValue digest) {
    return (long) digest.centroids().count() * (Centroids.CENTROID_BYTES + Long.BYTES);
  }

  long total() {
    return total;
  }

  /** The minimum and the maximum stand before the first centroid and after the last. */
  private double mean(int index) {
    return index < 0 ? min : index < centroids.count() ? centroids.mean(index) : max;
  }

  /** The first rank that has exactly this centroid's mean. */
  private double start(int index) {
    boolean isHeavy = index < centroids.count() && centroids.weight(index) > 1;
    return (double) before[index] + (isHeavy ? (double) centroids.weight(index) / 2 : 0);
  }

  /** The rank at which the line to the next centroid begins. */
  private double end(int index) {
    return index < 0 ? 0 : start(index) + (centroids.weight(index) == 1 ? 1 : 0);
  }

  /** The value at a rank from 0 to the total. */
  double valueAt(double rank) {
    if (rank < 1 || rank >= (double) (total - 1)) {
      return rank < 1 ? min : max;
    }
    int found = Arrays.binarySearch(before, (long) rank);
    int holder = found >= 0 ? found : -found - 2;
    if (centroids.weight(holder) == 1) {
      return mean(holder);
    }
    int left = rank < start(holder) ? holder - 1 : holder;
    double share = (rank - end(left)) / (start(left + 1) - end(left));
    return Centroids.between(mean(left), mean(left + 1), share);
  }

  boolean isBelowAll(double value) {
    return value < min;
  }

  boolean isAboveAll(double value) {
    return value > max;
  }

  /** The number of smaller values, and half of the equal ones. */
  double weightBelow(double value) {
    if (isBelowAll(value) || isAboveAll(value)) {
      return isBelowAll(value) ? 0 : (double) total;
    }
    int smaller = centroids.countUpTo(Math.nextDown(value));
    int upTo = centroids.countUpTo(value);
    if (upTo > smaller) {
      return (double) (before[smaller] + before[upTo]) / 2;
    }
    double low = mean(smaller - 1);
    double high = mean(smaller);
    double scale = Double.isFinite(high - low) ? 1 : 0.5;
    double share = (value * scale - low * scale) / (high * scale - low * scale);
    return Centroids.between(end(smaller - 1), start(smaller), share);
  }

  /** The mean of the values between two quantiles, of which the first is lower. */
  double trimmedMean(double low, double high) {
    long from = Math.min(total - 1, (long) (low * (double) total));
    long to = Math.max(from + 1, (long) Math.ceil(high * (double) total));
    double scale = Math.max(-min, max) > LARGE_MEAN ? 0x1p-60 : 1;
    double sum = 0;
    for (int i = 0; i < centroids.count(); i++) {
      long covered = Math.min(to, before[i + 1]) - Math.max(from, before[i]);
      sum += centroids.mean(i) * scale * (double) Math.max(0, covered);
    }
    return sum / (double) (to - from) / scale;
  }
}
