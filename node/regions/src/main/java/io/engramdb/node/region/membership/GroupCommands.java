package io.engramdb.node.region.membership;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.CHANGES_CATALOG;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NO_MULTI;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Secrets;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.command.Traits;
import io.engramdb.node.region.group.RegionGroup;
import java.util.List;
import java.util.function.UnaryOperator;

/** The {@code REGIONS} commands that change the group. Each may be repeated. */
final class GroupCommands implements CommandFamily {
  private static final int MAX_DESCRIPTION_BYTES = 1 << 20;

  private static final List<String> HELP =
      List.of(
          "REGIONS <subcommand> [<arg> ...]. They are the steps of 'engram region'; use that.",
          "SET <description>",
          "    Store the cluster's group of regions.",
          "LEAVE <group-id> <region-id>",
          "    Make the cluster an ordinary one.",
          "STATUS",
          "    Return the state of all shards.",
          "EXPORT <job> <slots> <offset>",
          "    Return a part of the keys, journals and marks of one shard.",
          "DIGEST <job> <slots> <unix-time-ms>",
          "    Return a digest for each slot of one shard, without the keys that expire by then.",
          "CONFLICTS <count>",
          "    Return the newest writes that concurrent ones have replaced or voided.",
          "HELP",
          "    Print this help.");

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.EXTENSIONS);
    table.within(table.container("regions", "1.0.0", -2).add(Traits.ON_ANCHOR));
    table
        .other("set", "1.0.0", 3, GroupCommands::set)
        .logged()
        .flags(ADMIN, NOSCRIPT, NO_MULTI, CHANGES_CATALOG)
        .add(Traits.KEYLESS, Routing.ANY_NODE, Secrets.from(2));
    table
        .other("leave", "1.0.0", 4, GroupCommands::leave)
        .logged()
        .flags(ADMIN, NOSCRIPT, NO_MULTI, CHANGES_CATALOG)
        .add(Traits.KEYLESS, Routing.ANY_NODE);
    table
        .other("help", "1.0.0", 2, GroupCommands::help)
        .flags(CommandFlag.LOADING, CommandFlag.STALE)
        .add(Traits.ON_ANCHOR);
    table.topLevel();
  }

  private static void set(ExecutionContext context, Args args, ReplyWriter reply) {
    if (context.keyspaces().source().exists()) {
      throw CommandError.err("a cluster that replicates from another server cannot be a region");
    }
    if (args.length(2) > MAX_DESCRIPTION_BYTES) {
      throw CommandError.err("the description of a group may not exceed 1 MiB");
    }
    String wanted = args.text(2);
    edit(
        context,
        "regions|set",
        stored ->
            GroupChange.advance(
                    stored.isEmpty() ? null : RegionGroup.decode(stored),
                    RegionGroup.decode(wanted))
                .encode(),
        reply);
  }

  private static void leave(ExecutionContext context, Args args, ReplyWriter reply) {
    String groupId = args.text(2);
    long ownId = args.longAt(3);
    edit(
        context,
        "regions|leave",
        stored -> {
          if (!stored.isEmpty()) {
            GroupChange.checkLeave(RegionGroup.decode(stored), groupId, ownId);
          }
          return "";
        },
        reply);
  }

  private static void edit(
      ExecutionContext context, String command, UnaryOperator<String> change, ReplyWriter reply) {
    UnaryOperator<String> checked =
        stored -> {
          try {
            return change.apply(stored);
          } catch (IllegalArgumentException refused) {
            throw CommandError.err(String.valueOf(refused.getMessage()));
          }
        };
    StateCommands.changeEntry(
        context, command, RegionGroup.KIND, RegionGroup.ENTRY, checked, reply);
  }

  private static void help(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.array(HELP.size());
    HELP.forEach(reply::simple);
  }
}
