package io.engramdb.node.search.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.SearchErrors;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A cursor on the arguments of FT.CREATE or FT.ALTER, with RediSearch's errors for bad values. */
final class SchemaArguments {
  private static final int MAX_TEXT_BYTES = 64 << 10;
  private static final int MAX_QUOTED_BYTES = 128;
  private static final Pattern INTEGER = Pattern.compile("[+-]?\\d{1,18}(\\.0{0,18})?");

  private final Args args;
  private int position;

  SchemaArguments(Args args, int first) {
    this.args = args;
    position = first;
  }

  int remaining() {
    return args.count() - position;
  }

  /** Whether the argument that far ahead is this upper-case keyword. */
  boolean isAhead(int distance, String keyword) {
    return distance < remaining() && args.is(position + distance, keyword);
  }

  boolean isAtInteger() {
    return remaining() > 0 && args.longOr(position, Long.MIN_VALUE) != Long.MIN_VALUE;
  }

  /** Consumes the next argument if it is this upper-case keyword. */
  boolean accept(String keyword) {
    boolean found = isAhead(0, keyword);
    if (found) {
      position++;
    }
    return found;
  }

  /** Consumes the next argument if it names one of the constants. */
  <E extends Enum<E>> @Nullable E acceptAny(Iterable<E> constants) {
    for (E constant : constants) {
      if (accept(constant.name())) {
        return constant;
      }
    }
    return null;
  }

  /** Throws if the next argument is one of these unsupported keywords. */
  void refuse(String... keywords) {
    for (String keyword : keywords) {
      if (isAhead(0, keyword)) {
        throw SearchErrors.unsupported(keyword);
      }
    }
  }

  /** Returns the start of the next argument, for an error text. */
  String quote() {
    int length = Math.min(args.length(position), MAX_QUOTED_BYTES);
    return new String(args.array(), args.offset(position), length, UTF_8);
  }

  Bytes bytes(String subject) {
    requireMore(subject);
    if (args.length(position) > MAX_TEXT_BYTES) {
      throw bad(subject, "Value is longer than " + MAX_TEXT_BYTES + " bytes");
    }
    return args.bytes(position++);
  }

  String text(String subject) {
    byte[] bytes = bytes(subject).array();
    String text = new String(bytes, UTF_8);
    if (!Arrays.equals(bytes, text.getBytes(UTF_8))) {
      throw bad(subject, "Value is not valid UTF-8");
    }
    return text;
  }

  <E extends Enum<E>> E constant(String subject, E[] constants) {
    requireMore(subject);
    E constant = acceptAny(Arrays.asList(constants));
    if (constant == null) {
      throw bad(subject, "Unknown argument");
    }
    return constant;
  }

  long integer(String subject, long min, long max) {
    String text = bytes(subject).toString();
    if (!INTEGER.matcher(text).matches()) {
      throw notConvertible(subject);
    }
    long value = Long.parseLong(text.split("\\.", -1)[0]);
    if (value < min || value > max) {
      throw bad(subject, "Value is outside acceptable bounds (" + min + " to " + max + ")");
    }
    return value;
  }

  /** Reads the length of the list that follows. */
  int count(String subject, int max) {
    int count = (int) integer(subject, 0, max);
    if (count > remaining()) {
      throw missing(subject);
    }
    return count;
  }

  /** Reads a finite number that is not negative. */
  double number(String subject) {
    double value = Decimals.parse(bytes(subject));
    if (Double.isNaN(value)) {
      throw notConvertible(subject);
    }
    if (value < 0 || Double.isInfinite(value)) {
      throw bad(subject, "Value is outside acceptable bounds");
    }
    return Math.abs(value);
  }

  private void requireMore(String subject) {
    if (remaining() <= 0) {
      throw missing(subject);
    }
  }

  private static CommandError missing(String subject) {
    return bad(subject, "Expected an argument, but none provided");
  }

  private static CommandError notConvertible(String subject) {
    return bad(subject, "Could not convert argument to expected type");
  }

  private static CommandError bad(String subject, String reason) {
    return SearchErrors.of("Bad arguments for " + subject + ": " + reason);
  }
}
