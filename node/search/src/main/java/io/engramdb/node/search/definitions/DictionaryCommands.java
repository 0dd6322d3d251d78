package io.engramdb.node.search.definitions;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.search.definitions.DefinitionCommands.ANYWHERE;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CatalogDraft;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.spelling.DictionaryChange;
import io.engramdb.node.search.spelling.StoredDictionary;
import io.engramdb.node.search.spelling.WordList;
import java.util.List;
import java.util.function.Consumer;

/** The commands for the dictionaries of FT.SPELLCHECK, which all databases share. */
public final class DictionaryCommands implements CommandFamily {
  /** A word is folded and sorted, and its page is copied several times. */
  private static final MemoryCost SORTED = new MemoryCost(false, 6, 112);

  @Override
  public void register(CommandTable.Builder table) {
    // A change checks the feature version itself, so that a refusal does not end a replication
    // link.
    table.group(CommandGroup.SEARCH, FeatureVersion.EXTENSIONS);
    DefinitionCommands.change(
            table, "ft.dictadd", -3, (cx, args, out) -> change(cx, args, out, true))
        .flags(DENYOOM)
        .add(ANYWHERE, SORTED.growing());
    DefinitionCommands.change(
            table, "ft.dictdel", -3, (cx, args, out) -> change(cx, args, out, false))
        .add(ANYWHERE, SORTED);
    table.group(CommandGroup.SEARCH, FeatureVersion.CLOCK_STEPS);
    table.read("ft.dictdump", "1.4.0", 2, List.of(), DictionaryCommands::dump).add(ANYWHERE);
  }

  private static void change(ExecutionContext context, Args args, ReplyWriter reply, boolean adds) {
    String command = adds ? "ft.dictadd" : "ft.dictdel";
    try {
      DefinitionEdit.requireExtended("'" + command + "'", context.keyspaces().features().current());
      DictionaryChange change = DictionaryChange.parse(args, adds);
      Consumer<CatalogDraft> edit =
          draft -> {
            int count = change.applyTo(draft);
            draft.replyWith(out -> out.integer(count));
          };
      StateCommands.changeEntries(context, new CatalogChange.EditEntries(command, edit), reply);
    } catch (CommandError refused) {
      DefinitionEdit.skipIfFromSource(context, args, refused);
      reply.integer(0);
    }
  }

  private static void dump(ExecutionContext context, Args args, ReplyWriter reply) {
    WordList words =
        new StoredDictionary(context.keyspaces().catalog()::newest, args.text(1)).words();
    if (Flavor.of(context.client()).repliesWithArrays()) {
      reply.array(words.count());
    } else {
      reply.set(words.count());
    }
    words.forEach(reply::bulk);
  }
}
