package io.engramdb.node.command;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A client's open transaction: queued commands and watched keys. Shard thread only. */
public final class TransactionState {

  /** A queued command; the request is a copy of its own. */
  public record Queued(CommandSpec spec, Args args) {}

  /** A watched key of one database. */
  public record WatchedKey(int database, Bytes key) {}

  /** The objects of a queued command, without their arrays. */
  private static final int QUEUED_BYTES = 48;

  /** MULTI was sent and neither EXEC nor DISCARD. */
  public boolean open;

  /** A command was refused while queueing: EXEC must abort. */
  public boolean failed;

  /** A watched key has changed (or leadership was lost): EXEC must answer null. */
  public boolean broken;

  /** The endpoint has found several slots in the transaction, including its watched keys. */
  public boolean spansSlots;

  /** With {@link #spansSlots}, the keys that the client's other sessions watch. Set before EXEC. */
  public List<WatchedKey> watchedElsewhere = List.of();

  private List<Queued> queue = new ArrayList<>();
  private final Set<WatchedKey> watched = new LinkedHashSet<>(0);
  private long queuedBytes;
  private long heapBytes;
  private long watchedBytes;
  private boolean needsMemory;
  private boolean runsScripts;
  private boolean selects;
  private boolean once;

  /** Ending the transaction leaves the returned list as it is. */
  public List<Queued> queue() {
    return queue;
  }

  /** Keys that {@code WatchedKeys} of the shard knows for this client. */
  public Set<WatchedKey> watched() {
    return watched;
  }

  /** Adds a watched key; false if it was watched already. */
  public boolean watch(WatchedKey key) {
    boolean added = watched.add(key);
    watchedBytes += added ? ConnectedClient.nameBytes(key.key()) : 0;
    return added;
  }

  /** Sets {@link #watchedElsewhere}, and counts its heap until the watches end. */
  public void watchElsewhere(List<WatchedKey> keys, long bytes) {
    watchedElsewhere = keys;
    watchedBytes += bytes;
  }

  public void unwatchAll() {
    watched.clear();
    watchedBytes = 0;
    spansSlots = false;
    watchedElsewhere = List.of();
  }

  /** The heap that the queue and the watched keys take. */
  public long heapBytes() {
    return heapBytes + watchedBytes;
  }

  /** The heap that a request takes in the queue. */
  public static long heapBytesOf(Args args) {
    return QUEUED_BYTES + args.heapBytes() + HeapCost.ofArray(2L * Integer.BYTES * args.count());
  }

  /** Bytes of all queued requests. */
  public long queuedBytes() {
    return queuedBytes;
  }

  /** Queues a request, which must be a copy. */
  public void enqueue(CommandSpec spec, Args args) {
    queue.add(new Queued(spec, args));
    queuedBytes += args.sizeBytes();
    heapBytes += heapBytesOf(args);
    needsMemory |= spec.isDenyOom();
    runsScripts |= spec.runsScript();
    selects |= spec.isSelect();
    once |= spec.isOnce();
  }

  /** Whether a queued command changes data, or anything else that is replicated. */
  public boolean writes() {
    for (Queued queued : queue) {
      if (queued.spec().isWrite(queued.args()) || queued.spec().isLogged()) {
        return true;
      }
    }
    return false;
  }

  /** Whether a queued command changes data. */
  public boolean changesData() {
    return queue.stream().anyMatch(queued -> queued.spec().isWrite(queued.args()));
  }

  /** Whether all queued commands run where data may be stale. */
  public boolean takesStaleData() {
    return queue.stream().allMatch(queued -> queued.spec().has(CommandFlag.STALE));
  }

  /** Whether a queued command may not run while memory is full. */
  public boolean needsMemory() {
    return needsMemory;
  }

  /** Whether a queued command runs a script. */
  public boolean runsScripts() {
    return runsScripts;
  }

  /** Whether the queued commands change only keys, so that they can be undone and run again. */
  public boolean isRepeatable() {
    return queue.stream().map(Queued::spec).allMatch(TransactionState::changesOnlyKeys);
  }

  private static boolean changesOnlyKeys(CommandSpec spec) {
    return spec.usesDatabase()
        || spec.isSelect()
        || spec.has(CommandFlag.PUBLISHES)
        || (spec.isFast() && !spec.isWrite() && !spec.routing().policy().changesConnection());
  }

  /** Whether a SELECT is queued. */
  public boolean selects() {
    return selects;
  }

  /** Whether the first command is ONCE. */
  public boolean isOnce() {
    return once;
  }

  /** Whether a command is queued while a transaction is open, instead of being run. */
  public static boolean queues(CommandSpec spec) {
    return !spec.has(CommandFlag.RUNS_IN_MULTI);
  }

  /** Ends the transaction; watched keys stay. */
  public void close() {
    open = false;
    failed = false;
    dropQueue();
  }

  /** Frees the queue of a transaction that will not run. */
  public void dropQueue() {
    if (!queue.isEmpty()) {
      queue = new ArrayList<>();
    }
    queuedBytes = 0;
    heapBytes = 0;
    needsMemory = false;
    runsScripts = false;
    selects = false;
    once = false;
  }
}
