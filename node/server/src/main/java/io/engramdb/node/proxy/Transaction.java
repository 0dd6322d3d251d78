package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.command.TransactionState.WatchedKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  /** Whether it has several slots, of which {@link #slot} is the first. */
  boolean spans;

  /** Whether one of its scripts may use keys of other shards. */
  boolean mayLeaveShard;

  /** The keys that primaries have confirmed as watched, each with its session's generation. */
  private final Map<WatchedKey, Object> watched = new LinkedHashMap<>(0);

  boolean failed;
  boolean watchFailed;
  boolean repeatable = true;
  boolean changesConnection;
  boolean startsListening;

  private @Nullable Object watchedIn;
  private boolean watchedInSeveral;

  /** The generation of the session that refused a WATCH. Only that session may still run EXEC. */
  private @Nullable Object refusedIn;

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
      watchFailed |= request.generation == null;
      watchedInSeveral |= watchedIn != null && !watchedIn.equals(request.generation);
      watchedIn = request.generation;
      if (request.failed) {
        watchFailed |= refusedIn != null && !refusedIn.equals(watchedIn);
        refusedIn = watchedIn;
      }
      for (int i = 1; !request.failed && watchedIn != null && i < request.args().count(); i++) {
        WatchedKey key = new WatchedKey(operation.database, request.args().bytes(i));
        Object before = watched.putIfAbsent(key, watchedIn);
        heapBytes += before == null ? ConnectedClient.nameBytes(key.key()) : 0;
        // A new watch must not hide the loss of the first.
        watchFailed |= before != null && !before.equals(watchedIn);
      }
    }
  }

  /** Whether a session lacks some of the watches. */
  boolean isBrokenIn(Object generation) {
    // The shards of a transaction that spans slots check their sessions against the list.
    return watchFailed
        || (refusedIn != null && !refusedIn.equals(generation))
        || (!spans && (watchedInSeveral || (watchedIn != null && !watchedIn.equals(generation))));
  }

  /** The keys that other sessions than the given one have watched. */
  List<WatchedKey> watchedOutside(Object generation) {
    return watched.entrySet().stream()
        .filter(watch -> !watch.getValue().equals(generation))
        .map(Map.Entry::getKey)
        .toList();
  }
}
