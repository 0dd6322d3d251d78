package io.engramdb.node.transaction.records;

import io.engramdb.node.engine.StateChange;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.v1.Change;
import java.util.List;

/**
 * Logs that one request may write several of a shard's slots. Such a request logs no dependency, so
 * a restore must treat the shard's slot moves as transactions, or it could part those slots.
 */
public final class JoinedSlots {
  private JoinedSlots() {}

  /** Logs that once, if the feature version allows it. Only while LEADING. */
  public static void log(Shard shard) {
    if (!shard.keyspaces().features().current().supportsTransactions()) {
      return;
    }
    TransactionRecords records = TransactionRecords.of(shard.keyspaces());
    if (!records.hasJoinedSlots()) {
      byte[] change = Change.newBuilder().setJoinsSlots(true).build().toByteArray();
      shard.beginTurn();
      shard.replicated().changeStates(List.of(StateChange.of(records, change)));
    }
  }
}
