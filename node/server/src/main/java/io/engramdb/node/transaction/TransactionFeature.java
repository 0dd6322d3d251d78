package io.engramdb.node.transaction;

import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.transaction.records.TransactionRecords;
import java.util.List;

/** Registers the state of transactions wherever a log is replayed. */
public final class TransactionFeature implements Feature {
  @Override
  public List<LoggedState> newStates() {
    return List.of(new TransactionRecords());
  }
}
