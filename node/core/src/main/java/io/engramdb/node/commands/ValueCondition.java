package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.value.StringValue;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** What SET and DELEX may demand of the string that is there; a value or digest follows. */
enum ValueCondition {
  IFEQ,
  IFNE,
  IFDEQ,
  IFDNE;

  private static final int DIGEST_DIGITS = 16;
  private static final CommandError NOT_A_DIGEST =
      CommandError.err("must be exactly " + DIGEST_DIGITS + " hexadecimal characters");
  private static final HexFormat UPPER_CASE = HexFormat.of().withUpperCase();
  private static final ValueCondition[] ALL = values();

  /** The condition that this word names, or null. */
  static @Nullable ValueCondition at(Args args, int word) {
    if (args.length(word) < IFEQ.name().length()) {
      // Most options of SET are shorter.
      return null;
    }
    for (ValueCondition each : ALL) {
      if (args.is(word, each.name())) {
        return each;
      }
    }
    return null;
  }

  /** The digest that DIGEST shows. */
  static String digest(StringValue string) {
    return HexFormat.of().toHexDigits(string.xxh3());
  }

  /**
   * Whether a string, or no string, is as the word demands.
   *
   * @throws CommandError if the word must be a digest and has not its length
   */
  boolean accepts(@Nullable StringValue string, Args args, int word) {
    boolean wantsEqual = this == IFEQ || this == IFDEQ;
    if (string == null) {
      return !wantsEqual;
    }
    return (this == IFEQ || this == IFNE
            ? isEqual(string, args, word)
            : hasDigest(string, args, word))
        == wantsEqual;
  }

  private static boolean isEqual(StringValue string, Args args, int word) {
    return string.matches(args.array(), args.offset(word), args.length(word));
  }

  private static boolean hasDigest(StringValue string, Args args, int word) {
    if (args.length(word) != DIGEST_DIGITS) {
      throw NOT_A_DIGEST;
    }
    return args.is(word, UPPER_CASE.toHexDigits(string.xxh3()));
  }
}
