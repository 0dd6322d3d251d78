package io.engramdb.node.bloom;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.sketch.Sketches;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One request that adds items, and creates its key if necessary. It requests the memory of every
 * filter that it may need before its first change, so a refusal leaves the key as it was.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Insertion {
  private static final byte[] MADD = "BF.MADD".getBytes(US_ASCII);
  private static final CommandError AT_MAXIMUM =
      CommandError.err("the filter has reached its maximum number of sub-filters");

  private final ExecutionContext context;
  private final Args args;
  private final int firstItem;
  private final boolean overflows;
  private final BloomValue value;

  /** The items that were new, by their index among the items. */
  private final BitSet added = new BitSet();

  /** The position of the first item that was not processed. */
  private int end;

  /** Whether the chain has taken an item that it would refuse in a replay. */
  private boolean hasOverflowed;

  private Insertion(ExecutionContext context, Args args, Creation options, BloomValue value) {
    this.context = context;
    this.args = args;
    firstItem = options.firstItem();
    overflows = options.overflows();
    this.value = value;
  }

  /** Adds items until the chain can take no more, and logs the changes. */
  static Insertion run(ExecutionContext context, Args args, Creation options, FilterMemory memory) {
    Args operation = options.report(context, args);
    Entry entry = context.db().find(args.array(), args.offset(1), args.length(1));
    if (entry == null && options.isForbidden()) {
      throw BloomCommands.NOT_FOUND;
    }
    BloomValue value =
        entry == null ? new BloomValue(options.scheme()) : BloomCommands.KEYS.cast(entry.value());
    Insertion insertion = new Insertion(context, args, options, value);
    if (entry == null) {
      insertion.begin(options.firstShape(), memory);
    } else {
      insertion.requestGrowth(memory);
    }
    insertion.addItems(entry);
    if (entry == null) {
      context.db().add(args.array(), args.offset(1), args.length(1), value);
      options.record(context, args);
    }
    insertion.record();
    if (operation != null && insertion.end < args.count()) {
      int taken = insertion.end - options.firstItem();
      Sketches.withdraw(
          context, operation, args.count() - options.firstItem(), item -> item >= taken);
    }
    return insertion;
  }

  private void begin(Shape first, FilterMemory memory) {
    List<Shape> shapes = successors(first, 1, args.count() - firstItem - first.capacity());
    shapes.addFirst(first);
    Sketches.reserveCreation(context, args);
    memory.request(context, null, shapes);
    value.appendEmpty(first);
  }

  private void requestGrowth(FilterMemory memory) {
    if (args.count() - firstItem <= value.room() || !(value.scheme.scales() || overflows)) {
      return;
    }
    long excess = -value.room();
    for (int at = firstItem; at < args.count(); at++) {
      excess += value.contains(args.array(), args.offset(at), args.length(at)) ? 0 : 1;
    }
    List<Filter> filters = value.filters();
    List<Shape> shapes = successors(filters.getLast().shape, filters.size(), excess);
    if (!shapes.isEmpty()) {
      memory.request(context, value, shapes);
    }
  }

  /** The filters that hold that many further items, as far as the chain can grow. */
  private List<Shape> successors(Shape last, int count, long items) {
    List<Shape> shapes = new ArrayList<>();
    Shape shape = last;
    for (long left = items; left > 0; left -= shape.capacity()) {
      Shape next = successor(shape, count + shapes.size());
      if (next == null) {
        break;
      }
      shape = next;
      shapes.add(shape);
    }
    return shapes;
  }

  private @Nullable Shape successor(Shape last, int count) {
    return overflows
        ? BloomValue.forcedSuccessor(value.scheme, last, count)
        : BloomValue.successor(value.scheme, last, count);
  }

  private void addItems(@Nullable Entry entry) {
    Scheme scheme = value.scheme;
    for (end = firstItem; end < args.count(); end++) {
      long first = scheme.firstHash(args.array(), args.offset(end), args.length(end));
      long second = scheme.secondHash(args.array(), args.offset(end), args.length(end), first);
      if (value.contains(first, second)) {
        continue;
      }
      Shape next = null;
      if (value.room() == 0) {
        Shape last = value.filters().getLast().shape;
        next = BloomValue.successor(scheme, last, value.filters().size());
        if (next == null && !overflows) {
          return;
        } else if (next == null) {
          hasOverflowed = true;
          next = successor(last, value.filters().size());
        }
      }
      if (entry != null && added.isEmpty()) {
        context.db().edit(entry);
      }
      if (next != null) {
        value.appendEmpty(next);
      }
      value.add(first, second);
      added.set(end - firstItem);
    }
  }

  /** The other items changed nothing, so replay needs only the new ones. */
  private void record() {
    if (hasOverflowed) {
      Sketches.recordWhole(context, args);
      return;
    } else if (added.isEmpty()) {
      return;
    }
    EffectRecorder effects = context.effects();
    effects.begin(context.client().database, MADD, 1 + added.cardinality());
    effects.argument(args, 1);
    for (int item = added.nextSetBit(0); item >= 0; item = added.nextSetBit(item + 1)) {
      effects.argument(args, firstItem + item);
    }
  }

  /** Why an item was not added. A source replicates such requests, and has ignored it too. */
  private @Nullable CommandError failure() {
    if (end == args.count() || context.fromSource()) {
      return null;
    }
    return value.scheme.scales() ? AT_MAXIMUM : BloomCommands.FULL;
  }

  /** Replies whether the only item was new. */
  void replyOne(ReplyWriter reply) {
    CommandError failure = failure();
    if (failure != null) {
      throw failure;
    }
    reply.bool(added.get(0));
  }

  /** Replies whether each item was new. An error is the last element. */
  void replyEach(ReplyWriter reply) {
    CommandError failure = failure();
    reply.array(end - firstItem + (failure == null ? 0 : 1));
    for (int item = 0; item < end - firstItem; item++) {
      reply.bool(added.get(item));
    }
    if (failure != null) {
      reply.error(failure);
    }
  }
}
