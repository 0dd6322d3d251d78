package io.engramdb.node.timeseries;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;

/** A range query, computed straight from its definition. Its fields start with the defaults. */
@NullMarked
final class ModelQuery {
  long from;
  long to = Long.MAX_VALUE;
  BiPredicate<Long, Double> filter = (_, _) -> true;
  List<String> aggregators = List.of();
  long duration = 1;
  long alignment;
  long reportedOffset;
  boolean showsEmpty;

  long startOf(long time) {
    return time - Math.floorMod(time - alignment, duration);
  }

  /** The rows by their timestamps. */
  NavigableMap<Long, List<Double>> rows(NavigableMap<Long, Double> all) {
    NavigableMap<Long, Double> samples = new TreeMap<>(all);
    samples.entrySet().removeIf(sample -> !filter.test(sample.getKey(), sample.getValue()));
    NavigableMap<Long, Double> numbers = new TreeMap<>(samples);
    numbers.values().removeIf(value -> value.isNaN());
    NavigableMap<Long, Double> inRange = samples.subMap(from, true, to, true);
    NavigableMap<Long, List<Double>> rows = new TreeMap<>();
    if (aggregators.isEmpty()) {
      inRange.forEach((time, value) -> rows.put(time, List.of(value)));
      return rows;
    }
    for (long start : starts(samples)) {
      long last = Math.min(to, start + duration - 1);
      List<Double> values =
          List.copyOf(inRange.subMap(Math.max(from, start), true, last, true).values());
      if (showsEmpty || aggregators.stream().anyMatch(name -> hasValue(name, values))) {
        rows.put(
            Math.max(0, start) + reportedOffset,
            aggregators.stream().map(name -> result(name, values, start, numbers)).toList());
      }
    }
    return rows;
  }

  private Set<Long> starts(NavigableMap<Long, Double> samples) {
    Set<Long> starts = new TreeSet<>();
    samples.subMap(from, true, to, true).keySet().forEach(time -> starts.add(startOf(time)));
    if (showsEmpty && !samples.isEmpty()) {
      long first = Math.max(from, samples.firstKey());
      long last = Math.min(to, samples.lastKey());
      for (long start = startOf(first); first <= last && start <= last; start += duration) {
        starts.add(start);
      }
    }
    return starts;
  }

  private static boolean hasValue(String aggregator, List<Double> values) {
    return values.stream()
        .anyMatch(
            value ->
                aggregator.equals("countall") || value.isNaN() == aggregator.equals("countnan"));
  }

  private double result(
      String aggregator, List<Double> values, long start, NavigableMap<Long, Double> numbers) {
    if (aggregator.equals("twa")) {
      return timeWeighted(numbers, Math.max(start, from), Math.min(start + duration, to));
    }
    if (aggregator.equals("last") && !hasValue(aggregator, values)) {
      Map.Entry<Long, Double> before = numbers.lowerEntry(start);
      return before == null ? Double.NaN : before.getValue();
    }
    return aggregate(aggregator, values);
  }

  /** What GROUPBY makes of the values of one timestamp. */
  static double reduce(String reducer, List<Double> values) {
    boolean isDefined = reducer.startsWith("count") || hasValue(reducer, values);
    return isDefined ? aggregate(reducer, values) : Double.NaN;
  }

  private static double aggregate(String aggregator, List<Double> values) {
    double[] numbers = values.stream().filter(v -> !v.isNaN()).mapToDouble(v -> v).toArray();
    DoubleSummaryStatistics all = Arrays.stream(numbers).summaryStatistics();
    int count = numbers.length;
    if (count == 0 && !aggregator.startsWith("count")) {
      return aggregator.equals("sum") ? 0 : Double.NaN;
    }
    double squares = Arrays.stream(numbers).map(v -> Math.pow(v - all.getAverage(), 2)).sum();
    return switch (aggregator) {
      case "count" -> count;
      case "countnan" -> values.size() - count;
      case "countall" -> values.size();
      case "sum" -> all.getSum();
      case "avg" -> all.getAverage();
      case "min" -> all.getMin();
      case "max" -> all.getMax();
      case "range" -> all.getMax() - all.getMin();
      case "first" -> numbers[0];
      case "last" -> numbers[count - 1];
      case "var.p" -> squares / count;
      case "var.s" -> squares / Math.max(1, count - 1);
      case "std.p" -> Math.sqrt(squares / count);
      case "std.s" -> Math.sqrt(squares / Math.max(1, count - 1));
      default -> throw new IllegalArgumentException(aggregator);
    };
  }

  /** The mean height of the line through the numbers, where it exists between two times. */
  private static double timeWeighted(NavigableMap<Long, Double> numbers, long start, long end) {
    if (numbers.isEmpty()) {
      return Double.NaN;
    }
    long first = Math.max(start, numbers.firstKey());
    long last = Math.min(end, numbers.lastKey());
    if (first >= last) {
      return first == last ? height(numbers, first) : Double.NaN;
    }
    double area = 0;
    long left = first;
    while (left < last) {
      long right = Math.min(last, numbers.higherKey(left));
      area += (height(numbers, left) + height(numbers, right)) / 2 * (double) (right - left);
      left = right;
    }
    return area / (double) (last - first);
  }

  private static double height(NavigableMap<Long, Double> numbers, long time) {
    Map.Entry<Long, Double> left = numbers.floorEntry(time);
    Map.Entry<Long, Double> right = numbers.ceilingEntry(time);
    double share =
        (double) (time - left.getKey()) / (double) Math.max(1, right.getKey() - left.getKey());
    return left.getValue() + share * (right.getValue() - left.getValue());
  }
}
