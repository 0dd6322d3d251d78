package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The range and the options that TS.RANGE, TS.MRANGE and their reverses share. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class RangeQuery {
  private static final int MAX_AGGREGATORS = 16;
  private static final CommandError WRONG_FROM = SeriesErrors.of("wrong fromTimestamp");
  private static final CommandError WRONG_TO = SeriesErrors.of("wrong toTimestamp");

  final long from;
  final long to;
  final boolean reverse;
  boolean latest;
  SampleFilter filter = SampleFilter.ALL;
  long count = Long.MAX_VALUE;
  List<Aggregator> aggregators = List.of();
  boolean showsEmpty;

  // These two are set by finish(), and mean nothing without aggregators.
  Buckets buckets = new Buckets(1, 0);
  long reportedOffset;

  private final int fromWord;
  private long duration;
  private int alignWord;
  private int offsetWord;

  /** Reads the two bounds. Pass the other arguments to {@link #parseOption}. */
  RangeQuery(Args args, int fromWord, boolean reverse) {
    this.fromWord = fromWord;
    this.reverse = reverse;
    from = parseFrom(args, fromWord);
    to = parseTo(args, fromWord + 1);
  }

  static long parseFrom(Args args, int word) {
    return args.is(word, "-") ? 0 : Words.timestamp(args, word, WRONG_FROM);
  }

  static long parseTo(Args args, int word) {
    return args.is(word, "+") ? Long.MAX_VALUE : Words.timestamp(args, word, WRONG_TO);
  }

  /** The values in a row. */
  int width() {
    return Math.max(1, aggregators.size());
  }

  /** Returns the word after the option, or the same word if it is none. */
  int parseOption(Args args, int at) {
    if (args.is(at, "LATEST")) {
      latest = true;
      return at + 1;
    } else if (args.is(at, "EMPTY")) {
      showsEmpty = true;
      return at + 1;
    } else if (args.is(at, "COUNT")) {
      count = args.longOr(Words.valueOf(args, at, "COUNT"), 0);
      if (count < 1) {
        throw SeriesErrors.of("Invalid COUNT value");
      }
      return at + 2;
    } else if (args.is(at, "AGGREGATION")) {
      aggregators = parseAggregators(args, Words.valueOf(args, at, "AGGREGATION"));
      duration = parseDuration(args, at + 2);
      return at + 3;
    } else if (args.is(at, "ALIGN")) {
      alignWord = Words.valueOf(args, at, "ALIGN");
      return at + 2;
    } else if (args.is(at, "BUCKETTIMESTAMP")) {
      offsetWord = Words.valueOf(args, at, "BUCKETTIMESTAMP");
      return at + 2;
    } else if (args.is(at, "FILTER_BY_VALUE")) {
      filter = new SampleFilter(filter.times(), true, bound(args, at + 1), bound(args, at + 2));
      return at + 3;
    }
    return args.is(at, "FILTER_BY_TS") ? parseTimes(args, at + 1) : at;
  }

  static List<Aggregator> parseAggregators(Args args, int word) {
    String[] names = args.textToZero(word).split(",", MAX_AGGREGATORS + 1);
    if (names.length > MAX_AGGREGATORS) {
      throw SeriesErrors.of("a query takes at most " + MAX_AGGREGATORS + " aggregators");
    }
    List<Aggregator> parsed = new ArrayList<>(names.length);
    for (String name : names) {
      Aggregator aggregator = Aggregator.named(name);
      if (aggregator == null) {
        throw SeriesErrors.of("Unknown aggregation type");
      }
      parsed.add(aggregator);
    }
    return parsed;
  }

  static long parseDuration(Args args, int word) {
    long parsed = args.longOr(word, Long.MIN_VALUE);
    if (parsed <= 0) {
      throw parsed == Long.MIN_VALUE
          ? SeriesErrors.malformed("AGGREGATION")
          : SeriesErrors.of("bucketDuration must be greater than zero");
    }
    return parsed;
  }

  private static double bound(Args args, int word) {
    double bound = word < args.count() ? Words.number(args, word) : Double.NaN;
    if (Double.isNaN(bound)) {
      throw SeriesErrors.malformed("FILTER_BY_VALUE");
    }
    return bound;
  }

  private int parseTimes(Args args, int first) {
    int end = first;
    while (args.longOr(end, -1) >= 0) {
      end++;
    }
    if (end == first) {
      throw SeriesErrors.of("FILTER_BY_TS one or more arguments are missing");
    }
    long[] times =
        IntStream.range(first, end).mapToLong(args::longAt).sorted().distinct().toArray();
    filter = new SampleFilter(times, filter.byValue(), filter.min(), filter.max());
    return end;
  }

  /** Checks the options that depend on each other. */
  void finish(Args args) {
    if (!aggregators.isEmpty()) {
      buckets = new Buckets(duration, alignWord == 0 ? 0 : alignment(args));
      reportedOffset = offsetWord == 0 ? 0 : offset(args);
    } else if (alignWord > 0 || offsetWord > 0 || showsEmpty) {
      String option = alignWord > 0 ? "ALIGN" : showsEmpty ? "EMPTY" : "BUCKETTIMESTAMP";
      throw SeriesErrors.of(option + " parameter can only be used with AGGREGATION");
    }
  }

  private long alignment(Args args) {
    if (args.is(alignWord, "START") || args.is(alignWord, "-")) {
      if (args.is(fromWord, "-")) {
        throw SeriesErrors.of("start alignment can only be used with explicit start timestamp");
      }
      return from;
    }
    if (args.is(alignWord, "END") || args.is(alignWord, "+")) {
      if (args.is(fromWord + 1, "+")) {
        throw SeriesErrors.of("end alignment can only be used with explicit end timestamp");
      }
      return to;
    }
    return Words.unsigned(args, alignWord, "ALIGN");
  }

  private long offset(Args args) {
    return switch (args.briefToZero(offsetWord).toLowerCase(Locale.ROOT)) {
      case "-", "start", "low" -> 0;
      case "~", "mid" -> duration / 2;
      case "+", "end", "high" -> duration;
      default -> throw SeriesErrors.malformed("BUCKETTIMESTAMP");
    };
  }
}
