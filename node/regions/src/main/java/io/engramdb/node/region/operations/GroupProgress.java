package io.engramdb.node.region.operations;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationSink;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells other regions how far each consumer group has acknowledged everything, so that consumers
 * can continue there. The bookkeeping is not replicated: after a failover, a group is published
 * again with its next progress. Shard thread only.
 */
final class GroupProgress {
  /** Further streams are published when they change again. */
  private static final int MAX_STREAMS = 1 << 16;

  private static final int STREAMS_PER_CALL = 1024;

  private static final byte[] XGROUP = "xgroup".getBytes(US_ASCII);
  private static final byte[] SETID = "SETID".getBytes(US_ASCII);
  private static final byte[] ACKED = "ACKED".getBytes(US_ASCII);
  private static final byte[] DESTROY = "DESTROY".getBytes(US_ASCII);

  private final Keyspaces keyspaces;
  private final OperationSink sink;

  /** The streams with possibly unpublished progress, with each group's last known prefix. */
  private final LinkedHashMap<DatabaseKey, Map<Bytes, StreamId>> streams = new LinkedHashMap<>();

  GroupProgress(Keyspaces keyspaces, OperationSink sink) {
    this.keyspaces = keyspaces;
    this.sink = sink;
  }

  /** A client is about to change the groups of this key. */
  void changing(int database, Entry entry) {
    if (streams.size() < MAX_STREAMS && entry.value() instanceof StreamValue stream) {
      streams.computeIfAbsent(
          new DatabaseKey(database, Bytes.wrap(entry.key())), _ -> prefixes(stream));
    }
  }

  private static Map<Bytes, StreamId> prefixes(StreamValue stream) {
    Map<Bytes, StreamId> prefixes = new TreeMap<>();
    stream.groups().forEach(group -> prefixes.put(group.name(), acknowledged(group)));
    return prefixes;
  }

  private static StreamId acknowledged(StreamGroup group) {
    PendingEntry first = group.firstPending(StreamId.MIN);
    if (first == null || first.id().compareTo(group.lastId) > 0) {
      return group.lastId;
    }
    return first.id().isZero() ? StreamId.MIN : first.id().previous();
  }

  /**
   * Records an operation for each group that is new, gone or has advanced. A prefix ends before the
   * stable time, because an entry with a later id may still arrive, which nobody has consumed. A
   * stale stream waits for the same reason.
   */
  void publish(long stableMs, BiPredicate<Integer, byte[]> isStale) {
    StreamId limit = stableMs == 0 ? StreamId.MIN : new StreamId(stableMs, 0).previous();
    for (int left = Math.min(streams.size(), STREAMS_PER_CALL); left > 0; left--) {
      Map.Entry<DatabaseKey, Map<Bytes, StreamId>> next = streams.pollFirstEntry();
      DatabaseKey key = next.getKey();
      StreamValue stream = find(key);
      if (stream != null
          && (isStale.test(key.database(), key.array())
              || !publish(key, stream, next.getValue(), limit))) {
        streams.put(key, next.getValue());
      }
    }
  }

  /** Returns false if the limit has held some progress back. */
  private boolean publish(
      DatabaseKey key, StreamValue stream, Map<Bytes, StreamId> known, StreamId limit) {
    for (Bytes name : known.keySet()) {
      if (stream.group(name) == null) {
        record(key, Args.of(XGROUP, DESTROY, key.array(), name.array()));
      }
    }
    known.keySet().removeIf(name -> stream.group(name) == null);
    boolean complete = true;
    for (StreamGroup group : stream.groups()) {
      StreamId prefix = acknowledged(group);
      StreamId before = known.get(group.name());
      if (prefix.equals(before)) {
        continue;
      }
      if (prefix.compareTo(limit) > 0) {
        complete = false;
        // An entry's id, unlike the limit, does not change with every call.
        prefix = stream.floorId(limit);
      }
      known.put(group.name(), prefix);
      if (before == null || prefix.compareTo(before) > 0) {
        byte[] name = group.name().array();
        record(key, Args.of(XGROUP, SETID, key.array(), name, prefix.text(), ACKED));
      }
    }
    return complete;
  }

  private @Nullable StreamValue find(DatabaseKey key) {
    Keyspace keyspace = keyspaces.database(key.database());
    Entry entry = keyspace.isHidden(key.array()) ? null : keyspace.inspect(key.array());
    if (entry == null || entry.type() != ValueType.STREAM) {
      return null;
    }
    try {
      return (StreamValue) entry.peekValue();
    } catch (ColdReadException unreadable) {
      // Its consumers get the error, and cannot advance either.
      return null;
    }
  }

  private void record(DatabaseKey key, Args request) {
    sink.record(Operation.of(sink.nextStamp(), key.database(), request));
  }
}
