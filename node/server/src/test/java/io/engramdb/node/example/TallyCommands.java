package io.engramdb.node.example;

import static io.engramdb.node.command.CommandFlag.CHANGES_CATALOG;
import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.Replication.VERBATIM;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.EventClass;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.ReplyMerge;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.Entry;
import java.util.List;

/** The commands that need only their execution context. */
record TallyCommands(TallyLimits limits) implements CommandFamily {
  static final CatalogKind NOTES = new CatalogKind("tally-note", true);
  static final String SINCE = "1.0.0";

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.MODULE, FeatureVersion.EXTENSIONS);
    List<KeySpec> changed = List.of(KeySpec.key(1).with(RW, ACCESS, UPDATE));
    table
        .write("tally.add", SINCE, 4, changed, VERBATIM, this::add)
        .flags(DENYOOM)
        .add(Traits.STORES, KeyEvents.events(EventClass.MODULE, "tally.add"));
    table
        .read("tally.get", SINCE, 3, List.of(KeySpec.key(1).with(RO, ACCESS)), TallyCommands::get)
        .flags(FAST)
        .add(Traits.READS);
    List<KeySpec> many = List.of(KeySpec.keys(1, -2, 1).with(RO, ACCESS));
    table
        .read("tally.mget", SINCE, -3, many, TallyCommands::getMany)
        .add(Traits.READS, Routing.bySlot(ReplyMerge.KEY_ORDER));
    table
        .other("tally.setunit", SINCE, 2, TallyCommands::setUnit)
        .logged()
        .flags(DENYOOM)
        .add(Traits.KEYLESS, MemoryCost.STORED, Routing.allShards(ReplyMerge.FIRST));
    table.other("tally.unit", SINCE, 1, TallyCommands::unit).add(Traits.ON_ANCHOR);
    table
        .other("tally.setnote", SINCE, 3, TallyCommands::setNote)
        .logged()
        .flags(DENYOOM, CHANGES_CATALOG)
        .add(Traits.KEYLESS, MemoryCost.STORED, Routing.ANY_NODE);
    table.other("tally.note", SINCE, 2, TallyCommands::note).add(Traits.KEYLESS, Routing.ANY_NODE);
  }

  /** {@code TALLY.ADD key index amount} replies with the new count, which wraps around. */
  private void add(ExecutionContext context, Args args, ReplyWriter reply) {
    int index = index(args, 2);
    long amount = args.longAt(3);
    if (!context.isReplicated() && amount > limits.maxAmount) {
      throw CommandError.err("amount is too large");
    }
    Entry entry = context.db().find(args.array(), args.offset(1), args.length(1));
    Tally tally = entry == null ? new Tally() : tally(entry);
    if (index >= tally.size()) {
      context.memory().grow(Tally.bytesFor(index + 1));
    }
    // Nothing may fail from here on.
    if (entry == null) {
      tally.set(index, amount);
      context.db().add(args.array(), args.offset(1), args.length(1), tally);
    } else {
      context.db().edit(entry);
      tally.set(index, tally.get(index) + amount);
    }
    reply.integer(tally.get(index));
  }

  /** {@code TALLY.GET key index}. */
  private static void get(ExecutionContext context, Args args, ReplyWriter reply) {
    int index = index(args, 2);
    Entry entry = context.db().read(args.array(), args.offset(1), args.length(1));
    reply.integer(entry == null ? 0 : tally(entry).get(index));
  }

  /** {@code TALLY.MGET key [key ...] index} gives nil for a key that holds no tally. */
  private static void getMany(ExecutionContext context, Args args, ReplyWriter reply) {
    int last = args.count() - 1;
    int index = index(args, last);
    reply.array(last - 1);
    for (int key = 1; key < last; key++) {
      Entry entry = context.db().read(args.array(), args.offset(key), args.length(key));
      if (entry != null && entry.valueToRead() instanceof Tally tally) {
        reply.integer(tally.get(index));
      } else {
        reply.nil();
      }
    }
  }

  private static int index(Args args, int position) {
    long index = args.longAt(position);
    if (index < 0 || index >= Tally.MAX_COUNTERS) {
      throw CommandError.err("index is out of range");
    }
    return (int) index;
  }

  private static Tally tally(Entry entry) {
    if (entry.value() instanceof Tally tally) {
      return tally;
    }
    throw CommandError.WRONG_TYPE;
  }

  /** {@code TALLY.SETUNIT name}. */
  private static void setUnit(ExecutionContext context, Args args, ReplyWriter reply) {
    StateCommands.change(context, context.keyspaces().states().get(TallyUnit.class), args.copy(1));
    reply.ok();
  }

  /** {@code TALLY.UNIT}. */
  private static void unit(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.bulk(context.keyspaces().states().get(TallyUnit.class).get());
  }

  /** {@code TALLY.SETNOTE name text} replies when every shard has the note. */
  private static void setNote(ExecutionContext context, Args args, ReplyWriter reply) {
    String text = args.text(2);
    StateCommands.changeEntry(context, "tally.setnote", NOTES, args.text(1), _ -> text, reply);
  }

  /** {@code TALLY.NOTE name}. */
  private static void note(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.bulk(context.keyspaces().catalog().get(NOTES, args.text(1)));
  }
}
