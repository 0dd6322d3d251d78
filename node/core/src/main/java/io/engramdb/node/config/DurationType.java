package io.engramdb.node.config;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** A parameter such as {@code 90s} or {@code 1h30m}. It is switched off by {@code 0}. */
@NullMarked
public record DurationType(int maxDays) implements ParameterType {
  private static final String OFF = "0";
  private static final Pattern TERM = Pattern.compile("([0-9]{1,10})(ms|s|m|h|d)");
  private static final Pattern TERMS = Pattern.compile("(?:" + TERM + "){1,5}");

  @Override
  public String canonical(String value) throws ConfigException {
    String lower = value.toLowerCase(Locale.ROOT);
    if (lower.equals(OFF) || lower.equals("off")) {
      return OFF;
    }
    if (!TERMS.matcher(lower).matches() || millis(lower) > Duration.ofDays(maxDays).toMillis()) {
      throw new ConfigException("argument must be " + describe());
    }
    return lower;
  }

  @Override
  public String describe() {
    return "0, or a duration such as 90s, 15m or 1h up to " + maxDays + "d";
  }

  /** Converts a canonical value. */
  public static long millis(String canonical) {
    long total = 0;
    for (Matcher term = TERM.matcher(canonical); term.find(); ) {
      long count = Long.parseLong(term.group(1));
      total +=
          switch (term.group(2)) {
            case "d" -> Duration.ofDays(count).toMillis();
            case "h" -> Duration.ofHours(count).toMillis();
            case "m" -> Duration.ofMinutes(count).toMillis();
            case "s" -> Duration.ofSeconds(count).toMillis();
            default -> count;
          };
    }
    return total;
  }
}
