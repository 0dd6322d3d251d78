package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.value.References;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamTrim;
import io.engramdb.node.engine.value.ValueLimits;
import org.jspecify.annotations.Nullable;

/** The options of XADD in front of the id, and those of XTRIM. */
final class StreamOptions {

  private static final CommandError TWO_STRATEGIES =
      CommandError.err(
          "syntax error, MAXLEN and MINID options at the same time are not compatible");
  private static final CommandError LIMIT_WITHOUT_TILDE =
      CommandError.err("syntax error, LIMIT cannot be used without the special ~ option");
  private static final CommandError LIMIT_WITHOUT_STRATEGY =
      CommandError.err("syntax error, LIMIT cannot be used without specifying a trimming strategy");
  private static final CommandError NO_STRATEGY =
      CommandError.err("syntax error, XTRIM must be called with a trimming strategy");
  private static final CommandError NEGATIVE_LENGTH =
      CommandError.err("The MAXLEN argument must be >= 0.");
  private static final CommandError NEGATIVE_LIMIT =
      CommandError.err("The LIMIT argument must be >= 0.");

  /** Entries that an approximate trim removes at most, if the blocks' limit does not tell. */
  private static final long DEFAULT_LIMIT = 10_000;

  private static final long MAX_DEFAULT_LIMIT = 1_000_000;

  private static final CommandError TWO_PRODUCERS =
      CommandError.err("syntax error, IDMP/IDMPAUTO specified multiple times");
  private static final CommandError PRODUCER_AND_ID =
      CommandError.err("syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
  private static final CommandError NO_PRODUCER =
      CommandError.err("syntax error, IDMP requires a non-empty producer ID");
  private static final CommandError NO_MESSAGE =
      CommandError.err("syntax error, IDMP requires a non-empty idempotent ID");
  private static final CommandError NO_AUTO_PRODUCER =
      CommandError.err("syntax error, IDMPAUTO requires a non-empty producer ID");

  /** Whether the request was accepted elsewhere, which also decided what it means. */
  private final boolean isResult;

  boolean noMakeStream;

  /** The word that names an idempotent producer; 0 if there is none. */
  int producerWord;

  /** The word that is the message's idempotent id; 0 if the fields tell. */
  int messageWord;

  /** The word that is the id of XADD; behind the last word if there is none. */
  int idWord;

  /** How to trim, or null. */
  @Nullable StreamTrim trim;

  private boolean hasStrategy;
  private boolean approximate;
  private long maxLength;
  private @Nullable StreamId minId;
  private long limit;
  private boolean limitGiven;
  private @Nullable References references;

  private StreamOptions(boolean isResult) {
    this.isResult = isResult;
  }

  /**
   * Reads the options of XADD.
   *
   * @param isResult the log or another server says what was done, not a client what is to be done
   */
  static StreamOptions ofAdd(Args args, ValueLimits limits, boolean isResult) {
    StreamOptions options = new StreamOptions(isResult);
    options.parse(args, true);
    options.finish(true, limits);
    return options;
  }

  /** As {@link #ofAdd} for XTRIM. */
  static StreamOptions ofTrim(Args args, ValueLimits limits, boolean isResult) {
    StreamOptions options = new StreamOptions(isResult);
    options.parse(args, false);
    options.finish(false, limits);
    return options;
  }

  private void parse(Args args, boolean add) {
    int i = 2;
    for (; i < args.count(); i++) {
      boolean more = i + 1 < args.count();
      if (add && (args.is(i, "*") || beginsWithDigit(args, i))) {
        break;
      } else if (more && (args.is(i, "MAXLEN") || args.is(i, "MINID"))) {
        i = strategy(args, i);
      } else if (more && args.is(i, "LIMIT")) {
        limit = args.longAt(++i);
        if (limit < 0) {
          throw NEGATIVE_LIMIT;
        }
        limitGiven = true;
      } else if (add && args.is(i, "NOMKSTREAM")) {
        noMakeStream = true;
      } else if (references == null && referencesAt(args, i) != null) {
        references = referencesAt(args, i);
      } else if (add && more && (args.is(i, "IDMP") || args.is(i, "IDMPAUTO"))) {
        i = producer(args, i);
      } else if (add) {
        break;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    idWord = i;
    if (add && i < args.count() && !args.is(i, "*")) {
      if (StreamIds.leavesSequence(args, i)) {
        StreamIds.milliseconds(args, i);
      } else {
        StreamIds.strict(args, i, 0);
      }
      if (producerWord > 0 && !isResult) {
        throw PRODUCER_AND_ID;
      }
    }
  }

  private static boolean beginsWithDigit(Args args, int word) {
    return args.length(word) > 0 && Character.isDigit(args.array()[args.offset(word)]);
  }

  /** What a word says of entries to which groups refer; null if it says something else. */
  static @Nullable References referencesAt(Args args, int word) {
    if (args.is(word, "KEEPREF")) {
      return References.KEEP;
    } else if (args.is(word, "DELREF")) {
      return References.DELETE;
    }
    return args.is(word, "ACKED") ? References.RESPECT : null;
  }

  /** Reads IDMP or IDMPAUTO; returns the last word that belongs to it. */
  private int producer(Args args, int word) {
    if (producerWord > 0) {
      throw TWO_PRODUCERS;
    }
    boolean auto = args.is(word, "IDMPAUTO");
    producerWord = word + 1;
    if (args.length(producerWord) == 0) {
      throw auto ? NO_AUTO_PRODUCER : NO_PRODUCER;
    }
    if (auto) {
      return producerWord;
    }
    messageWord = word + 2;
    if (messageWord == args.count()) {
      throw CommandError.SYNTAX;
    }
    if (args.length(messageWord) == 0) {
      throw NO_MESSAGE;
    }
    return messageWord;
  }

  /** Reads MAXLEN or MINID; returns the last word that belongs to it. */
  private int strategy(Args args, int word) {
    if (hasStrategy) {
      throw TWO_STRATEGIES;
    }
    hasStrategy = true;
    int at = word + 1;
    if (at + 1 < args.count() && (args.is(at, "~") || args.is(at, "="))) {
      approximate = args.is(at, "~");
      at++;
    }
    if (args.is(word, "MAXLEN")) {
      maxLength = args.longAt(at);
      if (maxLength < 0) {
        throw NEGATIVE_LENGTH;
      }
    } else {
      minId = StreamIds.strict(args, at, 0);
    }
    return at;
  }

  private void finish(boolean add, ValueLimits limits) {
    if (limit > 0 && !hasStrategy) {
      throw LIMIT_WITHOUT_STRATEGY;
    }
    if (!add && !hasStrategy) {
      throw NO_STRATEGY;
    }
    if (isResult) {
      // Whoever decided has replaced what was approximate by the outcome, and left the limit.
      limit = 0;
    } else if (limitGiven && !approximate) {
      throw LIMIT_WITHOUT_TILDE;
    }
    if (approximate && !limitGiven && !isResult) {
      long entries = limits.streamBlockEntries;
      limit =
          entries <= 0
              ? DEFAULT_LIMIT
              : Math.min(MAX_DEFAULT_LIMIT, Math.min(entries, 1L << 40) * 100);
    }
    if (hasStrategy) {
      References fate = references == null ? References.KEEP : references;
      trim = new StreamTrim(maxLength, minId, approximate, limit, fate);
    }
  }
}
