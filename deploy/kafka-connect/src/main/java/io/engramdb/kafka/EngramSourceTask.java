package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

/** Runs a {@link RangeReader} for each of its slot ranges. A poll never splits a reply. */
public final class EngramSourceTask extends SourceTask {
  private static final long POLL_WAIT_MS = 200;

  private final Map<RangeReader, Thread> readers = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable ConnectException> failure = new AtomicReference<>();
  private BlockingQueue<List<SourceRecord>> replies = new ArrayBlockingQueue<>(1);

  @Override
  public String version() {
    return EngramSourceConnector.VERSION;
  }

  @Override
  public void start(Map<String, String> properties) {
    SourceConfig config = new SourceConfig(properties);
    List<SlotRange> ranges =
        SlotRange.parseAll(Objects.requireNonNull(properties.get(SourceConfig.TASK_SLOTS)));
    Map<Map<String, String>, Map<String, Object>> offsets = offsets(config);
    replies = new ArrayBlockingQueue<>(ranges.size(), true);
    for (SlotRange range : ranges) {
      Map<String, Object> offset = offsets.get(range.sourcePartition());
      String cursor = offset == null ? null : String.valueOf(offset.get(Records.CURSOR));
      RangeReader reader =
          new RangeReader(config, range, cursor, replies, e -> failure.compareAndSet(null, e));
      Thread thread = new Thread(reader, "engram-slots-" + range);
      thread.setDaemon(true);
      readers.put(reader, thread);
    }
    readers.values().forEach(Thread::start);
  }

  /** Refuses offsets of other settings, because ignoring them would skip or repeat changes. */
  private Map<Map<String, String>, Map<String, Object>> offsets(SourceConfig config) {
    Map<Map<String, String>, Integer> counts = new HashMap<>();
    for (int count = 1; count <= SourceConfig.MAX_SLOT_RANGES; count++) {
      for (SlotRange range : SlotRange.split(count)) {
        counts.put(range.sourcePartition(), count);
      }
    }
    Map<Map<String, String>, Map<String, Object>> offsets =
        context.offsetStorageReader().offsets(counts.keySet());
    String match = config.text(SourceConfig.MATCH);
    offsets.forEach(
        (partition, offset) -> {
          if (offset != null) {
            requireSame(config, SourceConfig.SLOT_RANGES, String.valueOf(counts.get(partition)));
            requireSame(config, SourceConfig.MATCH, "" + offset.getOrDefault(Records.MATCH, match));
          }
        });
    return offsets;
  }

  private static void requireSame(SourceConfig config, String setting, String stored) {
    if (!stored.equals(config.text(setting))) {
      throw new ConnectException(
          "the connector's offsets were made with %s=\"%s\"; set that again, or delete the offsets"
              .formatted(setting, stored));
    }
  }

  @Override
  public @Nullable List<SourceRecord> poll() throws InterruptedException {
    ConnectException failed = failure.get();
    if (failed != null) {
      throw failed;
    }
    List<SourceRecord> first = replies.poll(POLL_WAIT_MS, TimeUnit.MILLISECONDS);
    if (first == null) {
      return null;
    }
    List<List<SourceRecord>> ready = new ArrayList<>(List.of(first));
    replies.drainTo(ready);
    List<SourceRecord> records = new ArrayList<>();
    ready.forEach(records::addAll);
    return records;
  }

  @Override
  public void stop() {
    readers.forEach(
        (reader, thread) -> {
          reader.stop();
          thread.interrupt();
        });
  }
}
