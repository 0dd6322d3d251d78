package io.engramdb.node.example;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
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
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Scrolls: values that may exceed the value limit, because their type has a divider. */
public final class ScrollFeature implements Feature {
  public static final String TYPE_NAME = Scroll.TYPE.name();
  public static final int PAGE_BYTES = 32 << 10;

  /** A page for tests, which differs from those with other numbers. */
  public static String page(int number) {
    return String.format(Locale.ROOT, "%08d", number).repeat(PAGE_BYTES / 8);
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(ScrollFeature::register);
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(Scroll.TYPE);
  }

  @Override
  public Map<String, ValueDivider> dividers() {
    return Map.of(TYPE_NAME, Scroll::divide);
  }

  private static void register(CommandTable.Builder table) {
    String since = TallyCommands.SINCE;
    table.group(CommandGroup.MODULE, FeatureVersion.EXTENSIONS);
    List<KeySpec> changed = List.of(KeySpec.key(1).with(RW, UPDATE));
    table
        .write("scroll.append", since, 3, changed, VERBATIM, ScrollFeature::append)
        .flags(DENYOOM)
        .add(Traits.STORES, KeyEvents.events(EventClass.MODULE, "scroll.append"));
    table
        .write("scroll.set", since, 4, changed, VERBATIM, ScrollFeature::set)
        .flags(DENYOOM)
        .add(Traits.STORES, KeyEvents.events(EventClass.MODULE, "scroll.set"));
    table
        .read("scroll.get", since, 3, List.of(KeySpec.key(1).with(RO, ACCESS)), ScrollFeature::get)
        .add(Traits.READS);
  }

  /** {@code SCROLL.APPEND key page} replies with the number of pages. */
  private static void append(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = context.db().find(args.array(), args.offset(1), args.length(1));
    Scroll scroll = entry == null ? new Scroll() : scroll(entry);
    context.memory().grow(Scroll.bytesFor(args.length(2)));
    if (entry == null) {
      scroll.append(args.copy(2));
      context.db().add(args.array(), args.offset(1), args.length(1), scroll);
    } else {
      context.db().edit(entry);
      scroll.append(args.copy(2));
    }
    reply.integer(scroll.pages().size());
  }

  /** {@code SCROLL.SET key index page}. */
  private static void set(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = context.db().find(args.array(), args.offset(1), args.length(1));
    if (entry == null) {
      throw CommandError.NO_SUCH_KEY;
    }
    Scroll scroll = scroll(entry);
    int index = index(args, scroll);
    context.memory().replace(Scroll.bytesFor(args.length(3)));
    context.db().edit(entry);
    scroll.set(index, args.copy(3));
    reply.ok();
  }

  /** {@code SCROLL.GET key index}. */
  private static void get(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = context.db().read(args.array(), args.offset(1), args.length(1));
    if (entry == null) {
      throw CommandError.NO_SUCH_KEY;
    }
    Scroll scroll = scroll(entry);
    reply.bulk(scroll.pages().get(index(args, scroll)));
  }

  private static int index(Args args, Scroll scroll) {
    long index = args.longAt(2);
    if (index < 0 || index >= scroll.pages().size()) {
      throw CommandError.err("index is out of range");
    }
    return (int) index;
  }

  private static Scroll scroll(Entry entry) {
    if (entry.value() instanceof Scroll scroll) {
      return scroll;
    }
    throw CommandError.WRONG_TYPE;
  }
}
