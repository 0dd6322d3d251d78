package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.LOADING;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyMerge;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.Routing;
import io.engramdb.node.metrics.SlowLog;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Valkey's COMMANDLOG: the slow log, and the logs of large requests and large replies. */
@NullMarked
record CommandLogCommands(ShardServices services) implements CommandFamily {
  private static final String SINCE = "8.1.0";

  private static final List<String> HELP =
      List.of(
          "GET <count> (SLOW|LARGE-REQUEST|LARGE-REPLY)",
          "    The newest entries of a log, all with -1. Each holds id, time, microseconds",
          "    or bytes, request, address and name of the client.",
          "LEN <type>",
          "    The number of entries.",
          "RESET <type>",
          "    Removes all entries.");

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table.within(table.container("commandlog", SINCE, -2).add(ON_ANCHOR));
    row(table, "get", 4, this::get, ReplyMerge.SLOW_LOG);
    row(table, "len", 3, (_, args, reply) -> reply.integer(log(args).size()), ReplyMerge.SUM);
    row(table, "reset", 3, this::reset, ReplyMerge.FIRST);
    HelpReply.row(table, SINCE, "COMMANDLOG", HELP);
    table.topLevel();
  }

  private static void row(
      CommandTable.Builder table,
      String name,
      int arity,
      CommandHandler handler,
      ReplyMerge merge) {
    table
        .other(name, SINCE, arity, handler)
        .flags(ADMIN, LOADING, STALE)
        .add(KEYLESS, Routing.allShards(merge), Restriction.NONE);
  }

  private void get(ExecutionContext context, Args args, ReplyWriter reply) {
    long count = count(args);
    writeNewest(log(args), count, reply);
  }

  private void reset(ExecutionContext context, Args args, ReplyWriter reply) {
    log(args).clear();
    reply.ok();
  }

  /** The log that the last argument names. */
  private SlowLog log(Args args) {
    int type = args.count() - 1;
    if (args.is(type, "SLOW")) {
      return services.metrics().slowLog();
    } else if (args.is(type, "LARGE-REQUEST")) {
      return services.metrics().largeRequests();
    } else if (args.is(type, "LARGE-REPLY")) {
      return services.metrics().largeReplies();
    }
    throw CommandError.err("type should be one of the following: slow, large-request, large-reply");
  }

  /** The number of entries that GET asks for, also of SLOWLOG. */
  static long count(Args args) {
    long count = args.longOr(2, Long.MIN_VALUE);
    if (count < -1) {
      throw CommandError.err("count should be greater than or equal to -1");
    }
    return count == -1 ? Long.MAX_VALUE : count;
  }

  static void writeNewest(SlowLog log, long count, ReplyWriter reply) {
    List<SlowLog.SlowCommand> entries = log.newest((int) Math.min(count, Integer.MAX_VALUE));
    reply.array(entries.size());
    for (SlowLog.SlowCommand entry : entries) {
      reply.array(6);
      reply.integer(entry.id());
      reply.integer(entry.atSeconds());
      reply.integer(entry.cost());
      reply.array(entry.words().size());
      entry.words().forEach(word -> reply.bulk(word.array()));
      reply.bulk(entry.clientAddress());
      reply.bulk(entry.clientName().array());
    }
  }
}
