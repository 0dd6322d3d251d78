package io.engramdb.node.commands;

import io.engramdb.node.command.CommandTable;
import io.engramdb.node.script.ScriptHost;
import org.jspecify.annotations.NullMarked;

/** The rows of a data node's command table, for tests that do not run the handlers. */
@NullMarked
public final class FullTable {
  private FullTable() {}

  public static CommandTable build() {
    ScriptHost scripts = new ScriptHost();
    try {
      return new MeteredShard(1 << 30, false, scripts).table;
    } finally {
      scripts.close();
    }
  }
}
