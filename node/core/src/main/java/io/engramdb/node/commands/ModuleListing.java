package io.engramdb.node.commands;

import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.command.ReplyWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Describes the modules for MODULE LIST, HELLO and INFO. */
@NullMarked
final class ModuleListing {
  private ModuleListing() {}

  /** The modules whose feature version is in force. */
  static List<ModuleInfo> available(CommandTable table, ExecutionContext context) {
    return table.modules(context.keyspaces().features().current());
  }

  static void write(List<ModuleInfo> modules, ExecutionContext context, ReplyWriter reply) {
    reply.array(modules.size());
    for (ModuleInfo module : modules) {
      reply.map(4);
      reply.bulk("name");
      reply.bulk(module.name());
      reply.bulk("ver");
      reply.integer(module.shownVersion(context.hasRedis8Fields()));
      reply.bulk("path");
      reply.bulk("");
      reply.bulk("args");
      reply.array(0);
    }
  }

  /** The value of a {@code module} line of INFO. */
  static String infoValue(ModuleInfo module, boolean hasRedis8Fields) {
    return "name="
        + module.name()
        + ",ver="
        + module.shownVersion(hasRedis8Fields)
        + ",api=1,filters=0,usedby=[],using=[],options=[]";
  }
}
