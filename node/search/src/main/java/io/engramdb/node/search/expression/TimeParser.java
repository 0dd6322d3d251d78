package io.engramdb.node.search.expression;

import io.engramdb.node.search.model.Value;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.List;

/**
 * {@code parsetime}: the {@code strptime} of C. Text after the end of the format is ignored, and
 * text that does not fit gives null.
 */
final class TimeParser {
  private static final List<String> HALF_DAYS = List.of("AM", "PM");

  private final String text;
  private int at;
  private boolean failed;

  private int year = 1900;
  private int month = 1;
  private int day = 1;
  private int hour;
  private int minute;
  private long second;
  private boolean twelveHours;
  private boolean afternoon;
  private long zoneSeconds;

  private TimeParser(String text) {
    this.text = text;
  }

  static Value parse(Call call) {
    byte[] text = call.string(0);
    byte[] format = call.string(1);
    if (format.length > TimeFormatter.MAX_FORMAT_BYTES) {
      return Value.NULL;
    }
    call.budget().allocate(Values.textBytes(text.length));
    var parser = new TimeParser(new String(text, StandardCharsets.ISO_8859_1));
    parser.read(new String(format, StandardCharsets.ISO_8859_1));
    return parser.failed ? Value.NULL : new Value.Numeric((double) parser.seconds());
  }

  private long seconds() {
    long days = LocalDate.of(year, month, 1).toEpochDay() + day - 1;
    int hours = twelveHours ? hour % 12 + (afternoon ? 12 : 0) : hour;
    return ((days * 24 + hours) * 60 + minute) * 60 + second - zoneSeconds;
  }

  private void read(String format) {
    int position = 0;
    while (position < format.length() && !failed) {
      char next = format.charAt(position++);
      if (next == '%' && position < format.length()) {
        if (position + 1 < format.length() && "-_0^EO".indexOf(format.charAt(position)) >= 0) {
          position++;
        }
        field(format.charAt(position++));
      } else if (Character.isWhitespace(next)) {
        skipSpaces();
      } else {
        require(take(next));
      }
    }
  }

  private void field(char specifier) {
    switch (specifier) {
      case 'a', 'A' -> name(TimeFormatter.DAYS);
      case 'b', 'B', 'h' -> month = name(TimeFormatter.MONTHS) + 1;
      case 'd', 'e' -> day = number(1, 31);
      case 'H', 'k' -> hour = number(0, 23);
      case 'I', 'l' -> {
        hour = number(1, 12);
        twelveHours = true;
      }
      case 'j' -> {
        month = 1;
        day = number(1, 366);
      }
      case 'm' -> month = number(1, 12);
      case 'M' -> minute = number(0, 59);
      case 'p', 'P' -> afternoon = name(HALF_DAYS) == 1;
      case 's' -> {
        year = 1970;
        second = digits(15);
      }
      case 'S' -> second = number(0, 61);
      case 'u', 'w' -> number(0, 7);
      case 'U', 'V', 'W' -> number(0, 53);
      case 'y' -> year = 1969 + (number(0, 99) + 31) % 100;
      case 'Y' -> year = number(0, 9999);
      case 'z' -> zone();
      case 'Z' -> {
        while (at < text.length() && Character.isLetter(text.charAt(at))) {
          at++;
        }
      }
      case '%' -> require(take('%'));
      default -> {
        String expansion = TimeFormatter.expansion(specifier);
        require(expansion != null);
        read(expansion == null ? "" : expansion);
      }
    }
  }

  private void zone() {
    skipSpaces();
    if (take('Z')) {
      return;
    }
    boolean west = take('-');
    require(west || take('+'));
    long minutes = 60L * number(0, 24);
    if (take(':') || isDigit()) {
      minutes += number(0, 59);
    }
    zoneSeconds = west ? -60 * minutes : 60 * minutes;
  }

  /** Reads a name or its first three letters, and returns its position in the list. */
  private int name(List<String> names) {
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      for (int length : new int[] {name.length(), Math.min(name.length(), 3)}) {
        if (text.regionMatches(true, at, name, 0, length)) {
          at += length;
          return i;
        }
      }
    }
    failed = true;
    return 0;
  }

  private int number(int min, int max) {
    long number = digits(Integer.toString(max).length());
    require(number >= min && number <= max);
    return (int) number;
  }

  private long digits(int maxDigits) {
    skipSpaces();
    require(isDigit());
    long number = 0;
    for (int count = 0; count < maxDigits && isDigit(); count++) {
      number = number * 10 + text.charAt(at++) - '0';
    }
    return number;
  }

  private boolean isDigit() {
    return at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9';
  }

  private void skipSpaces() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
  }

  private boolean take(char expected) {
    boolean found = at < text.length() && text.charAt(at) == expected;
    at += found ? 1 : 0;
    return found;
  }

  private void require(boolean condition) {
    failed |= !condition;
  }
}
