package io.engramdb.node.example;

import com.google.protobuf.Empty;
import com.google.protobuf.Int64Value;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.extension.PrimaryCall;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.peer.CallType;
import io.engramdb.node.peer.MessageRouter;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The peer messages: calls for another node's {@link EditCounter}, and their commands. */
record EditQuery(MessageRouter members, PrimaryCall<Empty, Int64Value> primaries)
    implements CommandFamily {
  private static final CallType<Empty, Int64Value> CALL =
      new CallType<>("tally.edits", Empty.parser(), Int64Value.parser());

  private static final CallType<Empty, Int64Value> CONFIRMED_CALL =
      new CallType<>("tally.shard-edits", Empty.parser(), Int64Value.parser());
  private static final long TIMEOUT_MS = 5000;

  static EditQuery serve(ServerFeature.Host host, EditCounter edits) {
    Supplier<Int64Value> count = () -> Int64Value.of(edits.count());
    MessageRouter members = host.peers().members();
    members.serve(CALL, _ -> CompletableFuture.completedFuture(count.get()));
    return new EditQuery(
        members,
        host.peers().serve(CONFIRMED_CALL, _ -> host.shard().reads().read(count, TIMEOUT_MS)));
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.MODULE, FeatureVersion.EXTENSIONS);
    table.other("tally.edits", TallyCommands.SINCE, 2, this::edits).add(Traits.ON_ANCHOR);
    table.other("tally.shardedits", TallyCommands.SINCE, 2, this::shardEdits).add(Traits.ON_ANCHOR);
  }

  /** {@code TALLY.EDITS member}. */
  private void edits(ExecutionContext context, Args args, ReplyWriter reply) {
    await(context, members.call(args.text(1), CALL, Empty.getDefaultInstance(), TIMEOUT_MS));
  }

  /** {@code TALLY.SHARDEDITS slot}: the count of the primary that owns the slot. */
  private void shardEdits(ExecutionContext context, Args args, ReplyWriter reply) {
    int slot = Math.floorMod(args.longOr(1, 0), SlotSet.COUNT);
    await(context, primaries.callOwner(slot, Empty.getDefaultInstance(), TIMEOUT_MS));
  }

  private static void await(ExecutionContext context, CompletableFuture<Int64Value> count) {
    if (!context.mayDefer()) {
      throw CommandError.err("this command is not allowed in a transaction or script");
    }
    context.defer(new Answer(count));
  }

  /** Needs no deadline, because the call has one. */
  private record Answer(CompletableFuture<Int64Value> result) implements DeferredReply.Untimed {
    @Override
    public boolean tryComplete(ReplyWriter reply, boolean expired) {
      if (result.isCompletedExceptionally()) {
        reply.error(CommandError.err(String.valueOf(result.exceptionNow().getMessage())));
      } else if (result.isDone()) {
        reply.integer(result.resultNow().getValue());
      } else if (expired) {
        reply.nil();
      }
      return result.isDone() || expired;
    }
  }
}
