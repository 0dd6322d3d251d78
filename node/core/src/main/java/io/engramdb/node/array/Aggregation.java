package io.engramdb.node.array;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.commands.ExtendedFloat;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One AROP. It computes in decimal, with more digits than Redis' long double has. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Aggregation implements Elements.Visitor {
  private static final CommandError UNKNOWN = CommandError.err("unknown operation");
  private static final CommandError NO_VALUE = CommandError.err("MATCH requires a value argument");

  private static final MathContext SHOWN = new MathContext(17, RoundingMode.HALF_EVEN);
  private static final BigDecimal BELOW_LONGS = new BigDecimal("-9223372036854775809");
  private static final BigDecimal ABOVE_LONGS = new BigDecimal("9223372036854775808");

  private enum Operation {
    SUM,
    MIN,
    MAX,
    AND,
    OR,
    XOR,
    MATCH,
    USED
  }

  private final Operation operation;
  private final Args args;

  /** The elements that have contributed. */
  private long count;

  private long bits;
  private @Nullable BigDecimal finite;

  /** The same operation on the infinite elements; 0 if there are none. */
  private double infinite;

  private Aggregation(Operation operation, Args args) {
    this.operation = operation;
    this.args = args;
    bits = operation == Operation.AND ? -1 : 0;
  }

  /** {@code AROP key start end SUM|MIN|MAX|AND|OR|XOR|USED|MATCH value}. */
  static void run(ExecutionContext context, Args args, ReplyWriter reply) {
    long start = Indexes.at(args, 2);
    long end = Indexes.at(args, 3);
    Operation operation = operationOf(args);
    if (args.count() != (operation == Operation.MATCH ? 6 : 5)) {
      throw operation == Operation.MATCH ? NO_VALUE : CommandError.arity("arop");
    }
    Aggregation aggregation = new Aggregation(operation, args);
    Reads.read(context, args).elements.visit(start, end, aggregation);
    aggregation.write(reply);
  }

  private static Operation operationOf(Args args) {
    for (Operation operation : Operation.values()) {
      if (args.is(4, operation.name())) {
        return operation;
      }
    }
    throw UNKNOWN;
  }

  @Override
  public boolean visit(long index, byte[] value) {
    switch (operation) {
      case USED -> count++;
      case MATCH -> count += args.equals(5, value) ? 1 : 0;
      default -> addText(value);
    }
    return true;
  }

  private void addText(byte[] text) {
    if (Numbers.isLong(text, 0, text.length)) {
      add(BigDecimal.valueOf(Numbers.parseLong(text, 0, text.length)));
      return;
    }
    ExtendedFloat.Parsed parsed = ExtendedFloat.parseExactly(text, 0, text.length);
    BigDecimal number = parsed.value();
    if (number != null) {
      add(number);
    } else if (parsed.kind() == ExtendedFloat.Kind.INFINITE) {
      addInfinity(text[0] == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
    }
  }

  private void add(BigDecimal number) {
    switch (operation) {
      case SUM -> finite = finite == null ? number : finite.add(number, MathContext.DECIMAL128);
      case MIN -> finite = finite == null ? number : finite.min(number);
      case MAX -> finite = finite == null ? number : finite.max(number);
      default -> {
        if (number.compareTo(BELOW_LONGS) > 0 && number.compareTo(ABOVE_LONGS) < 0) {
          addBits(number.longValue());
        }
      }
    }
  }

  private void addBits(long number) {
    count++;
    switch (operation) {
      case AND -> bits &= number;
      case OR -> bits |= number;
      default -> bits ^= number;
    }
  }

  private void addInfinity(double number) {
    switch (operation) {
      case SUM -> infinite += number;
      case MIN -> infinite = infinite == 0 ? number : Math.min(infinite, number);
      case MAX -> infinite = infinite == 0 ? number : Math.max(infinite, number);
      default -> {}
    }
  }

  private void write(ReplyWriter reply) {
    boolean finiteWins =
        switch (operation) {
          case MIN -> infinite >= 0;
          case MAX -> infinite <= 0;
          default -> infinite == 0;
        };
    if (operation == Operation.USED || operation == Operation.MATCH) {
      reply.integer(count);
    } else if (count > 0) {
      reply.integer(bits);
    } else if (finite != null && finiteWins) {
      reply.bulk(text(finite));
    } else if (infinite != 0) {
      reply.bulk(Doubles.bytes(infinite));
    } else {
      reply.nil();
    }
  }

  /** As C's {@code %.17g}. */
  private static String text(BigDecimal number) {
    BigDecimal shown = number.round(SHOWN).stripTrailingZeros();
    int exponent = shown.precision() - shown.scale() - 1;
    if (exponent >= -4 && exponent < SHOWN.getPrecision()) {
      return shown.toPlainString();
    }
    String digits = shown.scaleByPowerOfTen(-exponent).toPlainString();
    return String.format(Locale.ROOT, "%se%+03d", digits, exponent);
  }
}
