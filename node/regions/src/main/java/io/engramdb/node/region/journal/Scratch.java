package io.engramdb.node.region.journal;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.region.Operation;
import io.engramdb.node.shard.OperationRunner;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs operations on a value that is in none of the shard's databases. */
final class Scratch {

  /** What a key holds, and its deadline or {@link Entry#NO_EXPIRY}. */
  record Result(@Nullable Value value, long expireAtMs) {}

  /** Learns which of the operations has failed. It must not run any. */
  interface FailureListener {
    /** The creator is the last of them that found the key absent; null if none did. */
    void failed(
        List<Operation> operations, int index, CommandError error, @Nullable Operation creator);
  }

  @Nullable FailureListener onFailure;

  private final Keyspaces keyspaces = new Keyspaces(1, null);
  private final OperationRunner runner;
  private final Keyspaces owner;

  Scratch(Keyspaces owner, CommandTable table) {
    this.owner = owner;
    runner = OperationRunner.scratch(table, keyspaces);
    keyspaces.modules().register(owner.modules().types());
  }

  /**
   * Runs the operations of one key in order, each at the time of its stamp. One that fails does
   * nothing. The value is changed in place or replaced.
   */
  Result run(@Nullable Value value, long expireAtMs, List<Operation> operations) {
    if (operations.isEmpty()) {
      return new Result(value, expireAtMs);
    }
    byte[] key = operations.getFirst().key();
    Keyspace database = keyspaces.database(0);
    keyspaces.features().set(owner.features().current());
    if (value != null) {
      Entry added = database.add(key, 0, key.length, value);
      if (expireAtMs != Entry.NO_EXPIRY) {
        database.expireAt(added, expireAtMs);
      }
      keyspaces.endCommand();
    }
    Operation creator = null;
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      creator = database.size() == 0 ? operation : creator;
      CommandError error = runner.run(0, operation.command(), operation.timeMs());
      if (error != null && onFailure != null) {
        onFailure.failed(operations, i, error, creator);
      }
    }
    return take(database, key);
  }

  private Result take(Keyspace database, byte[] key) {
    keyspaces.beginCommand(0, ExpiryMode.REPLAY, false);
    Entry entry = database.find(key);
    if (entry == null) {
      return new Result(null, Entry.NO_EXPIRY);
    }
    Result result = new Result(entry.peekValue(), JournalState.deadlineOf(database, entry));
    database.remove(entry);
    keyspaces.endCommand();
    return result;
  }
}
