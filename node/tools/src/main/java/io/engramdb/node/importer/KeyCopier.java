package io.engramdb.node.importer;

import io.engramdb.node.importer.ValueReader.Dump;
import io.engramdb.node.importer.ValueReader.Outcome;
import io.engramdb.node.replication.KeyWriter;
import io.engramdb.snapshot.rdb.DumpPayload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Gives keys of the target the state that they have on the source now. One thread. */
final class KeyCopier implements AutoCloseable {
  /** Reading a larger value after each of its changes would occupy the source. */
  private static final long LARGE_BYTES = 1 << 20;

  private static final long MAX_REMEMBERED_BYTES = 8 << 20;
  private static final String TIME_SERIES = "TSDB-TYPE";

  private final ImportJob job;
  private final ImportTarget target;
  private final SourceAndTarget sides;
  private final Primaries source;
  private final ValueReader reader;
  private final KeyWriter whole;
  private final KeyWriter paged;
  private final KeySet large = new KeySet(MAX_REMEMBERED_BYTES);
  private final KeySet deferred = new KeySet(MAX_REMEMBERED_BYTES);

  /** Keys whose types have commands without events. The comparison finds those that do not fit. */
  private final KeySet silent = new KeySet(MAX_REMEMBERED_BYTES);

  private long copied;
  private long skipped;

  KeyCopier(ImportJob job, SourceAndTarget sides, ImportTarget target) {
    this.job = job;
    this.sides = sides;
    this.target = target;
    source = sides.sourcePrimaries();
    reader = new ValueReader(source, job.options().skipModules());
    whole = new KeyWriter(target, sides.databases(), 0, job.stop());
    paged = new KeyWriter(target, sides.databases(), 0, job.stop());
    // Unlike RESTORE, commands accept an element that a scan has returned twice.
    paged.avoidPayloads();
  }

  /** Sends the keys to the target, or their deletion, without waiting for its replies. */
  void copy(List<Key> unsorted, RateLimit limit) throws IOException {
    List<Key> keys = new ArrayList<>(unsorted);
    keys.sort(Comparator.comparingInt(Key::database));
    for (int at = 0; at < keys.size(); ) {
      job.check();
      List<Key> batch = reader.batch(keys, at);
      batch = batch.subList(0, limit.acquire(batch.size()));
      at += batch.size();
      reader.request(batch);
      for (Key key : batch) {
        Dump dump = reader.receive(key);
        Outcome outcome = dump == null ? Outcome.ABSENT : send(dump);
        if (outcome == Outcome.READ) {
          copied++;
        } else {
          skipped += outcome == Outcome.SKIPPED_MODULE ? 1 : 0;
          large.remove(key);
          silent.remove(key);
          target.delete(sides.databases().target(key.database()), key.bytes());
        }
      }
      target.flush();
    }
  }

  private Outcome send(Dump dump) throws IOException {
    job.copyHasBegun();
    if (dump.sizeBytes() > LARGE_BYTES) {
      large.add(dump.key());
    } else {
      large.remove(dump.key());
    }
    byte[] payload = dump.payload();
    if (payload == null) {
      if (dump.sizeBytes() == 0) {
        job.warn("the source refuses DUMP, so values are read by slower commands");
      }
      // Its type is not known here.
      silent.add(dump.key());
      return reader.visit(dump, whole, paged);
    }
    String module = DumpPayload.moduleOf(payload);
    if (PagedValue.JSON.equals(module)) {
      // The target would refuse a document in an unknown encoding, but accepts its text.
      return reader.visit(
          ValueReader.isLoadable(payload) ? dump : dump.withoutPayload(), whole, paged);
    }
    if (module != null || (payload.length > 0 && DumpPayload.beginsStream(payload[0]))) {
      silent.add(dump.key());
    }
    if (TIME_SERIES.equals(module)) {
      job.warn("a scan may leave out the compaction rules of time series; check with TS.INFO");
    }
    return reader.visit(dump, whole, paged);
  }

  /** As {@link #copy}, but leaves large values to {@link #copyDeferred}. */
  void copyChanged(List<Key> keys, RateLimit limit) throws IOException {
    List<Key> small = new ArrayList<>();
    for (Key key : keys) {
      if (!large.contains(key) || !deferred.add(key)) {
        small.add(key);
      }
    }
    copy(small, limit);
  }

  void copyDeferred(RateLimit limit) throws IOException {
    copy(deferred.take(Integer.MAX_VALUE), limit);
  }

  /** Copies again what may have changed without an event, and what was deferred. */
  void refresh(RateLimit limit) throws IOException {
    List<Key> keys = silent.take(Integer.MAX_VALUE);
    keys.forEach(deferred::remove);
    copy(keys, limit);
    copyDeferred(limit);
  }

  boolean isLarge(Key key) {
    return large.contains(key) || deferred.contains(key);
  }

  long copied() {
    return copied;
  }

  /** Values of unsupported modules that were left out. */
  long skipped() {
    return skipped;
  }

  @Override
  public void close() {
    reader.close();
    source.close();
  }
}
