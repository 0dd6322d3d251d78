package io.engramdb.node.array;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import java.nio.charset.StandardCharsets;

/** Parses and writes the indexes of arrays, which are unsigned. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Indexes {
  /** 2^64 - 1, which follows the highest index. */
  static final long NONE = -1;

  private static final CommandError INVALID = CommandError.err("invalid array index");
  private static final long MAX_BEFORE_DIGIT = Long.divideUnsigned(NONE, 10);

  private Indexes() {}

  static long at(Args args, int word) {
    long index = unsignedAt(args, word);
    if (index == NONE) {
      throw INVALID;
    }
    return index;
  }

  /** Unlike other integers, an index may have a plus sign and leading zeros. */
  static long unsignedAt(Args args, int word) {
    byte[] text = args.array();
    int at = args.offset(word);
    int end = at + args.length(word);
    at += at < end && text[at] == '+' ? 1 : 0;
    if (at == end) {
      throw INVALID;
    }
    long value = 0;
    for (; at < end; at++) {
      int digit = text[at] - '0';
      if (digit < 0 || digit > 9 || value < 0 || value > MAX_BEFORE_DIGIT) {
        throw INVALID;
      }
      value = value * 10 + digit;
      if (Long.compareUnsigned(value, digit) < 0) {
        throw INVALID;
      }
    }
    return value;
  }

  /** Checks the indexes from the third word on, before a command changes or writes anything. */
  static void checkAll(Args args, int step) {
    for (int word = 2; word < args.count(); word += step) {
      at(args, word);
    }
  }

  /** Whether that many elements fit from an index on. */
  static boolean fit(long first, int count) {
    return Long.compareUnsigned(count, NONE - first) <= 0;
  }

  /** The index that many positions earlier in a ring; the distance is less than its length. */
  static long before(long index, long distance, long length) {
    return index - distance + (Long.compareUnsigned(distance, index) > 0 ? length : 0);
  }

  static byte[] text(long index) {
    return Long.toUnsignedString(index).getBytes(StandardCharsets.US_ASCII);
  }

  static void write(long index, ReplyWriter reply) {
    if (index >= 0) {
      reply.integer(index);
    } else {
      reply.bigNumber(Long.toUnsignedString(index));
    }
  }
}
