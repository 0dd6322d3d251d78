package io.engramdb.node.sketch.topk;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.RegionRule.reported;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.sketch.Sketches.ADDED_KEY;
import static io.engramdb.node.sketch.Sketches.READ_KEY;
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
import java.util.List;

/** The {@code TOPK.*} commands. Upstream behaviour: RedisBloom 8.8. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class TopKCommands implements CommandFamily {
  static final CommandError BAD_INCREMENT =
      error(
          "TopK: increment must be an integer greater or equal to 0"
              + " and smaller or equal to 100,000");

  private static final CommandError BAD_K = error("TopK: invalid k");
  private static final CommandError BAD_WIDTH = error("TopK: invalid width");
  private static final CommandError BAD_DEPTH = error("TopK: invalid depth");
  private static final CommandError BAD_DECAY =
      error("TopK: invalid decay value. must be '<= 1' & '> 0'");

  private static final SketchKeys<TopKValue> KEYS =
      new SketchKeys<>(
          TopKValue.class, error("TopK: key does not exist"), error("TopK: key already exists"));

  private static final String SINCE = "2.0.0";
  private static final Grid DEFAULT_GRID = new Grid(8, 7);
  private static final double DEFAULT_DECAY = 0.9;

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.TOPK, Sketches.REQUIRED_VERSION);
    table
        .write("topk.reserve", SINCE, -3, ADDED_KEY, VERBATIM, TopKCommands::reserve)
        .flags(DENYOOM, FAST)
        .add(WRITES, sent(Update.CREATES_FILTER));
    List<KeySpec> counted = List.of(KeySpec.key(1).with(RW, ACCESS, UPDATE));
    table
        .write("topk.add", SINCE, -3, counted, EFFECTS, TopKCommands::add)
        .flags(DENYOOM)
        .add(WRITES);
    table
        .write("topk.incrby", SINCE, -4, counted, EFFECTS, TopKCommands::incrBy)
        .flags(DENYOOM)
        .add(WRITES, reported(Update.ADDS_TO_SKETCH));
    table.read("topk.query", SINCE, -3, READ_KEY, TopKCommands::query).add(READS);
    table.read("topk.count", SINCE, -3, READ_KEY, TopKCommands::count).add(READS);
    table.read("topk.list", SINCE, -2, READ_KEY, TopKCommands::list).add(READS);
    table.read("topk.info", SINCE, 2, READ_KEY, TopKCommands::info).flags(FAST).add(READS);
  }

  /** {@code TOPK.RESERVE key k [width depth decay]}. */
  private static void reserve(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() != 3 && args.count() != 6) {
      throw CommandError.arity("topk.reserve");
    }
    KEYS.requireAbsent(context, args);
    long k = Sketches.positiveAt(args, 2, BAD_K);
    if (k > Leaders.MAX_K) {
      throw error("TopK: invalid k, must be at most " + Leaders.MAX_K);
    }
    Grid grid = DEFAULT_GRID;
    double decay = DEFAULT_DECAY;
    if (args.count() > 3) {
      long width = Sketches.positiveAt(args, 3, BAD_WIDTH);
      grid = Grid.of(width, Sketches.positiveAt(args, 4, BAD_DEPTH));
      decay = Sketches.realAt(args, 5, BAD_DECAY);
    }
    if (!TopKValue.isDecay(decay)) {
      throw BAD_DECAY;
    }
    long bytes = TopKValue.emptyBytes((int) k, grid);
    SketchLimits.checkSize(context, bytes);
    context.memory().grow(bytes);
    KEYS.add(context, args, new TopKValue((int) k, grid, decay));
    reply.ok();
  }

  /** {@code TOPK.ADD key item [item ...]}. */
  private static void add(ExecutionContext context, Args args, ReplyWriter reply) {
    increase(context, Increments.ofAdd(context, args), reply);
  }

  /** {@code TOPK.INCRBY key [SEED seed ITEMS] item increment [item increment ...]}. */
  private static void incrBy(ExecutionContext context, Args args, ReplyWriter reply) {
    increase(context, Increments.ofIncrBy(context, args), reply);
  }

  private static void increase(ExecutionContext context, Increments request, ReplyWriter reply) {
    Entry entry = KEYS.findExisting(context, request.args());
    request.run(context, entry, KEYS.cast(entry.value()), reply);
  }

  /** {@code TOPK.QUERY key item [item ...]}. */
  private static void query(ExecutionContext context, Args args, ReplyWriter reply) {
    TopKValue value = KEYS.require(context, args, 1);
    SketchLimits.checkWork(context, (args.count() - 2) * (value.leaders.k() / 2.0));
    reply.array(args.count() - 2);
    for (int word = 2; word < args.count(); word++) {
      reply.bool(value.isListed(args, word));
    }
  }

  /** {@code TOPK.COUNT key item [item ...]}. */
  private static void count(ExecutionContext context, Args args, ReplyWriter reply) {
    TopKValue value = KEYS.require(context, args, 1);
    SketchLimits.checkWork(context, value.steps(args, 2, 1));
    reply.array(args.count() - 2);
    for (int word = 2; word < args.count(); word++) {
      reply.integer(value.estimate(args, word));
    }
  }

  /** {@code TOPK.LIST key [WITHCOUNT]}. */
  private static void list(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() > 3) {
      throw CommandError.arity("topk.list");
    }
    boolean withCount = args.count() == 3;
    if (withCount && !args.is(2, "WITHCOUNT")) {
      throw error("WITHCOUNT keyword expected");
    }
    Leaders leaders = KEYS.require(context, args, 1).leaders;
    context.memory().reserve((long) leaders.k() * (Long.BYTES + Integer.BYTES));
    int[] ranking = leaders.ranking();
    reply.array(withCount ? 2 * ranking.length : ranking.length);
    for (int entry : ranking) {
      leaders.writeItem(entry, reply);
      if (withCount) {
        reply.integer(leaders.count(entry));
      }
    }
  }

  /** {@code TOPK.INFO key}. */
  private static void info(ExecutionContext context, Args args, ReplyWriter reply) {
    TopKValue value = KEYS.require(context, args, 1);
    reply.map(4);
    Sketches.field(reply, "k", value.leaders.k());
    Sketches.field(reply, "width", value.grid.width());
    Sketches.field(reply, "depth", value.grid.depth());
    reply.simple("decay");
    reply.real(value.decay);
  }
}
