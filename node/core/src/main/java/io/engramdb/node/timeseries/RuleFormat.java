package io.engramdb.node.timeseries;

import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The items of a series' rules, with the state of their open buckets. */
final class RuleFormat {
  // The first encodings with an alignment, and without a flag after a single double.
  private static final int WITH_ALIGNMENT = 6;
  private static final int WITHOUT_FLAG = 7;

  private static final long NO_BUCKET = -1;
  private static final double MAX_COUNT = 0x1p52;

  private RuleFormat() {}

  static void write(Series series, int version, ModuleOutput out) {
    out.writeLong(series.rules.size());
    for (Rule rule : series.rules) {
      Accumulator state = rule.savedState(series.samples, series.ruleFloor(), Effort.UNLIMITED);
      SeriesFormat.writeString(rule.destination, out);
      out.writeLong(rule.buckets.duration());
      out.writeLong(rule.buckets.alignment());
      out.writeLong(rule.aggregator.number);
      out.writeLong(rule.isOpen() ? Math.max(0, rule.start) : NO_BUCKET);
      if (version >= SeriesFormat.WITH_NAN) {
        out.writeLong(state.has(rule.aggregator) ? 1 : 0);
      }
      writeState(rule, state, out);
    }
  }

  private static void writeState(Rule rule, Accumulator state, ModuleOutput out) {
    switch (rule.aggregator) {
      case MIN, MAX, RANGE -> {
        out.writeDouble(state.max);
        out.writeDouble(state.min);
      }
      case SUM, COUNT, COUNTNAN, COUNTALL ->
          SeriesFormat.writeDouble(state.result(rule.aggregator), out);
      case LAST -> out.writeDouble(state.count == 0 ? 0 : state.last);
      case AVG -> {
        boolean overflowed = !Double.isFinite(state.sum);
        SeriesFormat.writeDouble(overflowed ? state.mean : state.sum, out);
        out.writeDouble((double) state.count);
        out.writeLong(overflowed ? 1 : 0);
      }
      case FIRST -> {
        out.writeDouble(state.first);
        out.writeLong(state.count == 0 ? 1 : 0);
      }
      case STD_P, STD_S, VAR_P, VAR_S -> {
        SeriesFormat.writeDouble(state.sum, out);
        SeriesFormat.writeDouble(state.squares, out);
        out.writeLong(state.count);
      }
      case TWA -> writeArea(rule, state, out);
    }
  }

  private static void writeArea(Rule rule, Accumulator state, ModuleOutput out) {
    boolean hasLast = state.lastTime != Samples.NONE;
    SeriesFormat.writeDouble(state.area, out);
    out.writeLong(hasLast ? state.lastTime : 0);
    out.writeDouble(hasLast ? state.last : 0);
    out.writeLong(Math.max(0, rule.start));
    out.writeLong(rule.isOpen() ? rule.buckets.endOf(rule.start) : 0);
    out.writeLong(state.count == 0 ? 0 : Math.max(0, state.areaStart));
    out.writeLong(state.count == 0 ? 0 : state.lastTime);
    out.writeLong(hasLast ? 0 : 1);
    out.writeLong(state.count);
    out.writeLong(0);
  }

  /** A series that has a source must have no rules. */
  static List<Rule> read(ModuleInput in, int version, boolean hasSource) throws IOException {
    long count = in.readLong();
    SeriesFormat.require(count >= 0 && count <= Rule.MAX_RULES, "the number of rules");
    SeriesFormat.require(count == 0 || !hasSource, "a chain of rules");
    List<Rule> rules = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      rules.add(readRule(in, version));
    }
    return List.copyOf(rules);
  }

  private static Rule readRule(ModuleInput in, int version) throws IOException {
    byte[] destination = in.readString();
    long duration = in.readLong();
    long alignment = version >= WITH_ALIGNMENT ? in.readLong() : 0;
    Aggregator aggregator = Aggregator.numbered(in.readLong());
    long start = in.readLong();
    if (aggregator == null || duration <= 0 || alignment < 0 || start < NO_BUCKET) {
      throw new IOException("a rule is invalid");
    }
    Rule rule = new Rule(destination, aggregator, new Buckets(duration, alignment));
    in.reserve(rule.sizeBytes());
    rule.start = rule.buckets.startOf(Math.max(0, start));
    rule.state.count = version < SeriesFormat.WITH_NAN || in.readLong() != 0 ? 1 : 0;
    readState(rule, in, version);
    SeriesFormat.require(rule.state.count >= 0 && rule.state.nans >= 0, "a rule's state");
    if (start == NO_BUCKET) {
      rule.reset();
    } else if (!rule.state.has(aggregator)) {
      rule.state.begin(rule.start);
    }
    return rule;
  }

  private static void readState(Rule rule, ModuleInput in, int version) throws IOException {
    Accumulator state = rule.state;
    switch (rule.aggregator) {
      case MIN, MAX, RANGE -> {
        state.max = in.readDouble();
        state.min = in.readDouble();
        if (version < WITH_ALIGNMENT) {
          in.readString();
        }
      }
      case SUM -> state.sum = readSingle(in, version);
      case LAST -> state.last = readSingle(in, version);
      case COUNT, COUNTALL -> state.count = countOf(readSingle(in, version));
      case COUNTNAN -> state.nans = countOf(readSingle(in, version));
      case AVG -> {
        state.mean = in.readDouble();
        state.count = countOf(in.readDouble());
        state.sum = in.readLong() == 0 ? state.mean : Double.POSITIVE_INFINITY;
      }
      case FIRST -> {
        state.first = in.readDouble();
        state.count = in.readLong() == 0 ? 1 : 0;
      }
      case STD_P, STD_S, VAR_P, VAR_S -> {
        state.sum = in.readDouble();
        state.squares = in.readDouble();
        state.count = countOf((double) in.readLong());
        state.first = state.sum / (double) state.count;
        state.squaredDeviations = state.squares - state.sum * state.first;
        rule.imprecise = true;
      }
      case TWA -> readArea(state, in);
    }
  }

  private static double readSingle(ModuleInput in, int version) throws IOException {
    double value = in.readDouble();
    if (version < WITHOUT_FLAG) {
      in.readLong();
    }
    return value;
  }

  /** Returns -1 for a count that further samples could not raise. */
  private static long countOf(double count) {
    return count < MAX_COUNT ? (long) count : -1;
  }

  static boolean isCount(long count) {
    return count >= 0 && count < MAX_COUNT;
  }

  private static void readArea(Accumulator state, ModuleInput in) throws IOException {
    state.area = in.readDouble();
    long lastTime = in.readLong();
    state.last = in.readDouble();
    // The bucket's ends follow from the rule.
    in.readLong();
    in.readLong();
    state.areaStart = in.readLong();
    in.readLong();
    boolean hasEarlier = in.readLong() == 0;
    state.count = countOf((double) in.readLong());
    in.readLong();
    state.lastTime = hasEarlier || state.count > 0 ? Math.max(0, lastTime) : Samples.NONE;
  }
}
