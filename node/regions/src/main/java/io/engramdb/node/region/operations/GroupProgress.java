package io.engramdb.node.region.operations;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.commands.RemoteProgress;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationSink;
import io.engramdb.node.region.Stamp;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells other regions what each consumer group has acknowledged, so that consumers can continue
 * there. The bookkeeping is not replicated: after a failover, a group is published again with its
 * next progress. Shard thread only.
 */
public final class GroupProgress {
  /** Further streams are published when they change again. */
  private static final int MAX_STREAMS = 1 << 16;

  private static final int STREAMS_PER_CALL = 1024;
  private static final int PENDING_PER_CALL = 1 << 16;

  /** A group's last progress is sent again once the stable time is this far past it. */
  private static final long REPEAT_AFTER_MS = 500;

  private static final byte[] XGROUP = "xgroup".getBytes(US_ASCII);
  private static final byte[] SETID = "SETID".getBytes(US_ASCII);
  private static final byte[] ACKED = RemoteProgress.CREATING.getBytes(US_ASCII);
  private static final byte[] DESTROY = "DESTROY".getBytes(US_ASCII);

  /** Where a group was, which tells whether it has changed. */
  private record Position(StreamId prefix, StreamId lastId, int pending) {
    static Position of(StreamGroup group) {
      return new Position(AcknowledgedEntries.prefix(group), group.lastId, group.pendingCount());
    }
  }

  private record GroupKey(DatabaseKey stream, Bytes name) {}

  private final Keyspaces keyspaces;
  private final OperationSink sink;

  /** The streams with possibly unpublished progress, with each group's last known position. */
  private final LinkedHashMap<DatabaseKey, Map<Bytes, Position>> streams = new LinkedHashMap<>();

  /**
   * The groups to publish once more, with the log time of the reason. A receiver applies only a
   * part of the progress if the marks precede entries that it has.
   */
  private final LinkedHashMap<GroupKey, Long> repeats = new LinkedHashMap<>();

  /** The pending entries that the current call may still visit. */
  private int budget;

  GroupProgress(Keyspaces keyspaces, OperationSink sink) {
    this.keyspaces = keyspaces;
    this.sink = sink;
  }

  /** A client is about to change the groups of this key. */
  void changing(int database, Entry entry) {
    if (streams.size() < MAX_STREAMS && entry.value() instanceof StreamValue stream) {
      streams.computeIfAbsent(
          new DatabaseKey(database, Bytes.wrap(entry.key())), _ -> positions(stream));
    }
  }

  private static Map<Bytes, Position> positions(StreamValue stream) {
    Map<Bytes, Position> positions = new TreeMap<>();
    stream.groups().forEach(group -> positions.put(group.name(), Position.of(group)));
    return positions;
  }

  /**
   * Another region's entry has arrived. If a group with consumers has passed it, the other regions
   * have applied that group's progress only up to the entry, and can now get the rest.
   */
  public void received(Operation addition, StreamId id) {
    Entry entry = keyspaces.database(addition.database()).inspect(addition.key());
    if (entry == null || entry.type() != ValueType.STREAM || entry.isCold()) {
      return;
    }
    for (StreamGroup group : ((StreamValue) entry.peekValue()).groups()) {
      if (id.compareTo(group.lastId) <= 0
          && repeats.size() < MAX_STREAMS
          && group.consumers().stream().anyMatch(consumer -> consumer.name().length() > 0)) {
        DatabaseKey key = new DatabaseKey(addition.database(), Bytes.wrap(addition.key()));
        repeats.putIfAbsent(new GroupKey(key, group.name()), addition.stamp().logTime());
      }
    }
  }

  /**
   * Records an operation for each group that is new, gone or has advanced. A stale stream waits,
   * because its marks cover entries that no consumer has seen. On the primary, between commands.
   *
   * @param era of the shard's clock
   */
  public void publish(ReceivedWrites received, int era) {
    budget = PENDING_PER_CALL;
    Stamp stable = received.stableTime();
    long stableMs = stable.era() == era ? stable.ms() : 0;
    for (int left = Math.min(streams.size(), STREAMS_PER_CALL); left > 0 && budget > 0; left--) {
      Map.Entry<DatabaseKey, Map<Bytes, Position>> next = streams.pollFirstEntry();
      DatabaseKey key = next.getKey();
      StreamValue stream = find(key);
      if (stream != null
          && (received.isStale(key.database(), key.array())
              || !publish(key, stream, next.getValue(), received, stableMs))) {
        streams.put(key, next.getValue());
      }
    }
    repeatDue(received, stable.logTime() - REPEAT_AFTER_MS);
  }

  /** Returns false if some progress is held back. */
  private boolean publish(
      DatabaseKey key,
      StreamValue stream,
      Map<Bytes, Position> known,
      ReceivedWrites received,
      long stableMs) {
    for (Bytes name : known.keySet()) {
      if (stream.group(name) == null) {
        record(key, Args.of(XGROUP, DESTROY, key.array(), name.array()));
      }
    }
    known.keySet().removeIf(name -> stream.group(name) == null);
    boolean complete = true;
    for (StreamGroup group : stream.groups()) {
      if (!sink.groupVersion().supportsExtendedOperations()) {
        complete &= publishStablePrefix(key, stream, group, known, stableMs);
      } else if (!Position.of(group).equals(known.get(group.name()))) {
        Stamp stamp = recordProgress(key, stream, group, RemoteProgress.CREATING, received);
        GroupKey repeated = new GroupKey(key, group.name());
        if (repeats.remove(repeated) != null || repeats.size() < MAX_STREAMS) {
          repeats.put(repeated, stamp.logTime());
        }
      }
    }
    return complete;
  }

  private void repeatDue(ReceivedWrites received, long dueTime) {
    for (int left = Math.min(repeats.size(), STREAMS_PER_CALL);
        left > 0 && budget > 0 && repeats.firstEntry().getValue() < dueTime;
        left--) {
      Map.Entry<GroupKey, Long> next = repeats.pollFirstEntry();
      DatabaseKey key = next.getKey().stream();
      StreamValue stream = sink.groupVersion().supportsExtendedOperations() ? find(key) : null;
      StreamGroup group = stream == null ? null : stream.group(next.getKey().name());
      if (stream == null || group == null) {
        continue;
      }
      if (received.isStale(key.database(), key.array())) {
        repeats.put(next.getKey(), next.getValue());
      } else {
        recordProgress(key, stream, group, RemoteProgress.REPEATED, received);
      }
    }
  }

  private Stamp recordProgress(
      DatabaseKey key,
      StreamValue stream,
      StreamGroup group,
      String mode,
      ReceivedWrites received) {
    AcknowledgedEntries entries = AcknowledgedEntries.of(stream, group);
    budget -= entries.cost();
    byte[] name = key.array();
    return record(
        key, ProgressUpdate.request(name, group.name(), entries, mode, received.marks(name)));
  }

  /**
   * The form of release 0.3, which has no marks and takes ids for times. The prefix ends before the
   * stable time. Returns false if that has held some progress back.
   */
  private boolean publishStablePrefix(
      DatabaseKey key,
      StreamValue stream,
      StreamGroup group,
      Map<Bytes, Position> known,
      long stableMs) {
    StreamId prefix = AcknowledgedEntries.prefix(group);
    Position before = known.get(group.name());
    if (before != null && prefix.equals(before.prefix())) {
      return true;
    }
    StreamId limit = stableMs == 0 ? StreamId.MIN : new StreamId(stableMs, 0).previous();
    boolean complete = prefix.compareTo(limit) <= 0;
    if (!complete) {
      // An entry's id, unlike the limit, does not change with every call.
      prefix = stream.floorId(limit);
    }
    known.put(group.name(), new Position(prefix, prefix, 0));
    if (before == null || prefix.compareTo(before.prefix()) > 0) {
      record(key, Args.of(XGROUP, SETID, key.array(), group.name().array(), prefix.text(), ACKED));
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

  private Stamp record(DatabaseKey key, Args request) {
    Stamp stamp = sink.nextStamp();
    sink.record(Operation.of(stamp, key.database(), request));
    return stamp;
  }
}
