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
import java.util.List;
import java.util.Map;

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
    table
        .read("ft.syndump", DefinitionCommands.SINCE, 2, List.of(), SynonymCommands::dump)
        .add(DefinitionCommands.ANYWHERE);
  }

  /** Queries expand synonyms, so existing documents match despite SKIPINITIALSCAN. */
  private static void update(ExecutionContext context, Args args, ReplyWriter reply) {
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
          Synonyms synonyms = index.synonyms().with(edit.request().bytes(2), terms(edit.request()));
          checkSize(synonyms.stored().length());
          edit.put(index.withSynonyms(synonyms));
        });
  }

  private static List<Bytes> terms(Args request) {
    if (request.length(2) > MAX_ID_BYTES) {
      throw SearchErrors.of("Synonym group id is longer than " + MAX_ID_BYTES + " bytes");
    }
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
    String name = Definitions.resolve(table::get, asked);
    if (name == null || context.client().database != 0) {
      throw flavor.noSuchIndex(asked, context.client().database, DefinitionEdit.NO_INDEX);
    }
    IndexDefinition index = StoredDefinition.decode(name, table.get(Definitions.INDEXES, name));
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
