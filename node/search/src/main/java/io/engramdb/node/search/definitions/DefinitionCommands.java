package io.engramdb.node.search.definitions;

import static io.engramdb.node.command.CommandFlag.CHANGES_CATALOG;
import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FROM_SOURCE;
import static io.engramdb.node.command.CommandFlag.NAMES_SUBJECT;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.AclCategory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.schema.SchemaParser;
import io.engramdb.node.security.PrefixCheck;
import java.util.List;

/**
 * The commands that create, alter and list indexes and aliases. The forms that end in IFNX or IFX
 * are those that RediSearch replicates: they succeed if there is nothing to do.
 */
public final class DefinitionCommands implements CommandFamily {
  static final String SINCE = "1.0.0";
  static final Traits ANYWHERE = Traits.of(Traits.KEYLESS, Routing.ANY_NODE);

  /** URL encoding may triple an argument, and the stored text is copied several times. */
  private static final MemoryCost ENCODED = new MemoryCost(true, 16, 128);

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SEARCH, FeatureVersion.EXTENSIONS);
    addition(table, "ft.create", -2, (cx, args, out) -> create(cx, args, out, false));
    addition(table, "ft._createifnx", -2, (cx, args, out) -> create(cx, args, out, true));
    addition(table, "ft.alter", -5, (cx, args, out) -> alter(cx, args, out, false));
    addition(table, "ft._alterifnx", -5, (cx, args, out) -> alter(cx, args, out, true));
    addition(table, "ft.aliasadd", 3, (cx, args, out) -> addAlias(cx, args, out, false));
    addition(table, "ft._aliasaddifnx", 3, (cx, args, out) -> addAlias(cx, args, out, true));
    addition(table, "ft.aliasupdate", 3, DefinitionCommands::updateAlias);
    change(table, "ft.aliasdel", 2, (cx, args, out) -> deleteAlias(cx, args, out, false))
        .add(ANYWHERE);
    change(table, "ft._aliasdelifx", 2, (cx, args, out) -> deleteAlias(cx, args, out, true))
        .add(ANYWHERE);
    table.read("ft._list", SINCE, 1, List.of(), DefinitionCommands::list).add(ANYWHERE);
    table.read("ft._aliaslist", SINCE, 1, List.of(), DefinitionCommands::listAliases).add(ANYWHERE);
    table.read("ft.aliaslist", SINCE, 2, List.of(), DefinitionCommands::aliasesOf).add(ANYWHERE);
  }

  /** Starts the row of a command that submits a {@link DefinitionEdit}. */
  static CommandTable.Builder.Row change(
      CommandTable.Builder table, String name, int arity, CommandHandler handler) {
    return table
        .other(name, SINCE, arity, handler)
        .logged()
        .flags(CHANGES_CATALOG, FROM_SOURCE, NOSCRIPT, NAMES_SUBJECT)
        .categories(AclCategory.WRITE);
  }

  static void addition(CommandTable.Builder table, String name, int arity, CommandHandler handler) {
    change(table, name, arity, handler).flags(DENYOOM).add(ANYWHERE, ENCODED);
  }

  private static void create(
      ExecutionContext context, Args args, ReplyWriter reply, boolean ifAbsent) {
    if (context.client().database != 0) {
      throw SearchErrors.of("Cannot create index on db != 0");
    }
    IndexDefinition index = SchemaParser.create(args, context.random().nextLong(1, Long.MAX_VALUE));
    PrefixCheck.require(context, args, index.prefixes(), PrefixCheck.Access.READ);
    DefinitionEdit.submit(
        context,
        args,
        reply,
        edit -> {
          if (!edit.hasIndex(index.name())) {
            edit.put(index);
          } else if (!ifAbsent) {
            throw edit.flavor().indexExists(index.name());
          }
        });
  }

  private static void alter(
      ExecutionContext context, Args args, ReplyWriter reply, boolean ifAbsent) {
    DefinitionEdit.submit(
        context,
        args,
        reply,
        edit -> {
          String name = edit.resolve(edit.name(1));
          if (name == null) {
            throw edit.noSuchIndex(1, DefinitionEdit.NO_INDEX);
          }
          edit.put(
              ifAbsent
                  ? SchemaParser.alterIfAbsent(edit.index(name), edit.request())
                  : SchemaParser.alter(edit.index(name), edit.request()));
        });
  }

  private static void addAlias(
      ExecutionContext context, Args args, ReplyWriter reply, boolean ifAbsent) {
    String alias = SchemaParser.newName(args, 1);
    DefinitionEdit.submit(
        context,
        args,
        reply,
        edit -> {
          IndexDefinition index = aliasTarget(edit);
          if (!edit.hasAlias(alias)) {
            edit.putAlias(alias, index);
          } else if (!ifAbsent) {
            throw SearchErrors.of("Alias already exists");
          }
        });
  }

  private static void updateAlias(ExecutionContext context, Args args, ReplyWriter reply) {
    String alias = SchemaParser.newName(args, 1);
    DefinitionEdit.submit(context, args, reply, edit -> edit.putAlias(alias, aliasTarget(edit)));
  }

  private static IndexDefinition aliasTarget(DefinitionEdit edit) {
    if (!edit.hasIndex(edit.name(2))) {
      throw edit.noSuchIndex(2, DefinitionEdit.NO_ALIAS_TARGET);
    }
    return edit.index(edit.name(2));
  }

  private static void deleteAlias(
      ExecutionContext context, Args args, ReplyWriter reply, boolean ifPresent) {
    DefinitionEdit.submit(
        context,
        args,
        reply,
        edit -> {
          if (!ifPresent && !edit.hasAlias(edit.name(1))) {
            throw SearchErrors.of("Alias does not exist");
          }
          edit.removeAlias(edit.name(1));
        });
  }

  private static void list(ExecutionContext context, Args args, ReplyWriter reply) {
    List<String> names = sortedNames(context, Definitions.INDEXES);
    // GLIDE's cluster client concatenates the replies of all primaries, and fails on a set.
    if (Flavor.of(context.client()).repliesWithArrays()) {
      reply.array(names.size());
    } else {
      reply.set(names.size());
    }
    names.forEach(name -> writeName(name, reply));
  }

  /** Replies with pairs of alias and index, as MemoryDB does. */
  private static void listAliases(ExecutionContext context, Args args, ReplyWriter reply) {
    CatalogTable table = context.keyspaces().catalog();
    int mark = reply.beginArray();
    int count = 0;
    for (String alias : sortedNames(context, Definitions.ALIASES)) {
      String index = Definitions.aliasTarget(table::newest, alias);
      if (index != null) {
        reply.array(2);
        reply.bulk(Bytes.utf8(alias).array());
        reply.bulk(Bytes.utf8(index).array());
        count++;
      }
    }
    reply.endArray(mark, count);
  }

  /** Replies with the aliases of one index. */
  private static void aliasesOf(ExecutionContext context, Args args, ReplyWriter reply) {
    CatalogTable table = context.keyspaces().catalog();
    String asked = args.bytes(1).toString();
    String index = Definitions.resolve(table::newest, asked);
    int database = context.client().database;
    if (index == null || database != 0) {
      throw Flavor.of(context.client()).noSuchIndex(asked, database, DefinitionEdit.NO_INDEX);
    }
    List<String> aliases =
        sortedNames(context, Definitions.ALIASES).stream()
            .filter(alias -> index.equals(Definitions.aliasTarget(table::newest, alias)))
            .toList();
    reply.set(aliases.size());
    aliases.forEach(alias -> reply.bulk(Bytes.utf8(alias).array()));
  }

  private static List<String> sortedNames(ExecutionContext context, CatalogKind kind) {
    return context.keyspaces().catalog().newestNames(kind).stream().sorted().toList();
  }

  /** RediSearch sends simple strings, which some clients expect. Not every name fits into one. */
  private static void writeName(String name, ReplyWriter reply) {
    if (name.chars().allMatch(c -> c >= ' ' && c <= '~')) {
      reply.simple(name);
    } else {
      reply.bulk(Bytes.utf8(name).array());
    }
  }
}
