package io.engramdb.node.transaction.commands;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.QueuedSettings;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.transaction.common.Resp;
import java.util.ArrayList;
import java.util.List;

/**
 * What the commands without data of a transaction answer, and how they leave the connection. A
 * receipt or a marker needs both before the decision, when nothing may change yet.
 */
record ReplyPreview(List<CommandResult> replies, QueuedSettings settings) {
  private static final CommandResult OK = CommandResult.of(Resp.ascii("+OK\r\n"));

  /** Whether a command leaves no trace apart from the settings. */
  static boolean isPossible(CommandSpec spec) {
    return spec.has(CommandFlag.INFORMS) || QueuedSettings.cover(spec) || isUnwatch(spec);
  }

  private static boolean isUnwatch(CommandSpec spec) {
    return spec.routing().policy() == Policy.UNWATCH;
  }

  /** Runs the commands in their order, and then restores the client's settings. */
  static ReplyPreview of(
      List<Invocation> commands, ClientState client, CrossShardCommands crossings) {
    QueuedSettings before = QueuedSettings.of(client);
    try {
      List<CommandResult> replies = new ArrayList<>();
      for (Invocation command : commands) {
        replies.add(isUnwatch(command.spec()) ? OK : crossings.onConnection(command));
      }
      return new ReplyPreview(replies, QueuedSettings.of(client));
    } finally {
      before.applyTo(client);
    }
  }
}
