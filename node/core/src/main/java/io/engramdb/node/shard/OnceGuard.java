package io.engramdb.node.shard;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.OnceMarker;
import io.engramdb.node.command.OnceRequest;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.TransactionState.Queued;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.ValueType;
import org.jspecify.annotations.NullMarked;

/** Reads and writes the marker of a transaction with ONCE that runs on this shard. */
@NullMarked
record OnceGuard(
    CommandExecutor executor,
    CommandTable table,
    Keyspaces keyspaces,
    CommandMemory memory,
    StateCheck stateCheck,
    AtomicBatch batch) {

  /** A reply up to this size fits into the allowance of every command. */
  private static final int SMALL_REPLY_BYTES = 32 << 10;

  /** The reply's copy, the marker, and the request that sets it. */
  private static final int TEMPORARY_COPIES = 3;

  /** Those, the value and the effect. */
  private static final int COPIES = TEMPORARY_COPIES + 2;

  /**
   * Answers and ends the transaction if its marker exists. The look-up makes the reply wait for the
   * marker's commit, as that of any read.
   *
   * @return false if the commands must run
   * @throws CommandError if they must not, and have not
   */
  boolean answersDuplicate(OnceRequest once, ClientState client, ReplyWriter reply) {
    Queued command = once.command();
    executor.outcome().alwaysSync = true;
    try {
      if (executor.refuseQueued(command.spec(), command.args(), client)
          instanceof CommandError refusal) {
        throw refusal;
      }
      memory.require(command.args().sizeBytes());
      Entry marker = keyspaces.database(once.database()).find(command.args().copy(1));
      if (marker == null) {
        if (stateCheck.refuseGrowth() instanceof CommandError refusal) {
          throw refusal;
        }
        return false;
      }
      once.answer(contentOf(marker), reply);
    } catch (CommandError refusal) {
      executor.end(client);
      throw refusal.asExecAbort();
    }
    executor.end(client);
    repeatSelects(once, client);
    return true;
  }

  private byte[] contentOf(Entry marker) {
    if (marker.type() != ValueType.STRING
        || !(marker.valueToRead() instanceof StringValue string)
        || string.length() > OnceMarker.MAX_BYTES) {
      throw OnceRequest.NO_MARKER;
    }
    memory.reserve(2L * string.length());
    return string.toArray();
  }

  /** The reply tells the client that they have run on its connection. */
  private void repeatSelects(OnceRequest once, ClientState client) {
    for (Queued queued : once.queue()) {
      if (queued.spec().isSelect()
          && executor.refuseQueued(queued.spec(), queued.args(), client) == null) {
        var _ =
            executor.invokeNested(
                queued.spec(), queued.args(), client, new DiscardingReplyWriter());
      }
    }
  }

  /**
   * Adds the marker to the batch of the commands, or aborts that.
   *
   * @param mark where their reply starts
   */
  void store(OnceRequest once, ClientState client, ReplyWriter reply, int mark) {
    int keptBytes = fits(reply.mark() - mark) ? reply.mark() - mark : 0;
    try {
      memory.reserve(TEMPORARY_COPIES * (keptBytes + once.command().args().sizeBytes()));
    } catch (MemoryBudget.Exceeded _) {
      batch.abort(CommandError.DOES_NOT_FIT);
      return;
    }
    byte[] kept = keptBytes > 0 ? reply.copySince(mark) : new byte[0];
    Args set = once.markerCommand(reply.protocol(), kept);
    int selected = client.database;
    client.database = once.database();
    CommandError failure =
        executor.invokeNested(
            requireNonNull(table.resolve(set)), set, client, new DiscardingReplyWriter());
    client.database = selected;
    if (failure != null) {
      batch.abort(failure);
    }
  }

  /** An abort after the commands would rebuild the shard, so the marker rather omits the reply. */
  private boolean fits(long replyBytes) {
    MemoryBudget budget = memory.budget();
    return replyBytes <= SMALL_REPLY_BYTES
        || (replyBytes <= OnceMarker.MAX_REPLY_BYTES
            && COPIES * replyBytes <= budget.availableBytes()
            && budget.usedBytes(MemoryBudget.Use.DATA) + 2 * replyBytes
                <= budget.currentDataCeilingBytes(replyBytes));
  }
}
