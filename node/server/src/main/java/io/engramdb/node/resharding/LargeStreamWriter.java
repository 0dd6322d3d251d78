package io.engramdb.node.resharding;

import io.engramdb.node.replication.SourceLink;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds streams that are too large for one RESTORE. One thread.
 *
 * <p>Only RESTORE can set consumer times, producer counters and references to deleted entries. So
 * the stream is restored with its metadata but without entries, and XADD fills it afterwards. A
 * snapshot has the entries first; they wait on disk until the metadata has been read.
 */
@NullMarked
public final class LargeStreamWriter extends KeyVisitor {
  private static final StreamState EMPTY =
      new StreamState(0, StreamId.ZERO, StreamId.ZERO, StreamId.ZERO, 0);

  private final CommandSpool entries;
  private final CommandSpool claims;
  private final CommandSpool.Sink target;
  private final List<DumpPayload.Value> metadata = new ArrayList<>();
  private byte[] key = {};
  private long expireAtMs;
  private StreamState state = EMPTY;
  private int restoredPending;
  private int maxRestoredPending = 1 << 16;
  private byte[] group = {};

  /** Null for pending entries that XNACK has released. */
  private byte @Nullable [] consumer;

  private StreamId placeholder = StreamId.ZERO;

  public LargeStreamWriter(CommandSpool entries, CommandSpool claims, CommandSpool.Sink target) {
    this.entries = entries;
    this.claims = claims;
    this.target = target;
  }

  /** Bounds the RESTORE. XCLAIM adds further pending entries, and resets their consumer's times. */
  public LargeStreamWriter restoringAtMost(int pendingEntries) {
    maxRestoredPending = pendingEntries;
    return this;
  }

  @Override
  protected void begin(RdbKey next, Kind kind, long count) {
    key = next.name();
    expireAtMs = next.expireAtMs() == RdbKey.NO_EXPIRY ? 0 : next.expireAtMs();
    restoredPending = 0;
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) throws IOException {
    byte[][] add = new byte[3 + fieldsAndValues.length][];
    System.arraycopy(command("XADD", key, new StreamId(ms, sequence)), 0, add, 0, 3);
    System.arraycopy(fieldsAndValues, 0, add, 3, fieldsAndValues.length);
    entries.add(add);
  }

  @Override
  public void streamState(StreamState newState) {
    state = newState;
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    group = name;
    metadata.add(to -> to.group(name, lastDelivered, entriesRead));
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) {
    consumer = name;
    metadata.add(to -> to.consumer(name, seenMs, activeMs));
  }

  @Override
  public void released() {
    consumer = null;
    metadata.add(RdbVisitor::released);
  }

  @Override
  public void producers(StreamProducers producers) {
    metadata.add(to -> to.producers(producers));
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) throws IOException {
    if (restoredPending < maxRestoredPending) {
      restoredPending++;
      metadata.add(to -> to.pending(ms, sequence, deliveryMs, deliveries));
    } else {
      claim(new StreamId(ms, sequence), deliveryMs, deliveries);
    }
  }

  /**
   * Only an existing entry can be claimed, and this one may be deleted: a placeholder stands in.
   */
  private void claim(StreamId id, long deliveryMs, long deliveries) throws IOException {
    if (id.compareTo(placeholder) <= 0) {
      removePlaceholder();
    }
    placeholder = id;
    claims.add(command("XADD", key, "MAXLEN", 1, id, "", ""));
    if (consumer == null) {
      claims.add(
          command("XNACK", key, group, "SILENT", "IDS", 1, id, "RETRYCOUNT", deliveries, "FORCE"));
    } else {
      claims.add(
          command(
              "XCLAIM",
              key,
              group,
              consumer,
              0,
              id,
              "TIME",
              deliveryMs,
              "RETRYCOUNT",
              deliveries,
              "FORCE",
              "JUSTID"));
    }
  }

  /** Unlike XDEL, XTRIM does not raise the highest deleted id, so the last id can be reset. */
  private void removePlaceholder() throws IOException {
    placeholder = StreamId.ZERO;
    claims.add(command("XTRIM", key, "MAXLEN", 0));
    claims.add(command("XSETID", key, StreamId.ZERO));
  }

  @Override
  public void endKey() throws IOException {
    byte[] payload = DumpPayload.encode(RdbVersion.REDIS_8_8, false, this::writeMetadata);
    metadata.clear();
    target.accept(command("RESTORE", key, expireAtMs, payload, "REPLACE", "ABSTTL"));
    removePlaceholder();
    claims.drainTo(target);
    entries.drainTo(target);
    target.accept(
        command(
            "XSETID",
            key,
            state.lastId(),
            "ENTRIESADDED",
            state.entriesAdded(),
            "MAXDELETEDID",
            state.maxDeletedId()));
  }

  private void writeMetadata(RdbVisitor to) throws IOException {
    to.beginStream(new RdbKey(), 0);
    to.streamState(EMPTY);
    for (DumpPayload.Value part : metadata) {
      part.visit(to);
    }
    to.endKey();
  }

  private static byte[][] command(Object... arguments) {
    byte[][] command = new byte[arguments.length][];
    for (int i = 0; i < command.length; i++) {
      command[i] =
          arguments[i] instanceof byte[] bytes ? bytes : SourceLink.ascii(arguments[i].toString());
    }
    return command;
  }
}
