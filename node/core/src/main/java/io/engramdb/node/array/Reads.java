package io.engramdb.node.array;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The commands that read an array by position. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Reads {
  private static final int MAX_POSITIONS = 1_000_000;

  private static final CommandError RANGE_TOO_LONG =
      CommandError.err("range exceeds maximum of " + MAX_POSITIONS + " items");
  private static final CommandError LIMIT_NOT_POSITIVE = CommandError.err("LIMIT must be positive");
  private static final CommandError INVALID_COUNT = CommandError.err("invalid COUNT");

  /** Stands for a missing key; never changed. */
  private static final ArrayValue ABSENT = new ArrayValue(new Elements(), 0);

  private Reads() {}

  /** The request's array, which is empty if the key is missing. */
  static ArrayValue read(ExecutionContext context, Args args) {
    Entry entry = context.db().readOne(args.array(), args.offset(1), args.length(1));
    return entry == null ? ABSENT : ArrayValue.of(entry.valueToRead());
  }

  private static void write(byte @Nullable [] value, ReplyWriter reply) {
    if (value == null) {
      reply.nil();
    } else {
      reply.bulk(value);
    }
  }

  /** {@code ARGET key index}. */
  static void get(ExecutionContext context, Args args, ReplyWriter reply) {
    write(read(context, args).elements.get(Indexes.at(args, 2)), reply);
  }

  /** {@code ARMGET key index [index ...]}. */
  static void mGet(ExecutionContext context, Args args, ReplyWriter reply) {
    Elements elements = read(context, args).elements;
    Indexes.checkAll(args, 1);
    reply.array(args.count() - 2);
    for (int word = 2; word < args.count(); word++) {
      write(elements.get(Indexes.at(args, word)), reply);
    }
  }

  /** {@code ARGETRANGE key start end}. */
  static void getRange(ExecutionContext context, Args args, ReplyWriter reply) {
    long start = Indexes.at(args, 2);
    long end = Indexes.at(args, 3);
    Elements elements = read(context, args).elements;
    long step = Long.compareUnsigned(start, end) <= 0 ? 1 : -1;
    long distance = (end - start) * step;
    if (distance < 0 || distance >= MAX_POSITIONS) {
      throw RANGE_TOO_LONG;
    }
    reply.array((int) distance + 1);
    for (long i = 0; i <= distance; i++) {
      write(elements.get(start + i * step), reply);
    }
  }

  /** {@code ARSCAN key start end [LIMIT count]}. */
  static void scan(ExecutionContext context, Args args, ReplyWriter reply) {
    long start = Indexes.at(args, 2);
    long end = Indexes.at(args, 3);
    if (args.count() != 4 && args.count() != 6) {
      throw CommandError.arity("arscan");
    } else if (args.count() == 6 && !args.is(4, "LIMIT")) {
      throw CommandError.SYNTAX;
    }
    long limit = args.count() == 6 ? limitAt(args, 5) : Long.MAX_VALUE;
    new Listing(_ -> true, limit, true).write(read(context, args).elements, start, end, reply);
  }

  static long limitAt(Args args, int word) {
    return args.longInRange(word, 1, Long.MAX_VALUE, LIMIT_NOT_POSITIVE);
  }

  /** The reply of ARSCAN and ARGREP. */
  record Listing(Predicate<byte[]> filter, long limit, boolean withValues) {
    void write(Elements elements, long start, long end, ReplyWriter reply) {
      int mark = reply.beginArray();
      int[] found = {0};
      elements.visit(
          start,
          end,
          (index, value) -> {
            if (filter.test(value)) {
              write(index, value, reply);
              found[0]++;
            }
            return found[0] < limit;
          });
      reply.endArray(mark, found[0]);
    }

    private void write(long index, byte[] value, ReplyWriter reply) {
      if (withValues) {
        reply.array(2);
        Indexes.write(index, reply);
        reply.bulk(value);
      } else {
        Indexes.write(index, reply);
      }
    }
  }

  /** {@code ARLEN key}. */
  static void length(ExecutionContext context, Args args, ReplyWriter reply) {
    Indexes.write(read(context, args).elements.length(), reply);
  }

  /** {@code ARCOUNT key}. */
  static void count(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.integer(read(context, args).elements.count());
  }

  /** {@code ARNEXT key}. */
  static void next(ExecutionContext context, Args args, ReplyWriter reply) {
    long cursor = read(context, args).cursor;
    if (cursor == Indexes.NONE) {
      reply.nil();
    } else {
      Indexes.write(cursor, reply);
    }
  }

  /** {@code ARLASTITEMS key count [REV]}. */
  static void lastItems(ExecutionContext context, Args args, ReplyWriter reply) {
    long wanted = args.longAt(2, INVALID_COUNT);
    if (wanted <= 0) {
      reply.array(0);
      return;
    } else if (args.count() > 4) {
      throw CommandError.arity("arlastitems");
    }
    boolean newestFirst = hasOption(args, 3, "REV");
    ArrayValue array = read(context, args);
    long length = array.elements.length();
    long newest = (array.cursor == 0 ? length : array.cursor) - 1;
    int count = Math.toIntExact(Math.min(wanted, array.elements.count()));
    reply.array(count);
    for (int i = 0; i < count; i++) {
      int age = newestFirst ? i : count - 1 - i;
      write(array.elements.get(Indexes.before(newest, age, length)), reply);
    }
  }

  /** Whether the request ends with this optional word. */
  private static boolean hasOption(Args args, int word, String option) {
    if (args.count() > word && (args.count() > word + 1 || !args.is(word, option))) {
      throw CommandError.SYNTAX;
    }
    return args.count() > word;
  }

  /** {@code ARINFO key [FULL]}. A leaf counts as a sparse slice, since it stores no holes. */
  static void info(ExecutionContext context, Args args, ReplyWriter reply) {
    boolean full = hasOption(args, 2, "FULL");
    ArrayValue array = read(context, args);
    Elements elements = array.elements;
    if (elements.count() == 0) {
      throw CommandError.NO_SUCH_KEY;
    }
    reply.map(full ? 12 : 7);
    field("count", elements.count(), reply);
    field("len", elements.length(), reply);
    field("next-insert-index", array.cursor == Indexes.NONE ? 0 : array.cursor, reply);
    field("slices", elements.leaves(), reply);
    field("directory-size", elements.leaves(), reply);
    field("super-dir-entries", 0, reply);
    field("slice-size", Node.SLOTS, reply);
    if (full) {
      field("dense-slices", 0, reply);
      field("sparse-slices", elements.leaves(), reply);
      average("avg-dense-size", 0, reply);
      average("avg-dense-fill", 0, reply);
      average("avg-sparse-size", (double) elements.count() / elements.leaves(), reply);
    }
  }

  private static void field(String name, long unsigned, ReplyWriter reply) {
    reply.bulk(name);
    Indexes.write(unsigned, reply);
  }

  private static void average(String name, double value, ReplyWriter reply) {
    reply.bulk(name);
    reply.real(value);
  }
}
