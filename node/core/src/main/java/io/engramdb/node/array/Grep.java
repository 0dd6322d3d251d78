package io.engramdb.node.array;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.GlobPattern;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.regex.Regex;
import io.engramdb.node.regex.RegexBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** One ARGREP: its options, its predicates, and the bound on their work. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Grep implements RegexBudget {
  private static final int MAX_PREDICATES = 250;
  private static final int MAX_REGEX_BYTES = 2048;

  /** One or two seconds, for which the shard would serve nobody else. */
  private static final long MAX_STEPS = 200_000_000;

  private static final int COMPARED_BYTES_PER_STEP = 8;

  /** A longer glob is charged for its worst case, which is the product of the lengths. */
  private static final int SHORT_GLOB_BYTES = 32;

  private static final CommandError TOO_MANY =
      CommandError.err("too many predicates, maximum is " + MAX_PREDICATES);
  private static final CommandError TOO_MUCH_WORK =
      CommandError.err("the search needs too much work; narrow its range or simplify its patterns");
  private static final CommandError REGEX_EMPTY = CommandError.err("regular expression is empty");
  private static final CommandError REGEX_TOO_LONG =
      CommandError.err("regular expression is too long, maximum is " + MAX_REGEX_BYTES + " bytes");
  private static final CommandError REGEX_TOO_LARGE =
      CommandError.err("regular expression is too complex");
  private static final CommandError REGEX_INVALID = CommandError.err("invalid regular expression");

  private static final List<String> KINDS = List.of("EXACT", "MATCH", "GLOB", "RE");

  private final CommandMemory memory;
  private final List<Predicate<byte[]>> predicates = new ArrayList<>();
  private boolean needsAll;
  private boolean ignoresCase;
  private boolean withValues;
  private long limit = Long.MAX_VALUE;
  private long steps;

  private Grep(CommandMemory memory) {
    this.memory = memory;
  }

  /** {@code ARGREP key start end predicate ... [AND|OR] [LIMIT count] [WITHVALUES] [NOCASE]}. */
  static void run(ExecutionContext context, Args args, ReplyWriter reply) {
    long start = boundAt(args, 2);
    long end = boundAt(args, 3);
    Grep grep = new Grep(context.memory());
    for (int word : grep.parseOptions(args)) {
      grep.predicates.add(grep.compile(args, word));
    }
    Elements elements = Reads.read(context, args).elements;
    long last = elements.length() - 1;
    new Reads.Listing(grep::matches, grep.limit, grep.withValues)
        .write(
            elements,
            start == Indexes.NONE ? last : start,
            end == Indexes.NONE ? last : end,
            reply);
  }

  /** Returns {@link Indexes#NONE} for the last index. */
  private static long boundAt(Args args, int word) {
    return args.is(word, "-") ? 0 : args.is(word, "+") ? Indexes.NONE : Indexes.at(args, word);
  }

  /** Returns the words at which predicates begin; a later NOCASE applies to them too. */
  private List<Integer> parseOptions(Args args) {
    List<Integer> starts = new ArrayList<>();
    for (int word = 4; word < args.count(); word++) {
      boolean hasArgument = word + 1 < args.count();
      if (args.is(word, "AND") || args.is(word, "OR")) {
        needsAll = args.is(word, "AND");
      } else if (args.is(word, "NOCASE")) {
        ignoresCase = true;
      } else if (args.is(word, "WITHVALUES")) {
        withValues = true;
      } else if (hasArgument && args.is(word, "LIMIT")) {
        limit = Reads.limitAt(args, ++word);
      } else if (!hasArgument || !isPredicate(args, word)) {
        throw CommandError.SYNTAX;
      } else if (starts.size() == MAX_PREDICATES) {
        throw TOO_MANY;
      } else {
        starts.add(word++);
      }
    }
    if (starts.isEmpty()) {
      throw CommandError.SYNTAX;
    }
    return starts;
  }

  private static boolean isPredicate(Args args, int word) {
    return KINDS.stream().anyMatch(kind -> args.is(word, kind));
  }

  private Predicate<byte[]> compile(Args args, int word) {
    byte[] pattern = args.copy(word + 1);
    if (args.is(word, "EXACT")) {
      return value -> value.length == pattern.length && contains(value, pattern);
    } else if (args.is(word, "MATCH")) {
      return value -> contains(value, pattern);
    }
    return args.is(word, "GLOB") ? glob(pattern) : regex(pattern);
  }

  private Predicate<byte[]> glob(byte[] pattern) {
    GlobPattern glob = new GlobPattern(pattern, ignoresCase);
    long passes = pattern.length <= SHORT_GLOB_BYTES ? 2 : pattern.length;
    return value -> {
      step(passes * value.length / COMPARED_BYTES_PER_STEP);
      // In Redis, a star does not match the empty string here.
      return value.length == 0 ? pattern.length == 0 : glob.matches(value);
    };
  }

  private Predicate<byte[]> regex(byte[] pattern) {
    if (pattern.length == 0 || pattern.length > MAX_REGEX_BYTES) {
      throw pattern.length == 0 ? REGEX_EMPTY : REGEX_TOO_LONG;
    }
    Regex regex = Regex.compilePosix(pattern, ignoresCase, this);
    if (regex == null) {
      throw REGEX_INVALID;
    }
    return value -> regex.test(value, 0, value.length);
  }

  private boolean matches(byte[] value) {
    for (int i = 0; i < predicates.size(); i++) {
      step(1);
      if (predicates.get(i).test(value) != needsAll) {
        return !needsAll;
      }
    }
    return needsAll;
  }

  private boolean contains(byte[] value, byte[] part) {
    step(value.length / COMPARED_BYTES_PER_STEP);
    for (int from = 0; from <= value.length - part.length; from++) {
      int equal = 0;
      while (equal < part.length && fold(value[from + equal]) == fold(part[equal])) {
        equal++;
      }
      if (equal == part.length) {
        return true;
      } else if (equal >= COMPARED_BYTES_PER_STEP) {
        step(equal / COMPARED_BYTES_PER_STEP);
      }
    }
    return false;
  }

  private int fold(byte letter) {
    return ignoresCase && letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
  }

  @Override
  public void step(long count) {
    steps += count;
    if (steps > MAX_STEPS) {
      throw TOO_MUCH_WORK;
    }
  }

  @Override
  public void matchedCharacter(long transitions) {
    step(transitions);
  }

  @Override
  public void reserve(long bytes) {
    memory.reserve(bytes);
  }

  @Override
  public RuntimeException regexTooLarge() {
    return REGEX_TOO_LARGE;
  }
}
