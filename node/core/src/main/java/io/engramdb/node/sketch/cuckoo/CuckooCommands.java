package io.engramdb.node.sketch.cuckoo;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.RegionRule.reported;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.EFFECTS;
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
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.sketch.ChunkedArrays;
import io.engramdb.node.sketch.SketchKeys;
import io.engramdb.node.sketch.SketchLimits;
import io.engramdb.node.sketch.Sketches;
import java.io.IOException;
import java.util.List;

/** The {@code CF.*} commands. Upstream behaviour: RedisBloom 8.8. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class CuckooCommands implements CommandFamily {
  static final CommandError AT_MAXIMUM = error("Maximum expansions reached");
  static final SketchKeys<CuckooValue> KEYS =
      new SketchKeys<>(
          CuckooValue.class, CommandError.err("not found"), CommandError.err("item exists"));

  private static final CommandError FULL = error("Filter is full");
  private static final CommandError BAD_CURSOR = error("Invalid position");

  private static final String SINCE = "1.0.0";

  /** What the module's {@code Size} counts besides the slots. */
  private static final int FILTER_SIZE = 40;

  private static final int TABLE_SIZE = 16;

  private final CuckooParameters limits;

  CuckooCommands(CuckooParameters limits) {
    this.limits = limits;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.CUCKOO, Sketches.REQUIRED_VERSION);
    table
        .write("cf.reserve", SINCE, -3, ADDED_KEY, EFFECTS, this::reserve)
        .flags(DENYOOM, FAST)
        .add(WRITES, reported(Update.CREATES_FILTER));
    addition(table, "cf.add", 3, (context, args, reply) -> add(context, args, reply, false));
    addition(table, "cf.addnx", 3, (context, args, reply) -> add(context, args, reply, true));
    addition(table, "cf.insert", -4, (context, args, reply) -> insert(context, args, reply, false));
    addition(
        table, "cf.insertnx", -4, (context, args, reply) -> insert(context, args, reply, true));
    List<KeySpec> shrunk = List.of(KeySpec.key(1).with(RW, DELETE));
    table
        .write("cf.del", SINCE, 3, shrunk, VERBATIM, CuckooCommands::delete)
        .add(Traits.CHANGES, KeyEvents.NONE, sent(Update.ADDS_TO_SKETCH));
    table
        .write("cf.compact", SINCE, 2, UPDATED_KEY, VERBATIM, CuckooCommands::compact)
        .add(Traits.CHANGES, KeyEvents.NONE, sent(Update.ADJUSTS));
    table.read("cf.exists", SINCE, 3, READ_KEY, CuckooCommands::exists).flags(FAST).add(READS);
    table.read("cf.mexists", SINCE, -3, READ_KEY, CuckooCommands::mExists).flags(FAST).add(READS);
    table.read("cf.count", SINCE, 3, READ_KEY, CuckooCommands::count).flags(FAST).add(READS);
    table.read("cf.info", SINCE, 2, READ_KEY, CuckooCommands::info).flags(FAST).add(READS);
    table.read("cf.debug", SINCE, 2, READ_KEY, CuckooCommands::debug).flags(FAST).add(READS);
    table.read("cf.scandump", SINCE, 3, READ_KEY, CuckooCommands::scanDump).add(READS);
    table
        .write("cf.loadchunk", SINCE, 4, UPDATED_KEY, VERBATIM, CuckooCommands::loadChunk)
        .flags(DENYOOM)
        .add(WRITES);
  }

  private static void addition(
      CommandTable.Builder table, String name, int arity, CommandHandler handler) {
    table
        .write(name, SINCE, arity, ADDED_KEY, EFFECTS, handler)
        .flags(DENYOOM)
        .add(WRITES, reported(Update.ADDS_TO_SKETCH));
  }

  /** {@code CF.RESERVE key capacity [BUCKETSIZE n] [MAXITERATIONS n] [EXPANSION n]}. */
  private void reserve(ExecutionContext context, Args args, ReplyWriter reply) {
    Creation options = new Creation(context, limits).ofReserve(args);
    KEYS.requireAbsent(context, args);
    new Insertion(context, args, options, false).run(limits.cuckooMaxFilters);
    reply.ok();
  }

  /** {@code CF.ADD key item} and {@code CF.ADDNX}. */
  private void add(ExecutionContext context, Args args, ReplyWriter reply, boolean unique) {
    Creation options = new Creation(context, limits);
    byte outcome = new Insertion(context, args, options, unique).run(limits.cuckooMaxFilters)[0];
    if (outcome == Insertion.FULL) {
      throw FULL;
    }
    reply.bool(outcome == Insertion.ADDED);
  }

  /** {@code CF.INSERT key [CAPACITY n] [NOCREATE] ITEMS item [item ...]} and CF.INSERTNX. */
  private void insert(ExecutionContext context, Args args, ReplyWriter reply, boolean unique) {
    Creation options = new Creation(context, limits).ofInsert(context, args);
    byte[] outcomes = new Insertion(context, args, options, unique).run(limits.cuckooMaxFilters);
    reply.array(outcomes.length);
    for (byte outcome : outcomes) {
      if (unique || reply.protocol() == 2) {
        reply.integer(outcome);
      } else {
        reply.bool(outcome == Insertion.ADDED);
      }
    }
  }

  /** {@code CF.DEL key item}. */
  private static void delete(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = KEYS.findExisting(context, args);
    CuckooValue value = KEYS.cast(entry.value());
    Item item = Item.at(args, 2);
    byte[] table = value.tableWith(item, item.fingerprint());
    if (table != null) {
      context.db().edit(entry);
      value.remove(table, item);
    }
    reply.bool(table != null);
  }

  /** {@code CF.COMPACT key}. */
  private static void compact(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = KEYS.findExisting(context, args);
    CuckooValue value = KEYS.cast(entry.value());
    SketchLimits.checkWork(context, (double) value.compactionSteps());
    context.db().edit(entry);
    value.compact(true);
    reply.ok();
  }

  /** {@code CF.EXISTS key item}. */
  private static void exists(ExecutionContext context, Args args, ReplyWriter reply) {
    CuckooValue value = KEYS.read(context, args, 1);
    reply.bool(value != null && value.contains(Item.at(args, 2)));
  }

  /** {@code CF.MEXISTS key item [item ...]}. */
  private static void mExists(ExecutionContext context, Args args, ReplyWriter reply) {
    CuckooValue value = KEYS.read(context, args, 1);
    int items = args.count() - 2;
    if (value != null) {
      SketchLimits.checkWork(
          context, 2.0 * items * value.tables().size() * value.shape.bucketSteps());
    }
    reply.array(items);
    for (int word = 2; word < args.count(); word++) {
      reply.bool(value != null && value.contains(Item.at(args, word)));
    }
  }

  /** {@code CF.COUNT key item}. */
  private static void count(ExecutionContext context, Args args, ReplyWriter reply) {
    CuckooValue value = KEYS.read(context, args, 1);
    reply.integer(value == null ? 0 : value.count(Item.at(args, 2)));
  }

  /** {@code CF.INFO key}. */
  private static void info(ExecutionContext context, Args args, ReplyWriter reply) {
    CuckooValue value = KEYS.require(context, args, 1);
    Header header = value.header();
    reply.map(8);
    Sketches.field(
        reply, "Size", FILTER_SIZE + (long) header.tables() * TABLE_SIZE + value.slots());
    Sketches.field(reply, "Number of buckets", value.shape.buckets());
    Sketches.field(reply, "Number of filters", header.tables());
    Sketches.field(reply, "Number of items inserted", header.items());
    Sketches.field(reply, "Number of items deleted", header.deletions());
    Sketches.field(reply, "Bucket size", value.shape.bucketSize());
    Sketches.field(reply, "Expansion rate", value.shape.expansion());
    Sketches.field(reply, "Max iterations", value.shape.iterations());
  }

  /** {@code CF.DEBUG key}. */
  private static void debug(ExecutionContext context, Args args, ReplyWriter reply) {
    Header header = KEYS.require(context, args, 1).header();
    Shape shape = header.shape();
    reply.bulk(
        "bktsize:%s buckets:%s items:%s deletes:%s filters:%s max_iterations:%s expansion:%s"
            .formatted(
                shape.bucketSize(),
                shape.buckets(),
                header.items(),
                header.deletions(),
                header.tables(),
                shape.iterations(),
                shape.expansion()));
  }

  /** {@code CF.SCANDUMP key cursor}. A filter without items has no chunks. */
  private static void scanDump(ExecutionContext context, Args args, ReplyWriter reply) {
    long cursor = args.longOr(2, -1);
    if (cursor < 0) {
      throw BAD_CURSOR;
    }
    CuckooValue value = KEYS.require(context, args, 1);
    Header header = value.header();
    reply.array(2);
    if (header.items() > 0 && cursor == 0) {
      reply.integer(ChunkedArrays.HEADER_CURSOR);
      reply.bulk(header.toChunk());
    } else if (header.items() == 0 || !value.chunks().writeNext(cursor, reply)) {
      reply.integer(0);
      reply.nil();
    }
  }

  /** {@code CF.LOADCHUNK key cursor data}. */
  private static void loadChunk(ExecutionContext context, Args args, ReplyWriter reply) {
    long cursor = Sketches.positiveAt(args, 2, BAD_CURSOR);
    if (cursor == ChunkedArrays.HEADER_CURSOR) {
      KEYS.requireAbsent(context, args);
      KEYS.add(context, args, CuckooValue.allocate(context, header(args)));
    } else {
      Entry entry = KEYS.findExisting(context, args);
      KEYS.cast(entry.value()).chunks().load(context, entry, cursor, args);
    }
    reply.ok();
  }

  private static Header header(Args args) {
    try {
      return Header.ofChunk(args.array(), args.offset(3), args.length(3));
    } catch (IOException e) {
      throw error("Invalid header: " + e.getMessage());
    }
  }
}
