package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What becomes of two values for one timestamp. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
enum DuplicatePolicy {
  BLOCK,
  LAST,
  FIRST,
  MIN,
  MAX,
  SUM;

  /** In the order of their numbers in RDB files, which start at 1. */
  static final List<DuplicatePolicy> ALL = List.of(values());

  private static final CommandError REFUSED =
      SeriesErrors.of(
          "Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode,"
              + " or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM");

  static @Nullable DuplicatePolicy at(Args args, int word) {
    for (DuplicatePolicy each : ALL) {
      if (args.is(word, each.name())) {
        return each;
      }
    }
    return null;
  }

  String lowerCase() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the value to keep, or throws the client's error. */
  double merge(double old, double added) {
    if (Double.isNaN(old) != Double.isNaN(added)) {
      if (this != FIRST && this != LAST) {
        throw REFUSED;
      }
      return Double.isNaN(old) ? added : old;
    }
    return switch (this) {
      case BLOCK -> throw REFUSED;
      case LAST -> added;
      case FIRST -> old;
      case MIN -> Math.min(old, added);
      case MAX -> Math.max(old, added);
      case SUM -> old + added;
    };
  }
}
