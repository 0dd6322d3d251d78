package io.engramdb.node.search.definitions;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.search.model.SearchErrors;
import java.util.Locale;

/** RediSearch's commands that have rows only to be refused by name. */
public final class RefusedCommands implements CommandFamily {
  private static final String NAMES = "ft.synadd ft.add ft.del ft.get ft.mget";

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SEARCH, FeatureVersion.EXTENSIONS);
    for (String name : NAMES.split(" ", -1)) {
      CommandHandler refuse =
          (_, _, _) -> {
            throw SearchErrors.unsupported(name.toUpperCase(Locale.ROOT));
          };
      table.other(name, DefinitionCommands.SINCE, -1, refuse).add(DefinitionCommands.ANYWHERE);
    }
  }
}
