package io.engramdb.node.json;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.INSERT;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.Traits.CHANGES;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.command.Traits.STORES;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ColdReads;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.CommandTable.Builder.Row;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.EventClass;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.RegionRule;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.Replaces;
import io.engramdb.node.command.ReplyMerge;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.commands.HelpReply;
import java.util.List;
import java.util.function.Consumer;

/** The rows of the {@code JSON.*} commands. Their versions are RedisJSON's. */
final class JsonCommands implements CommandFamily {
  private static final String SINCE = "1.0.0";
  private static final List<KeySpec> READ_KEY = key(RO, ACCESS);

  /** Replacing or deleting the root needs no cold document. */
  private static final ColdReads UNLESS_ROOT =
      new ColdReads(
          args ->
              args.count() > 2 && !PathParser.isRoot(args.array(), args.offset(2), args.length(2)));

  private static final List<String> HELP =
      List.of(
          "MEMORY <key> [<path>]",
          "    Returns the memory of each match in bytes.",
          "FIELDS <key> [<path>]",
          "    Returns the number of values within each match.",
          "DEPTH <key>",
          "    Returns the nesting of the document.");

  private final JsonParameters limits;
  private final Layout layout;

  JsonCommands(JsonParameters limits, Layout layout) {
    this.limits = limits;
    this.layout = layout;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.JSON, JsonDocument.TYPE.requiredVersion());
    reads(table);
    assignments(table);
    edits(table);
    table.within(table.container("json.debug", SINCE, -2).add(Traits.ON_ANCHOR));
    List<KeySpec> inspected = List.of(KeySpec.key(2).with(RO));
    table
        .read("memory", SINCE, -3, inspected, run("json.debug|memory", ReadCommands::memory))
        .add(READS);
    table
        .read("fields", SINCE, -3, inspected, run("json.debug|fields", ReadCommands::fields))
        .add(READS);
    table
        .read("depth", SINCE, 3, inspected, run("json.debug|depth", ReadCommands::depth))
        .add(READS);
    HelpReply.row(table, SINCE, "JSON.DEBUG", HELP);
    table.topLevel();
  }

  private void reads(CommandTable.Builder table) {
    read(table, "json.get", -2, ReadCommands::get);
    read(table, "json.type", -2, ReadCommands::type);
    read(table, "json.resp", -2, ReadCommands::resp);
    read(table, "json.strlen", -2, ReadCommands::stringLength);
    read(table, "json.objlen", -2, ReadCommands::objectLength);
    read(table, "json.objkeys", -2, ReadCommands::objectKeys);
    read(table, "json.arrlen", -2, ReadCommands::arrayLength);
    read(table, "json.arrindex", -4, ArrayCommands::indexOf);
    List<KeySpec> keys = List.of(KeySpec.keys(1, -2, 1).with(RO, ACCESS));
    table
        .read("json.mget", SINCE, -3, keys, run("json.mget", ReadCommands::multiGet))
        .flags(FAST)
        .add(READS, Routing.bySlot(ReplyMerge.KEY_ORDER));
  }

  private void assignments(CommandTable.Builder table) {
    write(table, "json.set", -4, key(RW, UPDATE), WriteCommands::set)
        .flags(DENYOOM)
        .add(STORES, UNLESS_ROOT, event("json.set"), Replaces.AT_ROOT, belowRoot(Update.SETS_PATH));
    List<KeySpec> keys = List.of(KeySpec.keys(1, -3, 3).with(RW, UPDATE));
    table
        .write("json.mset", "2.6.0", -4, keys, VERBATIM, run("json.mset", WriteCommands::multiSet))
        .flags(DENYOOM)
        .add(
            STORES,
            Routing.bySlot(ReplyMerge.FIRST),
            event("json.mset"),
            Crossing.SPLIT_AFTER_TRIAL);
    table
        .write(
            "json.merge",
            "2.6.0",
            -4,
            key(RW, UPDATE),
            EFFECTS,
            runWrite("json.merge", WriteCommands::merge))
        .flags(DENYOOM)
        .add(STORES, event("json.merge"), sent(Update.MERGES_PATH));
    deletes(table, "json.del");
    deletes(table, "json.forget");
  }

  private void edits(CommandTable.Builder table) {
    List<KeySpec> updated = key(RW, ACCESS, UPDATE);
    grows(table, "json.numincrby", 4, updated, request -> WriteCommands.calculate(request, false));
    grows(table, "json.nummultby", 4, updated, request -> WriteCommands.calculate(request, true));
    grows(table, "json.toggle", -2, updated, WriteCommands::toggle);
    grows(table, "json.strappend", -3, key(RW, INSERT), WriteCommands::appendString);
    grows(table, "json.arrappend", -4, key(RW, INSERT), ArrayCommands::append);
    grows(table, "json.arrinsert", -5, key(RW, INSERT), ArrayCommands::insert);
    write(table, "json.clear", -2, key(RW, DELETE), WriteCommands::clear)
        .flags(FAST)
        .add(CHANGES, event("json.clear"), sent(Update.CLEARS_PATH));
    shrinks(table, "json.arrpop", -2, key(RW, ACCESS, DELETE), ArrayCommands::pop);
    shrinks(table, "json.arrtrim", 5, key(RW, DELETE), ArrayCommands::trim);
  }

  private void read(CommandTable.Builder table, String name, int arity, Consumer<Request> handler) {
    table.read(name, SINCE, arity, READ_KEY, run(name, handler)).flags(FAST).add(READS);
  }

  private void deletes(CommandTable.Builder table, String name) {
    write(table, name, -2, key(RW, DELETE), WriteCommands::delete)
        .flags(FAST)
        .add(
            CHANGES,
            UNLESS_ROOT,
            event("json.del"),
            Replaces.AT_ROOT,
            belowRoot(Update.DELETES_PATH));
  }

  private static RegionRule belowRoot(Update update) {
    return sent(update).when(request -> !Replaces.namesRoot(request));
  }

  private void grows(
      CommandTable.Builder table,
      String name,
      int arity,
      List<KeySpec> keys,
      Consumer<Request> handler) {
    write(table, name, arity, keys, handler)
        .flags(DENYOOM, FAST)
        .add(STORES, event(name), sent(Update.ADJUSTS_PATH));
  }

  private void shrinks(
      CommandTable.Builder table,
      String name,
      int arity,
      List<KeySpec> keys,
      Consumer<Request> handler) {
    write(table, name, arity, keys, handler)
        .flags(FAST)
        .add(CHANGES, event(name), sent(Update.ADJUSTS_PATH));
  }

  private Row write(
      CommandTable.Builder table,
      String name,
      int arity,
      List<KeySpec> keys,
      Consumer<Request> handler) {
    return table.write(name, SINCE, arity, keys, EFFECTS, runWrite(name, handler));
  }

  private CommandHandler run(String fullName, Consumer<Request> handler) {
    return (context, args, reply) ->
        handler.accept(new Request(fullName, context, args, reply, limits, layout, null));
  }

  /** Logs the request if it has changed the key, unless it is marked with a {@link Dialect}. */
  private CommandHandler runWrite(String name, Consumer<Request> handler) {
    return (context, received, reply) -> {
      Dialect dialect = Dialect.of(received);
      Args args = dialect == null ? received : dialect.unmark(received);
      long changes = context.keyspaces().changeCount();
      Request request;
      try {
        request = new Request(name, context, args, reply, limits, layout, dialect);
        handler.accept(request);
      } catch (CommandError error) {
        throw dialect == null ? error : JsonErrors.inSourceWrite(error, args);
      }
      if (context.keyspaces().changeCount() != changes) {
        Args effect = request.source == null ? args : request.source.effect();
        context.effects().request(context.client().database, effect);
      }
    };
  }

  private static List<KeySpec> key(KeyFlag... flags) {
    return List.of(KeySpec.key(1).with(flags));
  }

  private static KeyEvents event(String name) {
    return KeyEvents.events(KeyEvents.Shape.EVENT_ONLY, EventClass.MODULE_OR_GENERIC, name);
  }
}
