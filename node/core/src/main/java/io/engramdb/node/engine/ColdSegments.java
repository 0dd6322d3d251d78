package io.engramdb.node.engine;

import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * The record of a long string lies in the {@link ColdStore} as several segments with consecutive
 * ids, so that neither a spill nor a read needs a large array. Any other record is one segment.
 */
@NullMarked
final class ColdSegments {
  static final int SEGMENT_BYTES = 255 << 10;

  private ColdSegments() {}

  /** The segments of a resident value. */
  static List<byte[]> encode(Entry entry) {
    StringValue string = entry.stringObject();
    return string != null && string.length() > SEGMENT_BYTES / 2
        ? ValueCodec.encode(string, SEGMENT_BYTES)
        : List.of(entry.encode());
  }

  private static boolean isDivided(ColdRecord record) {
    return record.type() == ValueType.STRING && record.recordBytes() > SEGMENT_BYTES;
  }

  private static boolean isAnyDivided(List<ColdRecord> records) {
    for (int i = 0; i < records.size(); i++) {
      if (isDivided(records.get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Describes the segments as the store knows them. */
  static List<ColdRecord> of(ColdRecord record) {
    if (!isDivided(record)) {
      return List.of(record);
    }
    List<ColdRecord> segments = new ArrayList<>();
    for (int left = record.recordBytes(); left > 0; left -= SEGMENT_BYTES) {
      int length = Math.min(left, SEGMENT_BYTES);
      ColdStore.Key key = record.key().plus(segments.size());
      segments.add(new ColdRecord(key, record.type(), null, length, length));
    }
    return Collections.unmodifiableList(segments);
  }

  /** Reads values in one batch, and blocks meanwhile. */
  static List<Value> read(ColdStore store, List<ColdRecord> records) {
    List<ColdStore.Key> keys = new ArrayList<>(records.size());
    records.forEach(record -> of(record).forEach(segment -> keys.add(segment.key())));
    List<byte[]> segments = store.read(keys);
    List<Value> values = new ArrayList<>(records.size());
    int next = 0;
    for (ColdRecord record : records) {
      int count = of(record).size();
      values.add(
          count == 1
              ? record.decode(segments.get(next))
              : record.decode(segments.subList(next, next + count)));
      next += count;
    }
    return values;
  }

  /** See {@link ColdTier#readAsync}. */
  static void readAsync(
      ColdStore store,
      List<ColdRecord> records,
      ColdStore.Sink sink,
      ObjIntConsumer<Value> joined,
      Runnable whenDone) {
    if (!isAnyDivided(records)) {
      store.readAsync(records, sink, whenDone);
      return;
    }
    List<ColdRecord> segments = new ArrayList<>(records.size());
    List<ColdStore.Sink> sinks = new ArrayList<>(records.size());
    for (int i = 0; i < records.size(); i++) {
      int index = i;
      ColdRecord record = records.get(i);
      ColdStore.Sink decoder =
          isDivided(record)
              ? joining(record, segments.size(), value -> joined.accept(value, index))
              : (_, array, length) -> sink.accept(index, array, length);
      for (ColdRecord segment : of(record)) {
        segments.add(segment);
        sinks.add(decoder);
      }
    }
    store.readAsync(
        segments,
        (index, array, length) -> sinks.get(index).accept(index, array, length),
        whenDone);
  }

  /** Decodes a record on the thread that delivers its last missing segment. */
  private static ColdStore.Sink joining(ColdRecord record, int firstIndex, Consumer<Value> sink) {
    byte[][] segments = new byte[of(record).size()][];
    AtomicInteger missing = new AtomicInteger(segments.length);
    return (index, array, length) -> {
      segments[index - firstIndex] = Arrays.copyOf(array, length);
      if (missing.decrementAndGet() == 0) {
        sink.accept(record.decode(Arrays.asList(segments)));
      }
    };
  }
}
