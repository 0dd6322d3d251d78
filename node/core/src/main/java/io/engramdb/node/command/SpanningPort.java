package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/** Coordinates the requests of endpoint clients that span shards. Shard thread only. */
@NullMarked
public interface SpanningPort {
  @SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
  CommandError TOO_LARGE =
      new CommandError("OOM", "the request is too large for a transaction across shards");

  /** Whether the cluster can run such requests now. */
  boolean isAvailable();

  /** Keeps new transactions from writing on this shard for so long. 0 ends the pause. */
  void pause(long durationMs);

  /** Precedes each request of an endpoint's client that may write on this shard alone. */
  void beforeWriteInPlace();

  /** Starts an admitted command, or the client's transaction if the command is EXEC. */
  SpanningReply begin(CommandSpec spec, Args args, ClientState client);
}
