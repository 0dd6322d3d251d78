package io.engramdb.node.search.definitions;

import static io.engramdb.node.search.definitions.DefinitionCommands.ANYWHERE;
import static io.engramdb.node.search.definitions.DefinitionCommands.change;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.schema.StoredDefinition;
import io.engramdb.node.security.PrefixCheck;

/** FT.DROPINDEX, which deletes the documents with DD, and FT.DROP, which does unless KEEPDOCS. */
public final class DropCommands implements CommandFamily {

  /** Deletes the documents of an index on all shards, and checks the permission for that. */
  @FunctionalInterface
  public interface DocumentDeletion {
    /**
     * Returns true if the documents are gone. Otherwise it has deferred the reply, and the request
     * will be executed again.
     */
    boolean deleteFirst(ExecutionContext context, IndexDefinition index, Args args);
  }

  private final DocumentDeletion deletion;

  public DropCommands(DocumentDeletion deletion) {
    this.deletion = deletion;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SEARCH, FeatureVersion.EXTENSIONS);
    add(table, "ft.dropindex", false, false);
    add(table, "ft._dropindexifx", false, true);
    add(table, "ft.drop", true, false);
    add(table, "ft._dropifx", true, true);
  }

  private void add(CommandTable.Builder table, String name, boolean legacy, boolean ifPresent) {
    change(table, name, -2, (cx, args, out) -> drop(cx, args, out, legacy, ifPresent))
        .add(ANYWHERE);
  }

  private void drop(
      ExecutionContext context, Args args, ReplyWriter reply, boolean legacy, boolean ifPresent) {
    CatalogTable table = context.keyspaces().catalog();
    String known = Definitions.resolve(table::newest, args.bytes(1).toString());
    if (deletesDocuments(args, legacy) && known != null) {
      IndexDefinition index =
          StoredDefinition.decode(known, table.newest(Definitions.INDEXES, known));
      if (index == null) {
        throw Definitions.unreadable(known);
      }
      // Nothing may refuse the command once documents are gone.
      PrefixCheck.require(context, args, index.prefixes(), PrefixCheck.Access.READ);
      if (!deletion.deleteFirst(context, index, args)) {
        return;
      }
    }
    DefinitionEdit.submit(
        context,
        args,
        reply,
        edit -> {
          String name = edit.resolve(edit.name(1));
          if (name == null && !ifPresent) {
            throw edit.noSuchIndex(1, DefinitionEdit.NO_INDEX_TO_DROP);
          }
          if (name != null && !name.equals(known) && deletesDocuments(edit.request(), legacy)) {
            throw new CommandError("TRYAGAIN", "The index has changed; its documents remain");
          }
          if (name != null) {
            edit.drop(name);
          }
        });
  }

  /** redis-py sends an empty argument in place of an absent option. */
  private static boolean deletesDocuments(Args args, boolean legacy) {
    if (args.count() > 3) {
      throw CommandError.arity(legacy ? "ft.drop" : "ft.dropindex");
    }
    if (args.count() == 2 || args.length(2) == 0) {
      return legacy;
    }
    if (args.is(2, "DD") || args.is(2, "KEEPDOCS") || args.is(2, "_FORCEKEEPDOCS")) {
      return args.is(2, "DD");
    }
    throw SearchErrors.of("Unknown argument `" + args.briefToZero(2) + "`");
  }
}
