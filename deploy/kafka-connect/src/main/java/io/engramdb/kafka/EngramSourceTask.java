package io.engramdb.kafka;

import io.engramdb.kafka.RangeReader.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link RangeReader} for each of its slot ranges. A poll never splits a reply. */
public final class EngramSourceTask extends SourceTask {
  private static final Logger LOG = LoggerFactory.getLogger(EngramSourceTask.class);
  private static final long POLL_WAIT_MS = 200;

  /** A poll that has this much takes no further reply. */
  private static final long POLL_BYTES = 4 << 20;

  private final List<RangeReader> readers = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final AtomicReference<@Nullable ConnectException> failure = new AtomicReference<>();
  private BlockingQueue<Output> replies = new ArrayBlockingQueue<>(1);
  private volatile @Nullable SendWatchdog watchdog;
  private volatile boolean heartbeatsDropped;

  @Override
  public String version() {
    return EngramSourceConnector.VERSION;
  }

  @Override
  public void start(Map<String, String> properties) {
    SourceConfig given = new SourceConfig(properties);
    List<SlotRange> ranges =
        SlotRange.parseAll(Objects.requireNonNull(properties.get(SourceConfig.TASK_SLOTS)));
    StoredOffsets offsets = new StoredOffsets(given, context.offsetStorageReader());
    Map<SlotRange, String> cursors = offsets.cursors();
    SourceConfig config = offsets.predateRecordLimit() ? given.withoutDefaultRecordLimit() : given;
    if (config.keepsRecordsWhole()) {
      LOG.warn(
          "Release 0.3 started this connector, so its records have no limit, and one that Kafka"
              + " refuses fails the task. Set {} to split or omit large commands",
          SourceConfig.RECORD_MAX_BYTES);
    }
    replies = new ArrayBlockingQueue<>(ranges.size(), true);
    for (SlotRange range : ranges) {
      RangeReader reader =
          new RangeReader(
              config,
              range,
              cursors.get(range),
              () -> !heartbeatsDropped && !offsets.has(range),
              replies,
              e -> failure.compareAndSet(null, e));
      readers.add(reader);
      spawn(reader, "engram-slots-" + range);
    }
    SendWatchdog started =
        new SendWatchdog(
            Duration.ofSeconds(1), () -> offsets.has(ranges.get(0)), () -> reportMissing(config));
    watchdog = started;
    spawn(started, "engram-send-watchdog");
  }

  private void spawn(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  /** The task's own trace shows only an interrupted send, so the connector gives the reason. */
  private void reportMissing(SourceConfig config) {
    String message =
        ("Kafka lacks a topic or partition: \"%s\" must have at least topic.partitions=%s"
                + " partitions, and \"%s\" must exist. Create what is missing or lower"
                + " topic.partitions, then restart the connector and its tasks")
            .formatted(
                config.text(SourceConfig.TOPIC),
                config.text(SourceConfig.TOPIC_PARTITIONS),
                config.heartbeatTopic());
    LOG.error(message);
    ConnectException missing = new ConnectException(message);
    failure.compareAndSet(null, missing);
    EngramSourceConnector.failIfLocal(config.connectorName(), missing);
  }

  @Override
  public @Nullable List<SourceRecord> poll() throws InterruptedException {
    Objects.requireNonNull(watchdog).polled();
    ConnectException failed = failure.get();
    if (failed != null) {
      throw failed;
    }
    List<SourceRecord> records = new ArrayList<>();
    long bytes = 0;
    Output next = replies.poll(POLL_WAIT_MS, TimeUnit.MILLISECONDS);
    for (int taken = 1; next != null; taken++) {
      records.addAll(next.records());
      bytes += next.sizeBytes();
      next = bytes < POLL_BYTES && taken <= readers.size() ? replies.poll() : null;
    }
    return records.isEmpty() ? null : records;
  }

  /** Connect stores no offset for a record that a transformation drops. */
  @Override
  public void commitRecord(SourceRecord record, @Nullable RecordMetadata metadata) {
    if (metadata == null && !heartbeatsDropped && Records.HEARTBEAT.equals(record.valueSchema())) {
      heartbeatsDropped = true;
      LOG.warn("Heartbeats are dropped: idle cursors expire, and start=now may skip changes");
    }
  }

  @Override
  public void stop() {
    SendWatchdog running = watchdog;
    if (running != null) {
      running.stop();
    }
    readers.forEach(RangeReader::stop);
    threads.forEach(Thread::interrupt);
  }
}
