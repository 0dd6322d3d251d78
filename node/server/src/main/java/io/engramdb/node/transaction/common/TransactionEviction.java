package io.engramdb.node.transaction.common;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.RoomMaker;
import io.engramdb.node.base.RoomMaker.Shortage;
import io.engramdb.node.base.RoomMaker.SparedKey;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.DatabaseKey;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Evicts keys, or moves values to flash, for a transaction that does not fit into the heap, as the
 * executor does for a command. The transaction's own keys are spared. Only between commands.
 */
public final class TransactionEviction {
  private TransactionEviction() {}

  /** Tries to make the budget admit a request of that cost. */
  public static void forRequest(TransactionHost host, long bytes, Collection<DatabaseKey> keys) {
    MemoryBudget budget = host.shard().memory().budget();
    if (budget.admitsRequestBytes(bytes)) {
      return;
    }
    // Requests may take half of the working memory.
    long missingBytes =
        2 * (budget.usedBytes(MemoryBudget.Use.REQUESTS) + bytes) - budget.workingBytes();
    long wantedBytes = Math.max(bytes, budget.availableBytes() + missingBytes);
    budget.roomMaker().makeRoom(new Shortage(2 * bytes, wantedBytes, 0, false, spared(keys)));
  }

  /**
   * For a failure of {@link ScratchDatabases#use}. Returns whether the data have shrunk for another
   * try.
   */
  public static boolean afterFailure(
      TransactionHost host, RuntimeException failure, Collection<DatabaseKey> keys) {
    MemoryBudget budget = host.shard().memory().budget();
    MemoryBudget.Exceeded refusal = host.shard().memory().refusal();
    if (refusal == null || !failure.equals(CommandError.DOES_NOT_FIT)) {
      return false;
    }
    long wantedBytes = 0;
    if (refusal.excessDataBytes() == 0) {
      // Without this bound, work that can never fit would empty the cache.
      if (refusal.missingBytes()
          > budget.valueLimitBytes() + budget.overdraftBytes() - budget.availableBytes()) {
        return false;
      }
      // What has grown in steps will probably grow further.
      wantedBytes = budget.availableBytes() + refusal.missingBytes() + budget.overdraftBytes();
    }
    Shortage shortage =
        new Shortage(wantedBytes, wantedBytes, refusal.excessDataBytes(), false, spared(keys));
    return budget.roomMaker().makeRoom(shortage) == RoomMaker.Result.MADE;
  }

  private static Set<SparedKey> spared(Collection<DatabaseKey> keys) {
    return keys.stream()
        .map(key -> new SparedKey(key.database(), key.name()))
        .collect(Collectors.toSet());
  }
}
