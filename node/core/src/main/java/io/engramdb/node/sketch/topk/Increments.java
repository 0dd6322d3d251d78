package io.engramdb.node.sketch.topk;

import static io.engramdb.node.sketch.Sketches.ascii;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.sketch.SketchLimits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One {@code TOPK.ADD} or {@code TOPK.INCRBY}. The log and other regions get either as {@code
 * TOPK.INCRBY key SEED seed ITEMS item increment ...}, which has an odd number of words and so
 * cannot be mistaken for the module's form.
 *
 * @param first the word of the first item
 * @param stride 2 if each item is followed by its increment, otherwise 1
 */
record Increments(Args args, int first, int stride, long seed) {
  private static final int MAX_INCREMENT = 100_000;
  private static final int INVALID = -1;

  /** The words before the first item of the seeded form. */
  private static final int SEEDED_HEAD = 5;

  /** Above the header and padding of a listed item's array. */
  private static final int ITEM_OVERHEAD_BYTES = 24;

  private static final byte[] INCRBY = ascii("TOPK.INCRBY");
  private static final byte[] SEED = ascii("SEED");
  private static final byte[] ITEMS = ascii("ITEMS");

  static Increments ofAdd(ExecutionContext context, Args args) {
    return new Increments(args, 2, 1, newSeed(context));
  }

  static Increments ofIncrBy(ExecutionContext context, Args args) {
    if (args.count() % 2 == 0) {
      return new Increments(args, 2, 2, newSeed(context));
    }
    if (args.count() <= SEEDED_HEAD || !args.is(2, "SEED") || !args.is(4, "ITEMS")) {
      throw CommandError.arity("topk.incrby");
    }
    return new Increments(args, SEEDED_HEAD, 2, args.longAt(3));
  }

  private static long newSeed(ExecutionContext context) {
    return context.random().nextInt(Integer.MAX_VALUE);
  }

  private long increment(int word) {
    long increment = stride == 1 ? 1 : args.longOr(word + 1, INVALID);
    return increment < 0 || increment > MAX_INCREMENT ? INVALID : increment;
  }

  /** Applies the valid increments, and replies for each item. */
  void run(ExecutionContext context, Entry entry, TopKValue value, ReplyWriter reply) {
    Decay decay = new Decay(value.decay, seed);
    int valid = checkLimits(context, value, decay);
    if (valid > 0) {
      // The reply repeats the expelled items.
      context.memory().require(value.leaders.maxBytesOf(valid));
      report(context.operations());
      context.db().edit(entry);
      record(context, valid);
    }
    reply.array((args.count() - first) / stride);
    for (int word = first; word < args.count(); word += stride) {
      long increment = increment(word);
      if (increment != INVALID) {
        value.add(args, word, increment, decay, reply);
      } else if (!context.fromSource()) {
        reply.error(TopKCommands.BAD_INCREMENT);
      }
    }
  }

  /** Returns the number of valid increments. */
  private int checkLimits(ExecutionContext context, TopKValue value, Decay decay) {
    int valid = 0;
    long itemBytes = value.leaders.itemBytes();
    double steps = value.steps(args, first, stride);
    for (int word = first; word < args.count(); word += stride) {
      long increment = increment(word);
      if (increment != INVALID) {
        valid++;
        itemBytes += args.length(word) + ITEM_OVERHEAD_BYTES;
        steps += value.grid.depth() * decay.steps(increment);
      }
    }
    SketchLimits.checkWork(context, steps);
    // The heap's size depends on the collector, so a replica could come to another result.
    if (!context.replaying()) {
      SketchLimits.checkSize(
          context, TopKValue.emptyBytes(value.leaders.k(), value.grid) + itemBytes);
    }
    return valid;
  }

  private void report(@Nullable OperationRecorder operations) {
    if (operations == null) {
      return;
    }
    List<byte[]> words =
        new ArrayList<>(List.of(INCRBY, args.copy(1), SEED, Numbers.bytes(seed), ITEMS));
    for (int word = first; word < args.count(); word += stride) {
      if (increment(word) != INVALID) {
        words.add(args.copy(word));
        words.add(Numbers.bytes(increment(word)));
      }
    }
    operations.report(Args.of(words.toArray(byte[][]::new)));
  }

  private void record(ExecutionContext context, int valid) {
    EffectRecorder effects = context.effects();
    effects.begin(context.client().database, INCRBY, SEEDED_HEAD - 1 + 2 * valid);
    effects.argument(args, 1);
    effects.argument(SEED);
    effects.argument(seed);
    effects.argument(ITEMS);
    for (int word = first; word < args.count(); word += stride) {
      long increment = increment(word);
      if (increment != INVALID) {
        effects.argument(args, word);
        effects.argument(increment);
      }
    }
  }
}
