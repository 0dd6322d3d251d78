package io.engramdb.node.region.membership;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NO_MULTI;

import com.google.protobuf.MessageLite;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Account;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.region.conflict.ConflictLog;
import io.engramdb.node.region.membership.v1.PrimaryRequest;
import java.util.concurrent.CompletableFuture;

/** The {@code REGIONS} commands that only read. Each replies with one Protocol Buffers message. */
record ReportCommands(Primaries primaries, ConflictReports conflicts) implements CommandFamily {

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.EXTENSIONS).within("regions");
    add(table, "status", 2, (context, args, _) -> defer(context, args, primaries.reports()));
    add(
        table,
        "export",
        5,
        (context, args, _) ->
            job(context, args, PrimaryRequest.newBuilder().setExportOffset(number(args))));
    add(
        table,
        "digest",
        5,
        (context, args, _) ->
            job(context, args, PrimaryRequest.newBuilder().setDigestHorizonMs(number(args))));
    add(table, "conflicts", 3, (context, args, _) -> conflicts(context, args));
    table.topLevel();
  }

  private static void add(
      CommandTable.Builder table, String name, int arity, CommandHandler handler) {
    table
        .other(name, "1.0.0", arity, handler)
        .flags(ADMIN, NOSCRIPT, NO_MULTI)
        .add(Traits.KEYLESS, Routing.ANY_NODE.forWholeCluster());
  }

  private static long number(Args args) {
    return args.longInRange(4, 0, Long.MAX_VALUE, CommandError.OUT_OF_RANGE);
  }

  private void conflicts(ExecutionContext context, Args args) {
    requireAllKeys(context, args);
    long limit = args.longInRange(2, 1, ConflictLog.MAX_LISTED, CommandError.OUT_OF_RANGE);
    defer(context, args, conflicts.ofCluster((int) limit));
  }

  private static void requireAllKeys(ExecutionContext context, Args args) {
    Account account = context.client().account;
    if (account != null && !account.readsEveryKey(args)) {
      throw new CommandError("NOPERM", "This command needs the permission to read all keys");
    }
  }

  private void job(ExecutionContext context, Args args, PrimaryRequest.Builder request) {
    requireAllKeys(context, args);
    SlotSet slots;
    try {
      slots = SlotSet.parse(args.text(3));
    } catch (IllegalArgumentException e) {
      throw CommandError.err("slots must be from 0 to 16383, such as 0-5460,6000");
    }
    defer(context, args, primaries.job(slots, request.setJob(args.longAt(2))));
  }

  private static void defer(
      ExecutionContext context, Args args, CompletableFuture<? extends MessageLite> result) {
    context.defer(new MessageReply(result, args.detached(), System.nanoTime()));
  }

  private record MessageReply(
      CompletableFuture<? extends MessageLite> completion, Args request, long startNanos)
      implements AsyncReply {
    @Override
    public void write(ReplyWriter reply) {
      if (completion.isCompletedExceptionally()) {
        throw Primaries.errorOf(completion.exceptionNow());
      }
      reply.bulk(completion.resultNow().toByteArray());
    }
  }
}
