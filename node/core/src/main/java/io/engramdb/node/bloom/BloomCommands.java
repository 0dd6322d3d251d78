package io.engramdb.node.bloom;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.INSERT;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.Traits.READS;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code BF.*} commands. Upstream behaviour: RedisBloom 8.8, which also sends no events. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class BloomCommands implements CommandFamily {
  static final CommandError NOT_FOUND = CommandError.err("not found");
  static final CommandError FULL = CommandError.err("non scaling filter is full");

  private static final CommandError EXISTS = CommandError.err("item exists");
  private static final CommandError BAD_FIELD = CommandError.err("Invalid information value");

  private static final Traits WRITES = Traits.of(Traits.STORES, KeyEvents.NONE);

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

  private final FilterMemory memory;

  BloomCommands(ValueLimits limits) {
    memory = new FilterMemory(limits);
  }

  @Override
  public void register(CommandTable.Builder table) {
    List<KeySpec> read = List.of(KeySpec.key(1).with(RO, ACCESS));
    List<KeySpec> added = List.of(KeySpec.key(1).with(RW, INSERT));
    List<KeySpec> updated = List.of(KeySpec.key(1).with(RW, UPDATE));
    table.group(CommandGroup.BLOOM, BloomFeature.REQUIRED_VERSION);
    table
        .write("bf.reserve", "1.0.0", -4, added, EFFECTS, this::reserve)
        .flags(DENYOOM)
        .add(WRITES, sent(Update.CREATES_FILTER));
    table
        .write("bf.add", "1.0.0", 3, added, EFFECTS, this::add)
        .flags(DENYOOM, FAST)
        .add(WRITES, sent(Update.ADDS_TO_SKETCH));
    table
        .write("bf.madd", "1.0.0", -3, added, EFFECTS, this::mAdd)
        .flags(DENYOOM, FAST)
        .add(WRITES, sent(Update.ADDS_TO_SKETCH));
    table
        .write("bf.insert", "1.0.0", -2, added, EFFECTS, this::insert)
        .flags(DENYOOM, FAST)
        .add(WRITES, sent(Update.ADDS_TO_SKETCH));
    table.read("bf.exists", "1.0.0", 3, read, BloomCommands::exists).flags(FAST).add(READS);
    table.read("bf.mexists", "1.0.0", -3, read, BloomCommands::mExists).flags(FAST).add(READS);
    table.read("bf.card", "2.4.4", 2, read, BloomCommands::card).flags(FAST).add(READS);
    table.read("bf.info", "1.0.0", -2, read, BloomCommands::info).flags(FAST).add(READS);
    table.read("bf.scandump", "1.0.0", 3, read, Chunks::scan).add(READS);
    table
        .write("bf.loadchunk", "1.0.0", 4, updated, VERBATIM, new Chunks(memory)::load)
        .flags(DENYOOM)
        .add(WRITES, sent(Update.ADJUSTS));
  }

  static BloomValue asFilter(Value value) {
    if (value instanceof BloomValue filter) {
      return filter;
    }
    throw CommandError.WRONG_TYPE;
  }

  private static @Nullable BloomValue read(ExecutionContext context, Args args) {
    Entry entry = context.db().read(args.array(), args.offset(1), args.length(1));
    return entry == null ? null : asFilter(entry.valueToRead());
  }

  /** Reads the request's key, which must exist. */
  static BloomValue require(ExecutionContext context, Args args) {
    BloomValue value = read(context, args);
    if (value == null) {
      throw NOT_FOUND;
    }
    return value;
  }

  /** {@code BF.RESERVE key error capacity [EXPANSION n] [NONSCALING]}. */
  private void reserve(ExecutionContext context, Args args, ReplyWriter reply) {
    Creation options = Creation.ofReserve(args);
    Entry entry = context.db().find(args.array(), args.offset(1), args.length(1));
    if (entry != null) {
      throw entry.value() instanceof BloomValue ? EXISTS : CommandError.WRONG_TYPE;
    }
    Insertion.run(context, args, options, memory);
    reply.ok();
  }

  /** {@code BF.ADD key item}. */
  private void add(ExecutionContext context, Args args, ReplyWriter reply) {
    Insertion.run(context, args, new Creation(), memory).replyOne(reply);
  }

  /** {@code BF.MADD key item [item ...]}. */
  private void mAdd(ExecutionContext context, Args args, ReplyWriter reply) {
    Insertion.run(context, args, new Creation(), memory).replyEach(reply);
  }

  /** {@code BF.INSERT key [option ...] [ITEMS item [item ...]]}. */
  private void insert(ExecutionContext context, Args args, ReplyWriter reply) {
    Insertion.run(context, args, Creation.ofInsert(args), memory).replyEach(reply);
  }

  /** {@code BF.EXISTS key item}. */
  private static void exists(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.bool(contains(read(context, args), args, 2));
  }

  /** {@code BF.MEXISTS key item [item ...]}. */
  private static void mExists(ExecutionContext context, Args args, ReplyWriter reply) {
    BloomValue value = read(context, args);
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
    BloomValue value = read(context, args);
    reply.integer(value == null ? 0 : value.items());
  }

  /** {@code BF.INFO key [field]}. Under RESP2, a single field has no title. */
  private static void info(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() > 3) {
      throw CommandError.arity("bf.info");
    }
    BloomValue value = require(context, args);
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
