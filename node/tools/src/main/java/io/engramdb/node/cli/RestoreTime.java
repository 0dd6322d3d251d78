package io.engramdb.node.cli;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Parses the argument of {@code --to-time}. Never guesses a time zone or the order of a date. */
@NullMarked
final class RestoreTime {
  /** A number of fewer digits is a time in seconds. */
  private static final int DIGITS_OF_MILLISECONDS = 12;

  private static final Pattern TIME =
      Pattern.compile(
          "(?<year>\\d{4})[-/]?(?<month>\\d\\d)[-/]?(?<day>\\d\\d)"
              + "(?:[Tt_ ]*(?<hour>\\d\\d):?(?<minute>\\d\\d)"
              + "(?::?(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?)? *(?<zone>.*)");

  /** Digits that read as a date of this century, with or without a time of day. */
  private static final Pattern COMPACT = Pattern.compile("20\\d\\d[01]\\d[0-3]\\d(\\d{4}|\\d{6})?");

  private RestoreTime() {}

  /**
   * Returns Unix milliseconds.
   *
   * @throws IllegalArgumentException with a message that says what to change
   */
  static long parseMs(String argument) {
    String text = argument.strip();
    if (text.matches("\\d{1,18}") && !COMPACT.matcher(text).matches()) {
      return Long.parseLong(text) * (text.length() < DIGITS_OF_MILLISECONDS ? 1000 : 1);
    }
    if (text.matches("\\d{1,11}\\.\\d{1,9}")) {
      return new BigDecimal(text).movePointRight(3).longValue();
    }
    Matcher parts = TIME.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "write the date with the year first, the time and the zone, like 2026-11-22T03:00:00Z");
    }
    String date = String.join("-", parts.group("year"), parts.group("month"), parts.group("day"));
    if (parts.group("hour") == null) {
      throw new IllegalArgumentException(
          "add the time of day and the zone, like " + date + "T03:00:00Z");
    }
    try {
      LocalDateTime local =
          LocalDateTime.parse(
              "%sT%s:%s:%s.%s"
                  .formatted(
                      date,
                      parts.group("hour"),
                      parts.group("minute"),
                      Objects.requireNonNullElse(parts.group("second"), "00"),
                      Objects.requireNonNullElse(parts.group("fraction"), "0")));
      return local.toInstant(offset(local, parts.group("zone"))).toEpochMilli();
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static ZoneOffset offset(LocalDateTime local, String zone) {
    if (zone.matches("(?i)Z|UTC|GMT")) {
      return ZoneOffset.UTC;
    }
    if (zone.matches("(UTC|GMT)?[+-][0-9:]+( [A-Z]+)?")) {
      return ZoneOffset.of(zone.replaceAll("[A-Z ]", ""));
    }
    if (!zone.contains("/")) {
      throw new IllegalArgumentException(
          "%s: add Z for UTC or an offset, like %sZ or %s+01:00"
              .formatted(
                  zone.isEmpty() ? "the time zone is missing" : zone + " is no unique time zone",
                  local,
                  local));
    }
    List<ZoneOffset> offsets = ZoneId.of(zone).getRules().getValidOffsets(local);
    if (offsets.size() != 1) {
      throw new IllegalArgumentException(
          "the clocks changed then: add an offset like +01:00 in place of " + zone);
    }
    return offsets.getFirst();
  }
}
