package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.StringValue;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * INCREX: adds to a number, but not beyond bounds, and says at once when the key expires.
 *
 * <p>Without SATURATE a sum out of bounds changes nothing, the expiry included.
 */
final class BoundedIncrement {

  private static final CommandError TIME_MISSING =
      CommandError.err("ENX flag requires an expiration");
  private static final CommandError BOUNDS_CROSSED =
      CommandError.err("LBOUND can't be greater than UBOUND");
  private static final CommandError INCREMENT_NOT_INTEGER = notAnInteger("Increment");
  private static final CommandError LOWER_NOT_INTEGER = notAnInteger("LBOUND");
  private static final CommandError UPPER_NOT_INTEGER = notAnInteger("UBOUND");
  private static final CommandError INCREMENT_NOT_FLOAT = notAFloat("Increment");
  private static final CommandError LOWER_NOT_FLOAT = notAFloat("LBOUND");
  private static final CommandError UPPER_NOT_FLOAT = notAFloat("UBOUND");
  private static final CommandError INFINITE_INCREMENT =
      CommandError.err("BYFLOAT increment cannot be Infinity");
  private static final CommandError INFINITE_VALUE = CommandError.err("value cannot be Infinity");
  private static final CommandError APPLIED_OVERFLOW =
      CommandError.err("applied increment would overflow");
  private static final CommandError APPLIED_INFINITE =
      CommandError.err("applied increment would be Infinity");

  /** Greater than every float, for comparisons only. */
  private static final BigDecimal INFINITY = BigDecimal.ONE.scaleByPowerOfTen(5000);

  private static final int NOT_GIVEN = 0;

  private final SetOptions expiry = SetOptions.none();
  private boolean saturates;

  /** ENX: a time to live that is there stays. */
  private boolean onlyNewExpiry;

  private long increment = 1;

  /** The increment of BYFLOAT, otherwise null. */
  private @Nullable BigDecimal floatIncrement;

  private int incrementWord = NOT_GIVEN;
  private int lowerWord = NOT_GIVEN;
  private int upperWord = NOT_GIVEN;

  /** Reads the options; an error in the increment comes before one in what follows. */
  private BoundedIncrement(Args args) {
    for (int i = 2; i < args.count(); i++) {
      if (args.is(i, "SATURATE") && !saturates) {
        saturates = true;
      } else if (args.is(i, "ENX") && !onlyNewExpiry && !expiry.persist) {
        onlyNewExpiry = true;
      } else if (args.is(i, "PERSIST") && !expiry.persist && !expiry.hasTime() && !onlyNewExpiry) {
        expiry.persist = true;
      } else if (args.is(i, "BYINT")) {
        incrementWord = number(args, i, incrementWord);
        increment = args.longAt(incrementWord, INCREMENT_NOT_INTEGER);
        i = incrementWord;
      } else if (args.is(i, "BYFLOAT")) {
        incrementWord = number(args, i, incrementWord);
        floatIncrement = floatIncrement(args, incrementWord);
        i = incrementWord;
      } else if (args.is(i, "LBOUND")) {
        lowerWord = number(args, i, lowerWord);
        i = lowerWord;
      } else if (args.is(i, "UBOUND")) {
        upperWord = number(args, i, upperWord);
        i = upperWord;
      } else {
        i = expiry.time(args, i, expiry.persist || expiry.hasTime());
      }
    }
  }

  private static CommandError notAnInteger(String what) {
    return CommandError.err(what + " is not an integer or out of range");
  }

  private static CommandError notAFloat(String what) {
    return CommandError.err(what + " is not a valid float");
  }

  /** The word behind an option that may be given once. */
  private static int number(Args args, int optionWord, int givenBefore) {
    if (givenBefore != NOT_GIVEN || optionWord + 1 >= args.count()) {
      throw CommandError.SYNTAX;
    }
    return optionWord + 1;
  }

  /**
   * {@code INCREX key [BYINT n|BYFLOAT x] [LBOUND n] [UBOUND n] [SATURATE] [EX s|PX ms|EXAT s|PXAT
   * ms|PERSIST] [ENX]} / the new value and what was added / effects: {@code SET key new [PXAT
   * ms|KEEPTTL]}, or {@code DEL} for a time that has passed / O(1).
   */
  static void incrEx(ExecutionContext cx, Args args, ReplyWriter reply) {
    BoundedIncrement request = new BoundedIncrement(args);
    if (request.floatIncrement != null) {
      request.addFloat(cx, args, request.floatIncrement, reply);
    } else {
      request.addInteger(cx, args, reply);
    }
  }

  private void addInteger(ExecutionContext cx, Args args, ReplyWriter reply) {
    long lower =
        lowerWord == NOT_GIVEN ? Long.MIN_VALUE : args.longAt(lowerWord, LOWER_NOT_INTEGER);
    long upper =
        upperWord == NOT_GIVEN ? Long.MAX_VALUE : args.longAt(upperWord, UPPER_NOT_INTEGER);
    checkBoundsAndTime(cx, args, lower > upper);
    Entry entry = Typed.find(cx, args, 1);
    long old = entry == null ? 0 : StringCommands.number(entry);
    long sum = old + increment;
    boolean overflows = ((old ^ sum) & (increment ^ sum)) < 0;
    boolean tooHigh = overflows ? increment > 0 : sum > upper;
    boolean tooLow = overflows ? increment < 0 : sum < lower;
    if ((tooHigh || tooLow) && !saturates) {
      reply.array(2);
      reply.integer(old);
      reply.integer(0);
      return;
    }
    long result = tooHigh ? upper : tooLow ? lower : sum;
    long applied = result - old;
    if (((result ^ old) & (result ^ applied)) < 0) {
      throw APPLIED_OVERFLOW;
    }
    if (!removesAsPast(cx, args, entry)) {
      expire(cx, StringCommands.storeNumber(cx, args, entry, result));
      record(cx, args, Numbers.bytes(result));
    }
    reply.array(2);
    reply.integer(result);
    reply.integer(applied);
  }

  private void addFloat(ExecutionContext cx, Args args, BigDecimal addend, ReplyWriter reply) {
    BigDecimal lower =
        lowerWord == NOT_GIVEN
            ? ExtendedFloat.GREATEST.negate()
            : parse(args, lowerWord, LOWER_NOT_FLOAT);
    BigDecimal upper =
        upperWord == NOT_GIVEN ? ExtendedFloat.GREATEST : parse(args, upperWord, UPPER_NOT_FLOAT);
    checkBoundsAndTime(cx, args, lower.compareTo(upper) > 0);
    Entry entry = Typed.find(cx, args, 1);
    BigDecimal old = floatOf(Typed.string(entry));
    BigDecimal sum = ExtendedFloat.add(old, addend);
    if (sum == null) {
      sum = addend.signum() > 0 ? INFINITY : INFINITY.negate();
    }
    boolean tooHigh = sum.compareTo(upper) > 0;
    boolean tooLow = sum.compareTo(lower) < 0;
    if ((tooHigh || tooLow || isInfinite(sum)) && !saturates) {
      reply.array(2);
      reply.decimal(ExtendedFloat.text(old));
      reply.decimal(ExtendedFloat.text(BigDecimal.ZERO));
      return;
    }
    BigDecimal result = tooHigh ? upper : tooLow ? lower : sum;
    BigDecimal applied = isInfinite(result) ? null : ExtendedFloat.add(result, old.negate());
    if (applied == null) {
      throw APPLIED_INFINITE;
    }
    byte[] text = ExtendedFloat.text(result);
    if (!removesAsPast(cx, args, entry)) {
      expire(cx, StringCommands.storeFloat(cx, args, entry, text));
      record(cx, args, text);
    }
    reply.array(2);
    reply.decimal(text);
    reply.decimal(ExtendedFloat.text(applied));
  }

  private static BigDecimal floatIncrement(Args args, int word) {
    BigDecimal increment = parse(args, word, INCREMENT_NOT_FLOAT);
    if (isInfinite(increment)) {
      throw INFINITE_INCREMENT;
    }
    return increment;
  }

  private static BigDecimal parse(Args args, int word, CommandError otherwise) {
    byte[] array = args.array();
    int offset = args.offset(word);
    var parsed = ExtendedFloat.parse(array, offset, args.length(word));
    if (parsed.kind() == ExtendedFloat.Kind.INFINITE) {
      return array[offset] == '-' ? INFINITY.negate() : INFINITY;
    }
    BigDecimal value = parsed.value();
    if (value == null) {
      throw otherwise;
    }
    return value;
  }

  private static boolean isInfinite(BigDecimal value) {
    return value.abs().compareTo(INFINITY) == 0;
  }

  private static BigDecimal floatOf(@Nullable StringValue string) {
    if (string == null) {
      return BigDecimal.ZERO;
    }
    var parsed = ExtendedFloat.parse(string);
    if (parsed.kind() == ExtendedFloat.Kind.INFINITE) {
      throw INFINITE_VALUE;
    }
    BigDecimal value = parsed.value();
    if (value == null) {
      throw CommandError.NOT_A_FLOAT;
    }
    return value;
  }

  private void checkBoundsAndTime(ExecutionContext cx, Args args, boolean crossed) {
    if (crossed) {
      throw BOUNDS_CROSSED;
    }
    if (onlyNewExpiry && !expiry.hasTime()) {
      throw TIME_MISSING;
    }
    expiry.resolveTime(cx, args, "increx");
  }

  /** A key that would expire at a time that has passed is removed instead, or not made at all. */
  private boolean removesAsPast(ExecutionContext cx, Args args, @Nullable Entry entry) {
    if (onlyNewExpiry && entry != null && entry.expires()) {
      // From here on as if no time had been given.
      expiry.expireAtMs = SetOptions.NO_TIME;
    }
    boolean isPast = expiry.absoluteTime && expires() && cx.expiresAtOnce(expiry.expireAtMs);
    if (isPast && entry != null) {
      EffectWords.delete(cx, args, 1);
      cx.db().remove(entry);
    }
    return isPast;
  }

  private boolean expires() {
    return expiry.expireAtMs != SetOptions.NO_TIME;
  }

  private void expire(ExecutionContext cx, Entry stored) {
    if (expires()) {
      cx.db().expireAt(stored, expiry.expireAtMs);
    } else if (expiry.persist) {
      cx.db().clearExpiry(stored);
    }
  }

  private void record(ExecutionContext cx, Args args, byte[] result) {
    var effects = cx.effects();
    effects.begin(cx.db().index(), EffectWords.SET, expires() ? 4 : expiry.persist ? 2 : 3);
    effects.argument(args, 1);
    effects.argument(result);
    if (expires()) {
      effects.argument(EffectWords.PXAT);
      effects.argument(expiry.expireAtMs);
    } else if (!expiry.persist) {
      effects.argument(EffectWords.KEEPTTL);
    }
  }

  /** The name of a request's keyspace event. */
  static String event(Args args) {
    for (int i = 2; i < args.count(); i++) {
      if (args.is(i, "BYFLOAT")) {
        return "incrbyfloat";
      }
    }
    return "incrby";
  }
}
