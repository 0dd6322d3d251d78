package io.engramdb.node.pubsub;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.ShrinkingMap;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.TrackingState;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyPredicate;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.shard.KeyChangeListener;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which clients may have cached which keys. Upstream: Redis 7.2 {@code tracking.c}.
 *
 * <p>A read registers its keys when it executes. A change removes the registration when it
 * executes, but the invalidation is sent when the record of the change is committed. A client that
 * reads again in between registers again and is told of later changes. So no stale copy stays
 * cached, in whatever order records are committed. Keys are remembered without their database, as
 * in Redis. Shard thread only.
 */
final class TrackingTable implements KeyChangeListener {

  /** The table takes at most one part in this many of the heap, whatever its limit in keys. */
  private static final int HEAP_SHARE = 16;

  private static final int READER_BYTES = 48;

  /** If more tracked keys move at once, clients get one flush instead of a message per key. */
  private static final int MAX_MOVED_KEYS = 10_000;

  private final long maxBytes;
  private long keyBytes;
  private final Outbox outbox;
  private final LongFunction<@Nullable ConnectedClient> clients;
  private final NodeMetrics metrics;

  private final Keyspaces keyspaces;

  /** Numbers of clients by key, the longest remembered first. Numbers may be of the departed. */
  private final Map<Bytes, Set<Long>> readers = new ShrinkingMap<>(LinkedHashMap::new);

  /** The databases in which a remembered key may have been read. */
  private final BitSet readDatabases = new BitSet();

  /** Who hears of all keys that begin so. */
  private final Map<Bytes, Set<ConnectedClient>> broadcasts = new TreeMap<>();

  /** Clients with tracking on. */
  private final Set<ConnectedClient> tracking = new LinkedHashSet<>();

  /** Keys to broadcast when the run is over, with the number of the client that changed each. */
  private final Map<Bytes, Long> pending = new LinkedHashMap<>();

  /** The registrations that tentative changes have removed; null if an undo cannot restore them. */
  private @Nullable List<Map.Entry<Bytes, Set<Long>>> removed;

  private long maxKeys;
  private long currentId;

  /** Whether the running command applies a write that its client made earlier, on a draft. */
  private boolean appliesDraft;

  private boolean inCommand;

  /** Whether the running command has invalidated everything already. */
  private boolean flushed;

  private final KeyCollector collector = new KeyCollector();

  TrackingTable(
      Outbox outbox,
      LongFunction<@Nullable ConnectedClient> clients,
      NodeMetrics metrics,
      MemoryBudget budget,
      Keyspaces keyspaces) {
    this.keyspaces = keyspaces;
    maxBytes = budget.heapBytes() / HEAP_SHARE;
    budget.track(MemoryBudget.Use.CLIENTS, this::heapBytes);
    this.outbox = outbox;
    this.clients = clients;
    this.metrics = metrics;
  }

  /** The directive {@code tracking-table-max-keys}; 0 for no limit. */
  void limit(long newMaxKeys) {
    maxKeys = newMaxKeys;
    evict();
  }

  boolean isOn() {
    return !tracking.isEmpty();
  }

  private void count() {
    metrics.trackingClients = tracking.size();
    metrics.trackedKeys = readers.size();
    metrics.trackedPrefixes = broadcasts.size();
  }

  // --- on and off

  /** Tracking begins, or goes on otherwise; prefixes that the client has already stay. */
  void enable(ConnectedClient client, TrackingState state, List<Bytes> morePrefixes) {
    TrackingState before = client.state().tracking;
    if (before != null) {
      state.prefixes.addAll(before.prefixes);
      state.prefixBytes = before.prefixBytes;
    }
    client.state().tracking = state;
    tracking.add(client);
    if (state.broadcast) {
      listen(client, state, morePrefixes);
    }
    count();
  }

  private void listen(ConnectedClient client, TrackingState state, List<Bytes> morePrefixes) {
    List<Bytes> added = morePrefixes.isEmpty() ? List.of(Bytes.EMPTY) : morePrefixes;
    for (Bytes prefix : added) {
      if (broadcasts.computeIfAbsent(prefix, unused -> new LinkedHashSet<>(2)).add(client)) {
        state.prefixes.add(prefix);
        state.prefixBytes += ConnectedClient.nameBytes(prefix);
      }
    }
  }

  void disable(ConnectedClient client) {
    TrackingState state = client.state().tracking;
    if (state == null) {
      return;
    }
    client.state().tracking = null;
    tracking.remove(client);
    for (Bytes prefix : state.prefixes) {
      Set<ConnectedClient> listeners = broadcasts.get(prefix);
      if (listeners != null && listeners.remove(client) && listeners.isEmpty()) {
        broadcasts.remove(prefix);
      }
    }
    if (tracking.isEmpty()) {
      // From here on nobody tells of changes: what is remembered would be of no use later.
      removed = null;
      readers.clear();
      keyBytes = 0;
      metrics.trackedItems = 0;
    }
    count();
  }

  // --- reading

  @Override
  public void begin(CommandSpec spec, ClientState client) {
    inCommand = true;
    flushed = false;
    currentId = client.id;
    appliesDraft = client.request.spansShards;
  }

  /**
   * A command has run: the keys that it read are remembered if its client wants that. Of a script
   * these are the keys that its commands read, not those that it declares, as in Redis 7.2.
   */
  @Override
  public void ran(CommandSpec spec, Args args, ClientState client) {
    inCommand = false;
    currentId = 0;
    TrackingState state = client.tracking;
    if (state != null && state.untrackable != null) {
      invalidateReply(client.id, state, state.untrackable);
      state.untrackable = null;
      return;
    }
    if (state == null || !state.remembers()) {
      return;
    }
    boolean reads = !spec.runsScript() && spec.has(CommandFlag.READONLY);
    if (!reads) {
      return;
    }
    readDatabases.set(client.database);
    collector.args = args;
    collector.reader = client.id;
    for (int i = 0; i < spec.keys().size(); i++) {
      spec.keys().get(i).visit(args, collector::remember);
    }
    evict();
    count();
  }

  /** The message follows the reply, so the client does not keep that. */
  private void invalidateReply(long id, TrackingState state, Bytes key) {
    ConnectedClient reader = clients.apply(id);
    if (reader != null) {
      send(reader, state, new Invalidation(List.of(key)));
    }
  }

  /** Receives the places of the keys of a request. */
  private final class KeyCollector {
    private Args args = new Args();
    private long reader;

    void remember(int place) {
      if (readers.computeIfAbsent(args.bytes(place), TrackingTable.this::newReaders).add(reader)) {
        metrics.trackedItems++;
      }
    }
  }

  /** Forgets the longest remembered keys above the limit, which invalidates them. */
  private void evict() {
    while ((maxKeys > 0 && readers.size() > maxKeys) || heapBytes() > maxBytes) {
      Iterator<Bytes> oldest = readers.keySet().iterator();
      invalidateReaders(oldest.next(), false);
    }
  }

  private Set<Long> newReaders(Bytes key) {
    keyBytes += ConnectedClient.nameBytes(key);
    return new HashSet<>(2);
  }

  private long heapBytes() {
    return keyBytes + (long) READER_BYTES * metrics.trackedItems;
  }

  // --- changes

  @Override
  public void changingAll(int database) {
    // FLUSHALL empties sixteen databases, and nobody can cache anything in between.
    if (!(inCommand && flushed)) {
      flushed = true;
      invalidateAll();
    }
  }

  @Override
  public void changing(int database, Entry entry) {
    byte[] key = entry.key();
    // No client has cached a key that a slot move copies or cleans up.
    if (keyspaces.isHidden(database, key)) {
      return;
    }
    invalidate(key);
    keyspaces.database(database).linkedKeys(entry).forEach(this::invalidate);
  }

  @Override
  public void tentativeBegins() {
    broadcast();
    removed = new ArrayList<>();
  }

  @Override
  public void tentativeEnds(boolean undone) {
    if (undone && removed == null) {
      invalidateAll();
    } else if (undone && removed != null) {
      for (Map.Entry<Bytes, Set<Long>> each : removed) {
        Set<Long> ids = readers.computeIfAbsent(each.getKey(), this::newReaders);
        each.getValue().forEach(id -> metrics.trackedItems += ids.add(id) ? 1 : 0);
      }
      pending.clear();
      count();
    }
    removed = null;
  }

  private void invalidate(byte[] key) {
    Bytes name = Bytes.wrap(key);
    invalidateReaders(name, true);
    if (!broadcasts.isEmpty()) {
      pending.put(name, currentId);
      outbox.wake();
    }
  }

  private void invalidateReaders(Bytes key, boolean byCurrent) {
    Set<Long> ids = readers.remove(key);
    if (ids == null) {
      return;
    }
    if (removed != null) {
      removed.add(Map.entry(key, ids));
    }
    metrics.trackedItems -= ids.size();
    keyBytes -= ConnectedClient.nameBytes(key);
    count();
    Invalidation message = new Invalidation(List.of(key));
    for (long id : ids) {
      ConnectedClient reader = clients.apply(id);
      TrackingState state = reader == null ? null : reader.state().tracking;
      boolean ownChange = byCurrent && id == currentId && state != null && state.noLoop;
      if (state != null && !state.broadcast && !ownChange) {
        send(reader, state, message);
      } else if (ownChange && appliesDraft) {
        // Its transaction may have read the key after this write.
        readers.computeIfAbsent(key, this::newReaders).add(id);
        metrics.trackedItems++;
        count();
      }
    }
  }

  /**
   * Invalidates keys whose slots have left the shard. Broadcast clients get a flush, because the
   * table does not know what they have cached.
   */
  void invalidateMoved(KeyPredicate moved) {
    List<Bytes> keys =
        readers.keySet().stream()
            .filter(key -> readDatabases.stream().anyMatch(read -> moved.test(read, key.array())))
            .limit(MAX_MOVED_KEYS + 1)
            .toList();
    if (keys.size() > MAX_MOVED_KEYS) {
      invalidateAll();
      return;
    }
    keys.forEach(key -> invalidateReaders(key, false));
    Invalidation flush = new Invalidation(null);
    for (ConnectedClient client : tracking) {
      TrackingState state = client.state().tracking;
      if (state != null && state.broadcast) {
        send(client, state, flush);
      }
    }
  }

  /** Everything that anybody has cached is worth nothing any more. */
  void invalidateAll() {
    removed = null;
    readers.clear();
    keyBytes = 0;
    metrics.trackedItems = 0;
    count();
    pending.clear();
    Invalidation message = new Invalidation(null);
    for (ConnectedClient client : tracking) {
      TrackingState state = client.state().tracking;
      if (state != null) {
        send(client, state, message);
      }
    }
  }

  void invalidateAll(ConnectedClient client) {
    removed = null;
    TrackingState state = client.state().tracking;
    if (state != null) {
      send(client, state, new Invalidation(null));
    }
  }

  /** The run is over: says which keys have changed to those who hear of prefixes. */
  void broadcast() {
    if (pending.isEmpty()) {
      return;
    }
    Map<Bytes, Long> changes = new LinkedHashMap<>(pending);
    pending.clear();
    broadcasts.forEach(
        (prefix, listeners) -> {
          List<Bytes> keys =
              changes.keySet().stream().filter(key -> beginsWith(key, prefix)).toList();
          if (!keys.isEmpty()) {
            broadcast(listeners, keys, changes);
          }
        });
  }

  private void broadcast(
      Set<ConnectedClient> listeners, List<Bytes> keys, Map<Bytes, Long> changes) {
    Invalidation message = new Invalidation(keys);
    for (ConnectedClient client : listeners) {
      TrackingState state = client.state().tracking;
      if (state == null) {
        continue;
      }
      if (!state.noLoop) {
        send(client, state, message);
        continue;
      }
      long self = client.state().id;
      List<Bytes> others = new ArrayList<>();
      for (Bytes key : keys) {
        if (changes.getOrDefault(key, 0L) != self) {
          others.add(key);
        }
      }
      if (!others.isEmpty()) {
        send(client, state, new Invalidation(others));
      }
    }
  }

  private static boolean beginsWith(Bytes key, Bytes prefix) {
    int length = prefix.length();
    return key.length() >= length
        && Arrays.equals(key.array(), 0, length, prefix.array(), 0, length);
  }

  private void send(ConnectedClient client, TrackingState state, Invalidation message) {
    if (state.redirect == 0) {
      if (client.state().protocol == 3) {
        outbox.add(client, message);
      }
      return;
    }
    ConnectedClient target = clients.apply(state.redirect);
    if (target == null || target.state().closeAfterReply) {
      state.brokenRedirect = true;
      if (client.state().protocol == 3) {
        outbox.add(client, Invalidation.brokenRedirect(state.redirect));
      }
    } else if (target.state().protocol == 3 || target.state().subscriptions.any()) {
      // Under RESP2 only who listens can tell it from a reply.
      outbox.add(target, message);
    }
  }
}
