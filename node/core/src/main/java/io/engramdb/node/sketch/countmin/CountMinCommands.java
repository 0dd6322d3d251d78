package io.engramdb.node.sketch.countmin;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.CommandFlag.MOVABLE_KEYS;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.sketch.Sketches.ADDED_KEY;
import static io.engramdb.node.sketch.Sketches.READ_KEY;
import static io.engramdb.node.sketch.Sketches.UPDATED_KEY;
import static io.engramdb.node.sketch.Sketches.WRITES;
import static io.engramdb.node.sketch.Sketches.error;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.sketch.Grid;
import io.engramdb.node.sketch.SketchKeys;
import io.engramdb.node.sketch.SketchLimits;
import io.engramdb.node.sketch.Sketches;
import java.util.Arrays;
import java.util.List;

/** The {@code CMS.*} commands. Upstream behaviour: RedisBloom 8.8. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class CountMinCommands implements CommandFamily {
  static final CommandError OVERFLOW = error("CMS: INCRBY overflow");

  private static final CommandError BAD_WIDTH = error("CMS: invalid width");
  private static final CommandError BAD_DEPTH = error("CMS: invalid depth");
  private static final CommandError BAD_ERROR = error("CMS: invalid overestimation value");
  private static final CommandError BAD_PROBABILITY = error("CMS: invalid prob value");
  private static final CommandError BAD_INCREMENT = error("CMS: Cannot parse number");
  private static final CommandError BAD_KEY_COUNT = error("CMS: invalid numkeys");
  private static final CommandError BAD_WEIGHT = error("CMS: invalid weight value");

  private static final SketchKeys<CountMinValue> KEYS =
      new SketchKeys<>(
          CountMinValue.class, error("CMS: key does not exist"), error("CMS: key already exists"));

  private static final String SINCE = "2.0.0";
  private static final int FIRST_SOURCE = 3;

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.CMS, Sketches.REQUIRED_VERSION);
    table
        .write("cms.initbydim", SINCE, 4, ADDED_KEY, VERBATIM, CountMinCommands::initByDim)
        .flags(DENYOOM, FAST)
        .add(WRITES, sent(Update.CREATES_FILTER));
    table
        .write("cms.initbyprob", SINCE, 4, ADDED_KEY, VERBATIM, CountMinCommands::initByProb)
        .flags(DENYOOM, FAST)
        .add(WRITES, sent(Update.CREATES_FILTER));
    List<KeySpec> increased = List.of(KeySpec.key(1).with(RW, ACCESS, UPDATE));
    table
        .write("cms.incrby", SINCE, -4, increased, VERBATIM, CountMinCommands::incrBy)
        .flags(DENYOOM)
        .add(WRITES, sent(Update.ADDS_TO_SKETCH));
    List<KeySpec> merged = List.of(UPDATED_KEY.getFirst(), KeySpec.countedAt(2).with(RO, ACCESS));
    table
        .write("cms.merge", SINCE, -4, merged, VERBATIM, CountMinCommands::merge)
        .flags(DENYOOM, MOVABLE_KEYS)
        .add(WRITES);
    table.read("cms.query", SINCE, -3, READ_KEY, CountMinCommands::query).add(READS);
    table.read("cms.info", SINCE, 2, READ_KEY, CountMinCommands::info).flags(FAST).add(READS);
  }

  /** {@code CMS.INITBYDIM key width depth}. */
  private static void initByDim(ExecutionContext context, Args args, ReplyWriter reply) {
    KEYS.requireAbsent(context, args);
    long width = Sketches.positiveAt(args, 2, BAD_WIDTH);
    create(context, args, Grid.of(width, Sketches.positiveAt(args, 3, BAD_DEPTH)));
    reply.ok();
  }

  /** {@code CMS.INITBYPROB key error probability}. */
  private static void initByProb(ExecutionContext context, Args args, ReplyWriter reply) {
    KEYS.requireAbsent(context, args);
    long width = (long) Math.ceil(2 / rate(args, 2, BAD_ERROR));
    // This is the negative binary logarithm, rounded up.
    long depth = -Math.getExponent(rate(args, 3, BAD_PROBABILITY));
    create(context, args, Grid.of(width, depth));
    reply.ok();
  }

  private static double rate(Args args, int word, CommandError otherwise) {
    double rate = Sketches.realAt(args, word, otherwise);
    if (rate <= 0 || rate >= 1) {
      throw otherwise;
    }
    return rate;
  }

  private static void create(ExecutionContext context, Args args, Grid grid) {
    SketchLimits.checkSize(context, CountMinValue.counterBytes(grid));
    context.memory().grow(CountMinValue.heapBytes(grid));
    KEYS.add(context, args, new CountMinValue(grid));
  }

  /** {@code CMS.INCRBY key item increment [item increment ...]}. */
  private static void incrBy(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() % 2 != 0) {
      throw CommandError.arity("cms.incrby");
    }
    Entry entry = KEYS.findExisting(context, args);
    CountMinValue value = KEYS.cast(entry.value());
    for (int word = 3; word < args.count(); word += 2) {
      if (args.longAt(word, BAD_INCREMENT) < 0) {
        throw error("CMS: Number cannot be negative");
      }
    }
    SketchLimits.checkWork(context, value.grid.steps(args, 2, 2));
    context.db().edit(entry);
    reply.array(args.count() / 2 - 1);
    for (int word = 2; word < args.count(); word += 2) {
      long estimate = value.increase(args, word, args.longAt(word + 1));
      // An error would stop a replay.
      if (estimate == Grid.MAX_COUNT && !context.isReplicated()) {
        reply.error(OVERFLOW);
      } else {
        reply.integer(estimate);
      }
    }
  }

  /** {@code CMS.MERGE destination numkeys source [source ...] [WEIGHTS weight [weight ...]]}. */
  private static void merge(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = KEYS.findExisting(context, args);
    Grid grid = KEYS.cast(entry.value()).grid;
    long[] weights = weights(args);
    CountMinValue[] sources = new CountMinValue[weights.length];
    for (int i = 0; i < sources.length; i++) {
      sources[i] = KEYS.require(context, args, FIRST_SOURCE + i);
      if (!sources[i].grid.equals(grid)) {
        throw error("CMS: width/depth is not equal");
      }
    }
    SketchLimits.checkWork(context, 2.0 * sources.length * (double) grid.cells());
    context.memory().replace(CountMinValue.heapBytes(grid));
    CountMinValue sum = CountMinValue.sum(sources, weights);
    if (sum == null) {
      throw error("CMS: MERGE overflow");
    }
    context.db().replace(entry, sum);
    reply.ok();
  }

  /** Returns one weight for each source. */
  private static long[] weights(Args args) {
    long count = args.longAt(2, BAD_KEY_COUNT);
    if (count <= 0) {
      throw error("CMS: Number of keys must be positive");
    }
    long rest = args.count() - count - FIRST_SOURCE;
    if (count > args.count() || rest < 0) {
      throw error("CMS: wrong number of keys");
    }
    int keyword = FIRST_SOURCE + (int) count;
    if (rest > 0 && !args.is(keyword, "WEIGHTS")) {
      throw error("CMS: wrong number of keys");
    }
    if (rest > 0 && rest != count + 1) {
      throw error("CMS: wrong number of keys/weights");
    }
    long[] weights = new long[(int) count];
    Arrays.setAll(weights, i -> rest == 0 ? 1 : args.longAt(keyword + 1 + i, BAD_WEIGHT));
    return weights;
  }

  /** {@code CMS.QUERY key item [item ...]}. */
  private static void query(ExecutionContext context, Args args, ReplyWriter reply) {
    CountMinValue value = KEYS.require(context, args, 1);
    SketchLimits.checkWork(context, value.grid.steps(args, 2, 1));
    reply.array(args.count() - 2);
    for (int word = 2; word < args.count(); word++) {
      reply.integer(value.estimate(args, word));
    }
  }

  /** {@code CMS.INFO key}. */
  private static void info(ExecutionContext context, Args args, ReplyWriter reply) {
    CountMinValue value = KEYS.require(context, args, 1);
    reply.map(3);
    Sketches.field(reply, "width", value.grid.width());
    Sketches.field(reply, "depth", value.grid.depth());
    Sketches.field(reply, "count", value.total());
  }
}
