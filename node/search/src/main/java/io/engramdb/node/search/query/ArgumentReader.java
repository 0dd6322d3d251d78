package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.SearchErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Reads a request from left to right, with RediSearch's error texts. Whatever it returns is a copy.
 * The parameter {@code option} names the keyword whose value is read, for the error.
 */
public final class ArgumentReader {
  /** An argument's array, its wrapper and the object that the caller makes of it. */
  private static final int ARGUMENT_OVERHEAD_BYTES = 128;

  /** The copy, and a string of two bytes per character. */
  private static final long BYTES_PER_BYTE = 3;

  private static final int MAX_ARGUMENTS = 1_000_000;

  private final Args args;
  private final int first;
  private final LongConsumer reserve;
  private int position;

  /**
   * Starts at an argument, from which errors count their position.
   *
   * @param reserve receives requests for the memory of the parsed request, and may throw
   */
  public ArgumentReader(Args args, int first, LongConsumer reserve) {
    this.args = args;
    this.first = first;
    this.reserve = reserve;
    position = first;
    if (remaining() > MAX_ARGUMENTS) {
      throw SearchErrors.of("Request has more than " + MAX_ARGUMENTS + " arguments");
    }
  }

  public boolean hasNext() {
    return position < args.count();
  }

  public boolean nextIsInteger() {
    return hasNext() && args.longOr(position, Long.MIN_VALUE) != Long.MIN_VALUE;
  }

  public int remaining() {
    return args.count() - position;
  }

  /** Whether the next argument is this keyword, in any case. */
  public boolean nextIs(String upperCase) {
    return isAhead(0, upperCase);
  }

  /** Whether a keyword follows after that many other arguments. */
  public boolean isAhead(int distance, String upperCase) {
    return distance < remaining() && args.is(position + distance, upperCase);
  }

  /** Consumes the next argument if it is this keyword, in any case. */
  public boolean accept(String upperCase) {
    boolean found = nextIs(upperCase);
    if (found) {
      position++;
    }
    return found;
  }

  public Bytes bytes(String option) {
    int argument = take(option);
    reserve.accept(ARGUMENT_OVERHEAD_BYTES + BYTES_PER_BYTE * args.length(argument));
    return args.bytes(argument);
  }

  /** Decodes the next argument as UTF-8. */
  public String text(String option) {
    return bytes(option).toString();
  }

  /** Both bounds are inclusive. */
  public long integer(String option, long min, long max) {
    double value = number(option);
    if (value != Math.rint(value) || Double.isInfinite(value)) {
      throw notConvertible(option);
    }
    long exact = args.longOr(position - 1, (long) value);
    if (exact < min || exact > max) {
      throw badArguments(option, "Value is outside acceptable bounds");
    }
    return exact;
  }

  /** May be infinite, but is never NaN. */
  public double number(String option) {
    int argument = take(option);
    int offset = args.offset(argument);
    double value = Decimals.parse(args.array(), offset, offset + args.length(argument));
    if (Double.isNaN(value)) {
      throw notConvertible(option);
    }
    return value;
  }

  /** Reads the length of a list, and checks that so many arguments follow. */
  public int count(String option) {
    long count = integer(option, 0, Long.MAX_VALUE);
    if (count > remaining()) {
      throw missing(option);
    }
    return (int) count;
  }

  /** Reads a count and so many arguments. */
  public List<Bytes> list(String option) {
    List<Bytes> list = new ArrayList<>();
    for (int left = count(option); left > 0; left--) {
      list.add(bytes(option));
    }
    return list;
  }

  /** Requests memory for something that the caller derives from the arguments. */
  public void reserve(long bytes) {
    reserve.accept(bytes);
  }

  /** The error for the next argument, which must exist. */
  public CommandError unknownArgument() {
    int offset = args.offset(position);
    String argument = QueryErrors.excerpt(args.array(), offset, offset + args.length(position));
    return SearchErrors.of(
        "Unknown argument `" + argument + "` at position " + (position - first) + " for <main>");
  }

  public static CommandError badArguments(String option, String reason) {
    return SearchErrors.of("Bad arguments for " + option + ": " + reason);
  }

  private int take(String option) {
    if (!hasNext()) {
      throw missing(option);
    }
    return position++;
  }

  private static CommandError missing(String option) {
    return badArguments(option, "Expected an argument, but none provided");
  }

  private static CommandError notConvertible(String option) {
    return badArguments(option, "Could not convert argument to expected type");
  }
}
