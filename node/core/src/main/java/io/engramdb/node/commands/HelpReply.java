package io.engramdb.node.commands;

import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ReplyWriter;
import java.util.List;
import java.util.Locale;

/** What HELP answers for a command with subcommands. */
public final class HelpReply {

  private HelpReply() {}

  /** Adds the row HELP of a command. */
  public static void row(
      CommandTable.Builder table, String since, String command, List<String> lines) {
    table
        .other("help", since, 2, (context, args, reply) -> write(reply, command, lines))
        .flags(CommandFlag.LOADING, CommandFlag.STALE)
        .add(ON_ANCHOR);
  }

  /**
   * Writes the help.
   *
   * @param lines a subcommand with its arguments, then its explanation behind four blanks, and so
   *     on
   */
  public static void write(ReplyWriter reply, String command, List<String> lines) {
    reply.array(lines.size() + 3);
    reply.simple(command + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
    lines.forEach(reply::simple);
    reply.simple("HELP");
    reply.simple("    Prints this help.");
  }

  /** The error for a subcommand that has too many words; it is worded as if there were none. */
  static CommandError unknownOrArity(Args args) {
    return CommandError.err(
        "unknown subcommand or wrong number of arguments for '"
            + args.briefToZero(1)
            + "'. Try "
            + args.text(0).toUpperCase(Locale.ROOT)
            + " HELP.");
  }
}
