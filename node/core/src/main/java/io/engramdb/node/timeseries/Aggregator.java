package io.engramdb.node.timeseries;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The aggregators, with their numbers in RDB files. */
enum Aggregator {
  MIN(1),
  MAX(2),
  SUM(3),
  AVG(4),
  COUNT(5),
  FIRST(6),
  LAST(7),
  RANGE(8),
  STD_P(9),
  STD_S(10),
  VAR_P(11),
  VAR_S(12),
  TWA(13),
  COUNTNAN(14),
  COUNTALL(15);

  private static final List<Aggregator> ALL = List.of(values());

  final int number;

  /** In upper case, such as {@code STD.P}. */
  final String title = name().replace('_', '.');

  final String lowerCase = title.toLowerCase(Locale.ROOT);

  Aggregator(int number) {
    this.number = number;
  }

  static @Nullable Aggregator named(String name) {
    for (Aggregator each : ALL) {
      if (each.title.equalsIgnoreCase(name)) {
        return each;
      }
    }
    return null;
  }

  static @Nullable Aggregator numbered(long number) {
    return ALL.stream().filter(each -> each.number == number).findAny().orElse(null);
  }

  boolean needsExtremes() {
    return this == MIN || this == MAX || this == RANGE;
  }

  boolean isVariance() {
    return this == STD_P || this == STD_S || this == VAR_P || this == VAR_S;
  }

  boolean seesNan() {
    return this == COUNTNAN || this == COUNTALL;
  }
}
