package io.engramdb.node.search.expression;

import io.engramdb.node.search.model.Value;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code timefmt}: the {@code strftime} of C, in UTC and English. */
final class TimeFormatter {
  static final int MAX_FORMAT_BYTES = 1024;
  static final List<String> DAYS =
      List.of("Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday");
  static final List<String> MONTHS =
      List.of(
          "January",
          "February",
          "March",
          "April",
          "May",
          "June",
          "July",
          "August",
          "September",
          "October",
          "November",
          "December");

  /** Well within the years that {@link LocalDateTime} has. */
  private static final double MAX_SECONDS = 1e16;

  private TimeFormatter() {}

  /** Returns null if the number is no Unix time. */
  static @Nullable LocalDateTime time(double seconds) {
    return Math.abs(seconds) <= MAX_SECONDS
        ? LocalDateTime.ofEpochSecond((long) seconds, 0, ZoneOffset.UTC)
        : null;
  }

  static Value format(Call call) {
    LocalDateTime time = time(call.numberOrNan(0));
    if (time == null || (call.count() > 1 && call.string(1).length > MAX_FORMAT_BYTES)) {
      return Value.NULL;
    }
    String format =
        call.count() > 1 ? new String(call.string(1), StandardCharsets.ISO_8859_1) : "%FT%TZ";
    byte[] text = format(time, format).getBytes(StandardCharsets.ISO_8859_1);
    return text.length == 0 ? Value.NULL : call.copy(text, 0, text.length);
  }

  /** The format that a specifier abbreviates, if it does. */
  static @Nullable String expansion(char specifier) {
    return switch (specifier) {
      case 'c' -> "%a %b %e %H:%M:%S %Y";
      case 'D', 'x' -> "%m/%d/%y";
      case 'F' -> "%Y-%m-%d";
      case 'n' -> "\n";
      case 'r' -> "%I:%M:%S %p";
      case 'R' -> "%H:%M";
      case 't' -> "\t";
      case 'T', 'X' -> "%H:%M:%S";
      default -> null;
    };
  }

  private static String format(LocalDateTime time, String format) {
    var text = new StringBuilder();
    int at = 0;
    while (at < format.length()) {
      int start = at++;
      if (format.charAt(start) != '%' || at == format.length()) {
        text.append(format.charAt(start));
        continue;
      }
      boolean flagged = at + 1 < format.length() && "-_0^EO".indexOf(format.charAt(at)) >= 0;
      char flag = flagged ? format.charAt(at++) : '%';
      String field = field(time, format.charAt(at++), flag);
      if (field == null) {
        text.append(format, start, at);
      } else {
        text.append(flag == '^' ? field.toUpperCase(Locale.ROOT) : field);
      }
    }
    return text.toString();
  }

  private static @Nullable String field(LocalDateTime time, char specifier, char flag) {
    int weekday = time.getDayOfWeek().getValue() % 7;
    int clockHour = (time.getHour() + 11) % 12 + 1;
    char spaces = flag == '%' ? '_' : flag;
    return switch (specifier) {
      case 'a' -> DAYS.get(weekday).substring(0, 3);
      case 'A' -> DAYS.get(weekday);
      case 'b', 'h' -> MONTHS.get(time.getMonthValue() - 1).substring(0, 3);
      case 'B' -> MONTHS.get(time.getMonthValue() - 1);
      case 'C' -> pad(Math.floorDiv(time.getYear(), 100), 2, flag);
      case 'd' -> pad(time.getDayOfMonth(), 2, flag);
      case 'e' -> pad(time.getDayOfMonth(), 2, spaces);
      case 'g' -> pad(Math.floorMod(time.get(IsoFields.WEEK_BASED_YEAR), 100), 2, flag);
      case 'G' -> Integer.toString(time.get(IsoFields.WEEK_BASED_YEAR));
      case 'H' -> pad(time.getHour(), 2, flag);
      case 'I' -> pad(clockHour, 2, flag);
      case 'j' -> pad(time.getDayOfYear(), 3, flag);
      case 'k' -> pad(time.getHour(), 2, spaces);
      case 'l' -> pad(clockHour, 2, spaces);
      case 'm' -> pad(time.getMonthValue(), 2, flag);
      case 'M' -> pad(time.getMinute(), 2, flag);
      case 'p' -> time.getHour() < 12 ? "AM" : "PM";
      case 'P' -> time.getHour() < 12 ? "am" : "pm";
      case 's' -> Long.toString(time.toEpochSecond(ZoneOffset.UTC));
      case 'S' -> pad(time.getSecond(), 2, flag);
      case 'u' -> Integer.toString(time.getDayOfWeek().getValue());
      case 'U' -> pad((time.getDayOfYear() + 6 - weekday) / 7, 2, flag);
      case 'V' -> pad(time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR), 2, flag);
      case 'w' -> Integer.toString(weekday);
      case 'W' -> pad((time.getDayOfYear() + 6 - (weekday + 6) % 7) / 7, 2, flag);
      case 'y' -> pad(Math.floorMod(time.getYear(), 100), 2, flag);
      case 'Y' -> Integer.toString(time.getYear());
      case 'z' -> "+0000";
      case 'Z' -> "GMT";
      case '%' -> "%";
      default -> {
        String expansion = expansion(specifier);
        yield expansion == null ? null : format(time, expansion);
      }
    };
  }

  private static String pad(int number, int width, char flag) {
    String digits = Integer.toString(number);
    int missing = flag == '-' ? 0 : Math.max(0, width - digits.length());
    return (flag == '_' ? " " : "0").repeat(missing) + digits;
  }
}
