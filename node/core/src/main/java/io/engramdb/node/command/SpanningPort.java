package io.engramdb.node.command;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Coordinates the requests of endpoint clients that span shards. Shard thread only. */
@NullMarked
public interface SpanningPort {
  /** The refusal for size in the words of release 0.4. Every such refusal begins with them. */
  @SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
  CommandError TOO_LARGE =
      new CommandError("OOM", "the request is too large for a transaction across shards");

  /** The size limit of a transaction across shards. A small heap lowers it. */
  int MAX_BYTES = 32 << 20;

  /** The refusal of a request that exceeds that size limit. */
  static CommandError tooLarge(int limitBytes) {
    return new CommandError(
        TOO_LARGE.code(),
        TOO_LARGE.getMessage()
            + ": the size limit is "
            + limitBytes
            + " bytes (1/32 of the heap, at most "
            + (MAX_BYTES >> 20)
            + " MiB)");
  }

  /** Whether an encoded reply is a refusal for size, from any release. */
  static boolean isTooLarge(byte[] reply) {
    byte[] start = TOO_LARGE.line();
    return reply.length > start.length
        && reply[0] == '-'
        && Arrays.equals(reply, 1, 1 + start.length, start, 0, start.length);
  }

  /** What a watched key with a name of that length adds to a transaction's size. */
  static long watchBytes(int nameLength) {
    return 96L + nameLength;
  }

  /** Whether the cluster can run such requests now. */
  boolean isAvailable();

  /** Keeps new transactions from writing on this shard for so long. 0 ends the pause. */
  void pause(long durationMs);

  /** Precedes each request of an endpoint's client that may write on this shard alone. */
  void beforeWriteInPlace();

  /** Whether full memory or a full disk on this shard is no reason to refuse the request now. */
  boolean leavesMemoryCheckToOthers(CommandSpec spec, Args args, ClientState client);

  /** Whether this primary knows that all participants have applied a decided attempt. */
  boolean isApplied(long epoch, long attempt);

  /** Starts an admitted command, or the client's transaction if the command is EXEC. */
  SpanningReply begin(CommandSpec spec, Args args, ClientState client);
}
