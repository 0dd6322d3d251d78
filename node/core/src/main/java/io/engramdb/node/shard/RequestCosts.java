package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ChunkedWord;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.TransactionState;

/**
 * Requests the memory that follows from the size of a request, before its handler runs: new data,
 * effects, and copies of arguments. Handlers request what depends on the stored data themselves.
 */
final class RequestCosts {

  /** A queue of this size is never refused. */
  private static final int SMALL_QUEUE_BYTES = 256 << 10;

  /** A large queue or batch reads the ledger once per this much growth. */
  private static final int CHECK_BYTES = 64 << 10;

  /** Buffers that idle connections keep, for which waiting is pointless. */
  private static final int IDLE_BYTES = 1 << 20;

  /** The effects of one atomic batch must fit into one array on a replica. */
  private static final long MAX_BATCH_BYTES = 1536L << 20;

  private final CommandMemory memory;
  private long joinCheckedBytes;

  RequestCosts(CommandMemory memory) {
    this.memory = memory;
  }

  /** For one command that is about to execute. */
  void require(CommandSpec spec, Args args) {
    require(spec, args, 0);
  }

  /** The same where the effect will share the words in chunks, and take over their charge. */
  void requireSharingChunks(CommandSpec spec, Args args) {
    require(spec, args, args.sumOfChunked(ChunkedWord::transferableBytes));
  }

  /** For a committed effect, which is not recorded again. Its chunks are reserved already. */
  void requireToReplay(CommandSpec spec, Args args) {
    require(spec, args, contentBytes(args) + args.sumOfChunked(ChunkedWord::heapBytes));
  }

  private void require(CommandSpec spec, Args args, long savedBytes) {
    MemoryCost cost = spec.cost();
    long content = contentBytes(args);
    long growth = cost.grows() ? content : 0;
    long overhead = (long) cost.wordBytes() * args.count();
    if (cost.grows()) {
      memory.keep(growth + overhead);
    }
    memory.require(growth + overhead + cost.copies() * content - savedBytes);
  }

  /** For all queued writes together, so that a transaction is refused before its first change. */
  void require(TransactionState transaction) {
    long growth = 0;
    long effects = 0;
    for (TransactionState.Queued queued : transaction.queue()) {
      if (queued.spec().isWrite()) {
        long content = contentBytes(queued.args());
        effects += content;
        growth += queued.spec().cost().grows() ? content + MemoryCost.WORD_BYTES : 0;
      }
    }
    if (effects > MAX_BATCH_BYTES) {
      throw MemoryBudget.Exceeded.permanently();
    }
    if (growth > 0) {
      memory.keep(growth);
    }
    memory.require(growth + effects);
  }

  /**
   * For the effects of a script so far. A replica holds them twice while it joins their parts, and
   * the primary has no request of that size to stand for the second copy.
   */
  void requireToJoin(long effectBytes) {
    if (effectBytes > MAX_BATCH_BYTES) {
      throw MemoryBudget.Exceeded.permanently();
    }
    if (effectBytes > CommitPipeline.PART_BYTES
        && Math.abs(effectBytes - joinCheckedBytes) > CHECK_BYTES) {
      memory.require(effectBytes);
      joinCheckedBytes = effectBytes;
    }
  }

  /** Whether a transaction's queue has room for another request. */
  boolean admitsQueued(TransactionState transaction, Args args) {
    long bytes = TransactionState.heapBytesOf(args);
    long total = transaction.heapBytes() + bytes;
    MemoryBudget budget = memory.budget();
    return total <= SMALL_QUEUE_BYTES
        || total / CHECK_BYTES == transaction.heapBytes() / CHECK_BYTES
        || (total <= budget.requestLimitBytes() && bytes <= budget.availableBytes());
  }

  /** Whether other work holds enough memory, for the time being, to cover what a request lacks. */
  boolean waitingHelps(Args args, long missingBytes) {
    return memory.budget().transientBytes() - args.heapBytes() - IDLE_BYTES >= missingBytes;
  }

  private static long contentBytes(Args args) {
    long bytes = 0;
    for (int i = 1; i < args.count(); i++) {
      ChunkedWord word = args.chunks(i);
      bytes += word != null ? word.heapBytes() : HeapCost.ofArray(args.length(i));
    }
    return bytes;
  }
}
