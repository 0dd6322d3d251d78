package io.engramdb.node.search.definitions;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Synonyms;
import io.engramdb.node.search.schema.StoredDefinition;
import io.engramdb.node.search.text.CaseFolding;
import io.engramdb.node.security.PrefixCheck;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** FT.SYNUPDATE and FT.SYNDUMP. The synonyms are a part of their index's definition. */
public final class SynonymCommands implements CommandFamily {

  /** As stored. It leaves room for a schema in the catalog's entry of 1 MiB. */
  static final int MAX_BYTES = 900 << 10;

  /** FT.SYNDUMP repeats the id for each term. */
  static final int MAX_ID_BYTES = 256;

  @Override
  public void register(CommandTable.Builder table) {
    // The edit checks the feature version, so that a refusal does not end a replication link.
    table.group(CommandGroup.SEARCH, FeatureVersion.EXTENSIONS);
    DefinitionCommands.addition(table, "ft.synupdate", -4, SynonymCommands::update);
    DefinitionCommands.addition(table, "ft._synmerge", -4, SynonymCommands::merge);
    table
        .read("ft.syndump", DefinitionCommands.SINCE, 2, List.of(), SynonymCommands::dump)
        .add(DefinitionCommands.ANYWHERE);
  }

  /** Queries expand synonyms, so existing documents match despite SKIPINITIALSCAN. */
  private static void update(ExecutionContext context, Args args, ReplyWriter reply) {
    change(context, args, reply, (old, request) -> old.with(request.bytes(2), terms(request)));
  }

  /**
   * {@code FT._SYNMERGE index group term [group term ...]}. An import sends all groups at once,
   * because each change logs the whole definition.
   */
  private static void merge(ExecutionContext context, Args args, ReplyWriter reply) {
    change(context, args, reply, (old, request) -> old.withAll(groups(request)));
  }

  private static void change(
      ExecutionContext context,
      Args args,
      ReplyWriter reply,
      BiFunction<Synonyms, Args, Synonyms> change) {
    DefinitionEdit.submit(
        context,
        args,
        reply,
        edit -> {
          String name = edit.resolve(edit.name(1));
          if (name == null) {
            throw edit.noSuchIndex(1, DefinitionEdit.NO_INDEX);
          }
          IndexDefinition index = edit.index(name);
          Synonyms synonyms = change.apply(index.synonyms(), edit.request());
          checkSize(synonyms.stored().length());
          edit.put(index.withSynonyms(synonyms));
        });
  }

  private static Map<Bytes, List<Bytes>> groups(Args request) {
    if (request.count() % 2 != 0) {
      throw SearchErrors.of("Each synonym group id needs a term");
    }
    Map<Bytes, List<Bytes>> groups = new LinkedHashMap<>();
    long bytes = 0;
    for (int i = 2; i < request.count(); i += 2) {
      checkId(request, i);
      bytes += request.length(i + 1) + 1L;
      checkSize(bytes);
      groups
          .computeIfAbsent(request.bytes(i), _ -> new ArrayList<>())
          .add(CaseFolding.fold(request.bytes(i + 1)));
    }
    return groups;
  }

  private static void checkId(Args request, int word) {
    if (request.length(word) > MAX_ID_BYTES) {
      throw SearchErrors.of("Synonym group id is longer than " + MAX_ID_BYTES + " bytes");
    }
  }

  private static List<Bytes> terms(Args request) {
    checkId(request, 2);
    List<Bytes> terms = new ArrayList<>();
    long bytes = request.length(2);
    for (int i = request.is(3, "SKIPINITIALSCAN") ? 4 : 3; i < request.count(); i++) {
      bytes += request.length(i) + 1L;
      checkSize(bytes);
      terms.add(CaseFolding.fold(request.bytes(i)));
    }
    return terms;
  }

  private static void checkSize(long bytes) {
    if (bytes > MAX_BYTES) {
      throw SearchErrors.of("Synonyms of an index are limited to " + MAX_BYTES + " bytes");
    }
  }

  private static void dump(ExecutionContext context, Args args, ReplyWriter reply) {
    DefinitionEdit.requireExtended("FT.SYNDUMP", context.keyspaces().features().current());
    CatalogTable table = context.keyspaces().catalog();
    Flavor flavor = Flavor.of(context.client());
    String asked = args.bytes(1).toString();
    String name = Definitions.resolve(table::newest, asked);
    if (name == null || context.client().database != 0) {
      throw flavor.noSuchIndex(asked, context.client().database, DefinitionEdit.NO_INDEX);
    }
    IndexDefinition index = StoredDefinition.decode(name, table.newest(Definitions.INDEXES, name));
    if (index == null) {
      throw Definitions.unreadable(name);
    }
    PrefixCheck.require(context, args, index.prefixes(), PrefixCheck.Access.READ);
    Map<Bytes, List<Bytes>> groupsByTerm = index.synonyms().groupsByTerm();
    reply.map(groupsByTerm.size());
    groupsByTerm.forEach(
        (term, groups) -> {
          reply.bulk(term.array());
          reply.array(groups.size());
          groups.forEach(group -> reply.bulk(group.array()));
        });
  }
}
