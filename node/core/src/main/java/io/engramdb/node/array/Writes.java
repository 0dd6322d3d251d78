package io.engramdb.node.array;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import org.jspecify.annotations.Nullable;

/** The commands that change an array. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Writes {
  private static final CommandError INDEX_OVERFLOW = CommandError.err("array index overflow");
  private static final CommandError INSERT_OVERFLOW = CommandError.err("insert index overflow");
  private static final CommandError INVALID_SIZE = CommandError.err("invalid size");
  private static final CommandError SIZE_NOT_POSITIVE = CommandError.err("size must be positive");

  /** What an element without neighbouring holes takes in the nodes, while they grow. */
  private static final int DENSE_SLOT_BYTES = 10;

  private Writes() {}

  private static @Nullable Entry find(ExecutionContext context, Args args) {
    return context.db().findOne(args.array(), args.offset(1), args.length(1));
  }

  /** Announces a change of the array, and creates it if there is none. */
  private static ArrayValue edit(ExecutionContext context, Args args, @Nullable Entry entry) {
    ArrayValue array =
        entry == null ? new ArrayValue(new Elements(), 0) : ArrayValue.of(entry.value());
    context
        .db()
        .edit(
            entry == null
                ? context.db().add(args.array(), args.offset(1), args.length(1), array)
                : entry);
    return array;
  }

  /** {@code ARSET key index value [value ...]}. */
  static void set(ExecutionContext context, Args args, ReplyWriter reply) {
    long index = Indexes.at(args, 2);
    if (!Indexes.fit(index, args.count() - 3)) {
      throw INDEX_OVERFLOW;
    }
    Elements elements = edit(context, args, find(context, args)).elements;
    long before = elements.count();
    for (int word = 3; word < args.count(); word++) {
      elements.put(index++, args.copy(word));
    }
    reply.integer(elements.count() - before);
  }

  /** {@code ARMSET key index value [index value ...]}. */
  static void mSet(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() % 2 != 0) {
      throw CommandError.arity("armset");
    }
    Indexes.checkAll(args, 2);
    Elements elements = edit(context, args, find(context, args)).elements;
    long before = elements.count();
    for (int word = 2; word < args.count(); word += 2) {
      elements.put(Indexes.at(args, word), args.copy(word + 1));
    }
    reply.integer(elements.count() - before);
  }

  /** {@code ARINSERT key value [value ...]}. */
  static void insert(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = find(context, args);
    if (entry != null && !Indexes.fit(ArrayValue.of(entry.value()).cursor, args.count() - 2)) {
      throw INSERT_OVERFLOW;
    }
    ArrayValue array = edit(context, args, entry);
    for (int word = 2; word < args.count(); word++) {
      array.elements.put(array.cursor++, args.copy(word));
    }
    Indexes.write(array.cursor - 1, reply);
  }

  /** {@code ARRING key size value [value ...]}. */
  static void ring(ExecutionContext context, Args args, ReplyWriter reply) {
    long size = args.longAt(2, INVALID_SIZE);
    if (size <= 0) {
      throw SIZE_NOT_POSITIVE;
    }
    Entry entry = find(context, args);
    Elements resized = entry == null ? null : resized(context, ArrayValue.of(entry.value()), size);
    ArrayValue array = edit(context, args, entry);
    if (resized != null) {
      array.elements = resized;
      array.cursor = resized.count();
    }
    for (int word = 3; word < args.count(); word++) {
      array.cursor = Long.remainderUnsigned(array.cursor, size);
      array.elements.put(array.cursor++, args.copy(word));
    }
    reply.integer(array.cursor - 1);
  }

  /**
   * Returns the newest elements without a hole between them, from index 0 on, if the ring shrinks
   * or grows after it has wrapped. Otherwise returns null.
   */
  private static @Nullable Elements resized(ExecutionContext context, ArrayValue array, long size) {
    long length = array.elements.length();
    boolean hasWrapped = array.cursor != 0 && Long.compareUnsigned(array.cursor, length) < 0;
    if (size == length || (Long.compareUnsigned(size, length) > 0 && !hasWrapped)) {
      return null;
    }
    long newest = Long.remainderUnsigned((array.cursor == 0 ? length : array.cursor) - 1, length);
    long most = Math.min(size, array.elements.count());
    long kept = 0;
    while (kept < most && array.elements.get(Indexes.before(newest, kept, length)) != null) {
      kept++;
    }
    context.memory().replace(DENSE_SLOT_BYTES * kept);
    Elements resized = new Elements();
    for (long index = 0; index < kept; index++) {
      long old = Indexes.before(newest, kept - 1 - index, length);
      resized.put(index, requireNonNull(array.elements.get(old)));
    }
    return resized;
  }

  /** {@code ARSEEK key index}. */
  static void seek(ExecutionContext context, Args args, ReplyWriter reply) {
    long cursor = Indexes.unsignedAt(args, 2);
    Entry entry = find(context, args);
    if (entry != null) {
      edit(context, args, entry).cursor = cursor;
    }
    reply.integer(entry == null ? 0 : 1);
  }

  /** {@code ARDEL key index [index ...]}. */
  static void delete(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.integer(remove(context, args, 1));
  }

  /** {@code ARDELRANGE key start end [start end ...]}. */
  static void deleteRanges(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() % 2 != 0) {
      throw CommandError.arity("ardelrange");
    }
    reply.integer(remove(context, args, 2));
  }

  private static long remove(ExecutionContext context, Args args, int wordsPerRange) {
    Indexes.checkAll(args, 1);
    Entry entry = find(context, args);
    if (entry == null) {
      return 0;
    }
    Elements elements = ArrayValue.of(entry.value()).elements;
    long before = elements.count();
    for (int word = 2; word < args.count(); word += wordsPerRange) {
      long start = Indexes.at(args, word);
      long end = Indexes.at(args, word + wordsPerRange - 1);
      if (elements.hasAny(start, end)) {
        if (elements.count() == before) {
          context.db().edit(entry);
        }
        elements.remove(start, end);
      }
    }
    if (elements.count() == 0) {
      context.db().remove(entry);
    }
    return before - elements.count();
  }
}
