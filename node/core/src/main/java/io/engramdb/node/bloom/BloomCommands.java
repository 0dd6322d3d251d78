package io.engramdb.node.bloom;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.RegionRule.reported;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.sketch.Sketches.ADDED_KEY;
import static io.engramdb.node.sketch.Sketches.READ_KEY;
import static io.engramdb.node.sketch.Sketches.UPDATED_KEY;
import static io.engramdb.node.sketch.Sketches.WRITES;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.sketch.SketchKeys;
import io.engramdb.node.sketch.Sketches;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code BF.*} commands. Upstream behaviour: RedisBloom 8.8, which also sends no events. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class BloomCommands implements CommandFamily {
  static final CommandError NOT_FOUND = CommandError.err("not found");
  static final CommandError FULL = CommandError.err("non scaling filter is full");
  static final SketchKeys<BloomValue> KEYS =
      new SketchKeys<>(BloomValue.class, NOT_FOUND, CommandError.err("item exists"));

  private static final CommandError BAD_FIELD = CommandError.err("Invalid information value");

  /** What RedisBloom's {@code Size} counts besides the bitmaps. */
  private static final int CHAIN_SIZE = 32;

  private static final int FILTER_SIZE = 64;

  /** The fields of {@code BF.INFO}, named as their arguments. */
  private enum Field {
    CAPACITY("Capacity"),
    SIZE("Size"),
    FILTERS("Number of filters"),
    ITEMS("Number of items inserted"),
    EXPANSION("Expansion rate");

    private final String title;

    Field(String title) {
      this.title = title;
    }
  }

  private final BloomParameters limits;
  private final FilterMemory memory;

  BloomCommands(BloomParameters limits) {
    this.limits = limits;
    memory = new FilterMemory(limits);
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.BLOOM, BloomFeature.REQUIRED_VERSION);
    table
        .write("bf.reserve", "1.0.0", -4, ADDED_KEY, EFFECTS, this::reserve)
        .flags(DENYOOM)
        .add(WRITES, reported(Update.CREATES_FILTER));
    table
        .write("bf.add", "1.0.0", 3, ADDED_KEY, EFFECTS, this::add)
        .flags(DENYOOM, FAST)
        .add(WRITES, reported(Update.ADDS_TO_SKETCH));
    table
        .write("bf.madd", "1.0.0", -3, ADDED_KEY, EFFECTS, this::mAdd)
        .flags(DENYOOM, FAST)
        .add(WRITES, reported(Update.ADDS_TO_SKETCH));
    table
        .write("bf.insert", "1.0.0", -2, ADDED_KEY, EFFECTS, this::insert)
        .flags(DENYOOM, FAST)
        .add(WRITES, reported(Update.ADDS_TO_SKETCH));
    table.read("bf.exists", "1.0.0", 3, READ_KEY, BloomCommands::exists).flags(FAST).add(READS);
    table.read("bf.mexists", "1.0.0", -3, READ_KEY, BloomCommands::mExists).flags(FAST).add(READS);
    table.read("bf.card", "2.4.4", 2, READ_KEY, BloomCommands::card).flags(FAST).add(READS);
    table.read("bf.info", "1.0.0", -2, READ_KEY, BloomCommands::info).flags(FAST).add(READS);
    table
        .read("bf.debug", "1.0.0", 2, READ_KEY, BloomDebug::debug)
        .flags(FAST)
        .requires(Sketches.REQUIRED_VERSION)
        .add(READS);
    table.read("bf.scandump", "1.0.0", 3, READ_KEY, Chunks::scan).add(READS);
    table
        .write("bf.loadchunk", "1.0.0", 4, UPDATED_KEY, VERBATIM, new Chunks(memory)::load)
        .flags(DENYOOM)
        .add(WRITES, sent(Update.ADJUSTS));
  }

  /** {@code BF.RESERVE key error capacity [EXPANSION n] [NONSCALING]}. */
  private void reserve(ExecutionContext context, Args args, ReplyWriter reply) {
    Creation options = new Creation(context, limits).ofReserve(args);
    KEYS.requireAbsent(context, args);
    Insertion.run(context, args, options, memory);
    reply.ok();
  }

  /** {@code BF.ADD key item}. */
  private void add(ExecutionContext context, Args args, ReplyWriter reply) {
    Insertion.run(context, args, new Creation(context, limits), memory).replyOne(reply);
  }

  /** {@code BF.MADD key item [item ...]}. */
  private void mAdd(ExecutionContext context, Args args, ReplyWriter reply) {
    Insertion.run(context, args, new Creation(context, limits), memory).replyEach(reply);
  }

  /** {@code BF.INSERT key [option ...] [ITEMS item [item ...]]}. */
  private void insert(ExecutionContext context, Args args, ReplyWriter reply) {
    Creation options = new Creation(context, limits).ofInsert(context, args);
    Insertion.run(context, args, options, memory).replyEach(reply);
  }

  /** {@code BF.EXISTS key item}. */
  private static void exists(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.bool(contains(KEYS.read(context, args, 1), args, 2));
  }

  /** {@code BF.MEXISTS key item [item ...]}. */
  private static void mExists(ExecutionContext context, Args args, ReplyWriter reply) {
    BloomValue value = KEYS.read(context, args, 1);
    reply.array(args.count() - 2);
    for (int at = 2; at < args.count(); at++) {
      reply.bool(contains(value, args, at));
    }
  }

  private static boolean contains(@Nullable BloomValue value, Args args, int word) {
    return value != null && value.contains(args.array(), args.offset(word), args.length(word));
  }

  /** {@code BF.CARD key}. */
  private static void card(ExecutionContext context, Args args, ReplyWriter reply) {
    BloomValue value = KEYS.read(context, args, 1);
    reply.integer(value == null ? 0 : value.items());
  }

  /** {@code BF.INFO key [field]}. Under RESP2, a single field has no title. */
  private static void info(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() > 3) {
      throw CommandError.arity("bf.info");
    }
    BloomValue value = KEYS.require(context, args, 1);
    List<Field> fields = args.count() == 2 ? List.of(Field.values()) : List.of(field(args));
    if (args.count() == 3 && reply.protocol() == 2) {
      reply.array(1);
      write(value, fields.getFirst(), reply);
      return;
    }
    reply.map(fields.size());
    for (Field field : fields) {
      reply.simple(field.title);
      write(value, field, reply);
    }
  }

  private static Field field(Args args) {
    for (Field field : Field.values()) {
      if (args.is(2, field.name())) {
        return field;
      }
    }
    throw BAD_FIELD;
  }

  private static void write(BloomValue value, Field field, ReplyWriter reply) {
    if (field == Field.EXPANSION && !value.scheme.scales()) {
      reply.nil();
      return;
    }
    long filters = value.filters().size();
    reply.integer(
        switch (field) {
          case CAPACITY -> value.capacity();
          case SIZE -> CHAIN_SIZE + filters * FILTER_SIZE + value.bitmapBytes();
          case FILTERS -> filters;
          case ITEMS -> value.items();
          case EXPANSION -> value.scheme.expansion();
        });
  }
}
