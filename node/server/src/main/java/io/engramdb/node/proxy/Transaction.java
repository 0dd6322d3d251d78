package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.TransactionState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's transaction from WATCH or MULTI on. Its commands are forwarded as they arrive, and
 * journaled so that another primary can queue them again.
 */
final class Transaction {
  record Entry(@Nullable CommandSpec spec, Args args) {}

  /** MULTI and the queued commands; empty while the client only watches. */
  final List<Entry> journal = new ArrayList<>();

  long heapBytes;
  int slot = Request.NO_SLOT;

  /** The database that the queued commands leave selected. */
  int database;

  /** Whether it uses a database other than 0, and may then combine the slots of one shard. */
  boolean usesFurtherDatabase;

  boolean failed;
  boolean repeatable = true;
  boolean changesConnection;
  boolean startsListening;

  private @Nullable Object watchedIn;
  private boolean watchLost;

  boolean isOpen() {
    return !journal.isEmpty();
  }

  void append(Operation operation) {
    operation.retain();
    operation.journaled = true;
    database = operation.database;
    journal.add(new Entry(operation.spec, operation.args));
    heapBytes += TransactionState.heapBytesOf(operation.args);
    repeatable &= Policies.isRepeatable(operation.spec);
    changesConnection |= operation.policy.changesConnection();
    startsListening |= operation.policy == Policy.LISTEN;
  }

  void answered(Request request) {
    Operation operation = request.operation;
    failed |= request.failed && operation.journaled;
    if (operation.policy == Policy.WATCH && operation.position == 0) {
      watchLost |= request.generation == null || isBrokenIn(request.generation);
      watchedIn = request.generation;
    }
  }

  /** Whether a session lacks some of the watches. */
  boolean isBrokenIn(Object generation) {
    return watchLost || (watchedIn != null && !watchedIn.equals(generation));
  }
}
