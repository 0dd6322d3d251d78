package io.engramdb.node.example;

import com.google.protobuf.Empty;
import com.google.protobuf.Int64Value;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.peer.CallType;
import io.engramdb.node.peer.MessageRouter;
import java.util.concurrent.CompletableFuture;

/** The peer message: a call for another member's {@link EditCounter}, and its command. */
record EditQuery(MessageRouter members) implements CommandFamily {
  private static final CallType<Empty, Int64Value> CALL =
      new CallType<>("tally.edits", Empty.parser(), Int64Value.parser());

  private static final long TIMEOUT_MS = 5000;

  static EditQuery serve(MessageRouter members, EditCounter edits) {
    members.serve(CALL, _ -> CompletableFuture.completedFuture(Int64Value.of(edits.count())));
    return new EditQuery(members);
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.MODULE, FeatureVersion.EXTENSIONS);
    table.other("tally.edits", TallyCommands.SINCE, 2, this::edits).add(Traits.ON_ANCHOR);
  }

  /** {@code TALLY.EDITS member}. */
  private void edits(ExecutionContext context, Args args, ReplyWriter reply) {
    if (!context.mayDefer()) {
      throw CommandError.err("TALLY.EDITS is not allowed in a transaction or script");
    }
    context.defer(
        new Answer(members.call(args.text(1), CALL, Empty.getDefaultInstance(), TIMEOUT_MS)));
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
