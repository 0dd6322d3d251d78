package io.engramdb.node.timeseries;

import java.nio.ByteBuffer;
import java.util.List;

/** The state of all aggregators for one bucket. It takes samples in the order of their times. */
final class Accumulator {
  static final int OBJECT_BYTES = 128;
  static final int ENCODED_BYTES = 14 * Long.BYTES;

  private final boolean hasExtremes;
  private final boolean hasVariance;
  private final boolean hasArea;

  /** The samples that are numbers. */
  long count;

  long nans;
  double sum;
  double min = Double.POSITIVE_INFINITY;
  double max = Double.NEGATIVE_INFINITY;
  double first;

  /** The average, once the sum has overflowed. */
  double mean;

  /** The newest number, which may precede the bucket. */
  long lastTime = Samples.NONE;

  double last = Double.NaN;

  /** Only for the stored form. A variance from this sum would cancel out. */
  double squares;

  // The sums of the distances from the first value, and of their squares.
  double deviations;
  double squaredDeviations;

  /** The area under the line through the samples, from this time to the newest one. */
  long areaStart;

  double area;

  Accumulator(List<Aggregator> aggregators) {
    boolean extremes = false;
    boolean variance = false;
    for (Aggregator each : aggregators) {
      extremes |= each.needsExtremes();
      variance |= each.isVariance();
    }
    hasExtremes = extremes;
    hasVariance = variance;
    hasArea = aggregators.contains(Aggregator.TWA);
  }

  Accumulator(Accumulator other) {
    hasExtremes = other.hasExtremes;
    hasVariance = other.hasVariance;
    hasArea = other.hasArea;
    count = other.count;
    nans = other.nans;
    sum = other.sum;
    min = other.min;
    max = other.max;
    first = other.first;
    mean = other.mean;
    lastTime = other.lastTime;
    last = other.last;
    squares = other.squares;
    deviations = other.deviations;
    squaredDeviations = other.squaredDeviations;
    areaStart = other.areaStart;
    area = other.area;
  }

  /** Writes all of the state. Every NaN gets the same bits. */
  void encode(ByteBuffer out) {
    out.putLong(count).putLong(nans).putLong(lastTime).putLong(areaStart);
    double[] reals = {
      sum, min, max, first, mean, last, squares, deviations, squaredDeviations, area
    };
    for (double real : reals) {
      out.putLong(Double.doubleToLongBits(real));
    }
  }

  static Accumulator decode(ByteBuffer in, Aggregator aggregator) {
    Accumulator state = new Accumulator(List.of(aggregator));
    state.count = in.getLong();
    state.nans = in.getLong();
    state.lastTime = in.getLong();
    state.areaStart = in.getLong();
    state.sum = in.getDouble();
    state.min = in.getDouble();
    state.max = in.getDouble();
    state.first = in.getDouble();
    state.mean = in.getDouble();
    state.last = in.getDouble();
    state.squares = in.getDouble();
    state.deviations = in.getDouble();
    state.squaredDeviations = in.getDouble();
    state.area = in.getDouble();
    return state;
  }

  /** Begins a bucket, or the part of it from that time on. The newest number stays. */
  void begin(long start) {
    count = 0;
    nans = 0;
    sum = 0;
    min = Double.POSITIVE_INFINITY;
    max = Double.NEGATIVE_INFINITY;
    first = 0;
    squares = 0;
    deviations = 0;
    squaredDeviations = 0;
    areaStart = start;
    area = 0;
  }

  /** Takes the current sample of a cursor, if it has one, as the last number before the bucket. */
  void follow(Cursor before) {
    boolean exists = before.hasSample();
    lastTime = exists ? before.time() : Samples.NONE;
    last = exists ? before.value() : Double.NaN;
  }

  /** Consumes the samples of a forward cursor up to and including a time. */
  void addUpTo(Cursor cursor, long time) {
    while (cursor.hasSample() && cursor.time() <= time) {
      cursor.start = addRun(cursor.times, cursor.values, cursor.start, cursor.end, time);
    }
  }

  /** Adds at least one sample, and returns the index of the first one after the time. */
  private int addRun(long[] times, double[] values, int start, int limit, long time) {
    double total = sum;
    int end = start;
    while (end < limit && times[end] <= time) {
      total += values[end++];
    }
    // A finite total proves that no value is NaN, and that no partial sum has overflowed.
    if (hasVariance || hasArea || !Double.isFinite(total)) {
      for (int at = start; at < end; at++) {
        add(times[at], values[at]);
      }
      return end;
    }
    for (int at = start; hasExtremes && at < end; at++) {
      addToExtremes(values[at]);
    }
    if (count == 0) {
      first = values[start];
    }
    count += end - start;
    sum = total;
    lastTime = times[end - 1];
    last = values[end - 1];
    return end;
  }

  void add(long time, double value) {
    if (Double.isNaN(value)) {
      nans++;
      return;
    }
    if (count++ == 0) {
      first = value;
    }
    double total = sum + value;
    if (!Double.isFinite(total)) {
      double before = Double.isFinite(sum) ? sum / (double) Math.max(1, count - 1) : mean;
      mean = before * ((double) (count - 1) / (double) count) + value / (double) count;
    }
    sum = total;
    if (hasExtremes) {
      addToExtremes(value);
    }
    if (hasVariance) {
      squares += value * value;
      deviations += value - first;
      squaredDeviations += (value - first) * (value - first);
    }
    if (hasArea && lastTime == Samples.NONE) {
      areaStart = time;
    } else if (hasArea) {
      area += areaUpTo(time, time, value);
    }
    lastTime = time;
    last = value;
  }

  /** Adds later samples, which another accumulator has taken from its creation on. */
  void addAll(Accumulator later) {
    nans += later.nans;
    if (later.count == 0) {
      return;
    }
    if (count == 0) {
      first = later.first;
    }
    double total = sum + later.sum;
    if (!Double.isFinite(total)) {
      double share = (double) later.count / (double) (count + later.count);
      mean = (count == 0 ? 0 : average() * (1 - share)) + later.average() * share;
    }
    count += later.count;
    sum = total;
    if (hasExtremes) {
      addToExtremes(later.min);
      addToExtremes(later.max);
    }
    if (hasVariance) {
      double shift = later.first - first;
      double shifts = shift * (double) later.count;
      squares += later.squares;
      deviations += later.deviations + shifts;
      squaredDeviations += later.squaredDeviations + shift * (2 * later.deviations + shifts);
    }
    if (hasArea && lastTime == Samples.NONE) {
      areaStart = later.areaStart;
      area = later.area;
    } else if (hasArea) {
      area += areaUpTo(later.areaStart, later.areaStart, later.first) + later.area;
    }
    lastTime = later.lastTime;
    last = later.last;
  }

  private double average() {
    return Double.isFinite(sum) ? sum / (double) count : mean;
  }

  private void addToExtremes(double value) {
    if (value < min) {
      min = value;
    }
    if (value > max) {
      max = value;
    }
  }

  /** Whether the bucket has a sample that the aggregator uses. */
  boolean has(Aggregator aggregator) {
    return (aggregator != Aggregator.COUNTNAN && count > 0) || (aggregator.seesNan() && nans > 0);
  }

  /** The result of any aggregator but {@code twa}, also for an empty bucket. */
  double result(Aggregator aggregator) {
    return switch (aggregator) {
      case SUM -> sum;
      case COUNT -> (double) count;
      case COUNTNAN -> (double) nans;
      case COUNTALL -> (double) (count + nans);
      case AVG -> average();
      case MIN -> ifAny(min);
      case MAX -> ifAny(max);
      case RANGE -> ifAny(max - min);
      case FIRST -> ifAny(first);
      case LAST -> ifAny(last);
      case VAR_P -> variance(count);
      case VAR_S -> variance(count - 1);
      case STD_P -> Math.sqrt(variance(count));
      case STD_S -> Math.sqrt(variance(count - 1));
      case TWA -> throw new IllegalArgumentException("twa needs the next sample");
    };
  }

  private double ifAny(double value) {
    return count == 0 ? Double.NaN : value;
  }

  private double variance(long divisor) {
    double spread = squaredDeviations - deviations * deviations / (double) count;
    return ifAny(Math.max(0, spread) / (double) Math.max(1, divisor));
  }

  /**
   * The time-weighted average up to the end of the bucket, or of the series if that is earlier.
   *
   * @param nextTime of the first number after the bucket, or {@link Samples#NONE}
   */
  double timeWeighted(long end, long nextTime, double next) {
    if (lastTime == Samples.NONE || (nextTime == Samples.NONE && count == 0)) {
      return Double.NaN;
    }
    if (nextTime == Samples.NONE) {
      return lastTime == areaStart ? last : area / (double) (lastTime - areaStart);
    }
    return end == areaStart
        ? lineAt(end, nextTime, next)
        : (area + areaUpTo(end, nextTime, next)) / (double) (end - areaStart);
  }

  /** The area that the line to the next number adds until a time. */
  private double areaUpTo(long end, long nextTime, double next) {
    long start = Math.max(lastTime, areaStart);
    double height = (lineAt(start, nextTime, next) + lineAt(end, nextTime, next)) / 2;
    return height * (double) (end - start);
  }

  private double lineAt(long time, long nextTime, double next) {
    return time == nextTime
        ? next
        : last + (next - last) * (double) (time - lastTime) / (double) (nextTime - lastTime);
  }
}
