package io.engramdb.node.commands;

import io.engramdb.node.base.Excerpt;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.GlobPattern;
import io.engramdb.node.command.Numbers;
import java.util.Locale;
import java.util.function.IntSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Cursor and options of SCAN and its relatives, read from a request. */
final class ScanOptions {

  /** What a command scans: some options are for one alone. */
  enum Kind {
    KEYS,
    KEYS_BY_SLOT,
    FIELDS,
    MEMBERS,
    SCORED_MEMBERS
  }

  private static final CommandError INVALID_CURSOR = CommandError.err("invalid cursor");
  private static final CommandError ONLY_FIELDS_HAVE_VALUES =
      CommandError.err("NOVALUES option can only be used in HSCAN");
  private static final CommandError ONLY_MEMBERS_HAVE_SCORES =
      CommandError.err("NOSCORES option can only be used in ZSCAN");
  private static final int DEFAULT_COUNT = 10;

  /** Buckets visited at most for each element asked for; empty ones cost time too. */
  private static final int VISITS_PER_ELEMENT = 10;

  final long cursor;
  private long count = DEFAULT_COUNT;
  @Nullable GlobPattern pattern;

  /** Name of the only type wanted, or null. */
  @Nullable String type;

  /** Whether a scan shows only the names of fields, or members without their scores. */
  boolean withoutValues;

  /** The word of the pattern; 0 if there is none. */
  int patternWord;

  /** The only slot wanted, or -1. */
  int slot = -1;

  ScanOptions(long cursor) {
    this.cursor = cursor;
  }

  /**
   * The cursor at that word; options are read by {@link #options}. As in Redis it ends at a zero
   * byte, and nothing means 0.
   */
  static ScanOptions at(Args args, int cursorWord) {
    if (Numbers.isLong(args.array(), args.offset(cursorWord), args.length(cursorWord))) {
      return new ScanOptions(args.longAt(cursorWord));
    }
    String word = Excerpt.of(args.array(), args.offset(cursorWord), args.length(cursorWord));
    int end = word.indexOf('\0');
    String text = end < 0 ? word : word.substring(0, end);
    if (text.isEmpty()) {
      return new ScanOptions(0);
    }
    try {
      return new ScanOptions(
          text.startsWith("-") ? Long.parseLong(text) : Long.parseUnsignedLong(text));
    } catch (NumberFormatException e) {
      throw INVALID_CURSOR;
    }
  }

  /** Reads the options from that word on. */
  ScanOptions options(Args args, int from, Kind kind) {
    int at = from;
    while (at < args.count()) {
      boolean noScores = args.is(at, "NOSCORES");
      if (noScores || args.is(at, "NOVALUES")) {
        if (kind != (noScores ? Kind.SCORED_MEMBERS : Kind.FIELDS)) {
          throw noScores ? ONLY_MEMBERS_HAVE_SCORES : ONLY_FIELDS_HAVE_VALUES;
        }
        withoutValues = true;
        at++;
        continue;
      }
      if (at + 1 == args.count()) {
        throw CommandError.SYNTAX;
      }
      if (args.is(at, "COUNT")) {
        count = args.longInRange(at + 1, 1, Long.MAX_VALUE, CommandError.SYNTAX);
      } else if (args.is(at, "MATCH")) {
        pattern = GlobPattern.of(args.copy(at + 1));
        patternWord = at + 1;
      } else if (args.is(at, "SLOT") && kind == Kind.KEYS_BY_SLOT) {
        slot = SlotCommands.slot(args, at + 1);
      } else if (args.is(at, "TYPE") && (kind == Kind.KEYS || kind == Kind.KEYS_BY_SLOT)) {
        type =
            Excerpt.of(args.array(), args.offset(at + 1), args.length(at + 1))
                .toLowerCase(Locale.ROOT);
      } else {
        throw CommandError.SYNTAX;
      }
      at += 2;
    }
    return this;
  }

  /** Visits buckets until {@code found} reaches COUNT; returns the cursor for the reply. */
  long nextPage(LongUnaryOperator visitBucket, IntSupplier found) {
    return nextPage(visitBucket, found, 0);
  }

  /** The same, but an unfilled page ends after no fewer visits than these. */
  long nextPage(LongUnaryOperator visitBucket, IntSupplier found, long minVisits) {
    return ScanCursor.THIS_PROCESS.advance(
        cursor, Math.max(minVisits, maxVisits()), visitBucket, () -> found.getAsInt() >= count);
  }

  /** How many buckets one call may visit. */
  private long maxVisits() {
    return count > Long.MAX_VALUE / VISITS_PER_ELEMENT
        ? Long.MAX_VALUE
        : count * VISITS_PER_ELEMENT;
  }

  boolean matches(byte[] array, int offset, int length) {
    GlobPattern wanted = pattern;
    return wanted == null || wanted.matches(array, offset, length);
  }
}
