package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.exceptions.JedisException;

/** Follows the cursor of one slot range on its own thread, and hands whole replies to the task. */
final class RangeReader implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(RangeReader.class);
  private static final int MAX_BLOCK_MS = 1000;
  private static final long MIN_PAUSE_MS = 50;
  private static final long MAX_PAUSE_MS = 2000;
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final SourceConfig config;
  private final SlotRange range;
  private final List<SlotRange> partitions;
  private final Records records;
  private final Nodes nodes;
  private final ValueReader values;
  private final BlockingQueue<List<SourceRecord>> output;
  private final Consumer<ConnectException> onFailure;
  private final int heartbeatMs;
  private @Nullable String cursor;
  private long heartbeatDueNanos = System.nanoTime();
  private volatile boolean stopped;

  /** A null cursor starts as the settings say. */
  RangeReader(
      SourceConfig config,
      SlotRange range,
      @Nullable String cursor,
      BlockingQueue<List<SourceRecord>> output,
      Consumer<ConnectException> onFailure) {
    this.config = config;
    this.range = range;
    this.cursor = cursor;
    this.output = output;
    this.onFailure = onFailure;
    partitions = SlotRange.split(config.getInt(SourceConfig.TOPIC_PARTITIONS));
    heartbeatMs = config.getInt(SourceConfig.HEARTBEAT_INTERVAL_MS);
    records = new Records(config, range);
    nodes = new Nodes(config, SlotRange.indexOf(range.first(), config.addresses().size()));
    values = new ValueReader(nodes);
  }

  /** The caller then interrupts the thread. */
  void stop() {
    stopped = true;
  }

  @Override
  public void run() {
    try (nodes) {
      follow();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      onFailure.accept(new ConnectException("slots " + range + ": " + explain(e), e));
    }
  }

  private static String explain(Throwable failure) {
    if (!(failure instanceof JedisException refusal)) {
      return failure.toString();
    }
    return refusal.getMessage()
        + (Nodes.code(refusal).startsWith("CURSOR")
            ? " (the connector cannot continue without a gap; to start again, stop it, delete its"
                + " offsets and resume it with start=snapshot)"
            : "");
  }

  private void follow() throws InterruptedException {
    long pauseMs = MIN_PAUSE_MS;
    long warningDueNanos = System.nanoTime();
    while (!stopped) {
      try {
        step();
        pauseMs = MIN_PAUSE_MS;
      } catch (JedisException e) {
        if (!Nodes.isTemporary(e)) {
          throw e;
        }
        if (System.nanoTime() - warningDueNanos >= 0) {
          LOG.warn("Slots {}: waiting for the cluster: {}", range, e.getMessage());
          warningDueNanos = System.nanoTime() + WARNING_INTERVAL_NANOS;
        }
        nodes.close();
        TimeUnit.MILLISECONDS.sleep(pauseMs);
        pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS);
      }
    }
  }

  /** The first heartbeat stores the start, so that a restart does not choose a later one. */
  private void step() throws InterruptedException {
    String from = cursor == null ? start() : cursor;
    cursor = from;
    if (System.nanoTime() - heartbeatDueNanos >= 0) {
      output.put(List.of(records.heartbeat(from)));
      heartbeatDueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(heartbeatMs);
    }
    String count = config.text(SourceConfig.BATCH_SIZE);
    String blockMs = Integer.toString(Math.min(heartbeatMs, MAX_BLOCK_MS));
    List<?> reply =
        (List<?>) nodes.call("CHANGES", List.of("READ", from, "COUNT", count, "BLOCK", blockMs));
    String next = Nodes.text(reply.get(0));
    List<Change> changes = new ArrayList<>();
    for (Object event : (List<?>) reply.get(1)) {
      changes.addAll(Change.of(Nodes.fields(event), range, partitions));
    }
    if (!changes.isEmpty()) {
      Function<Change, @Nullable Struct> current =
          config.getBoolean(SourceConfig.VALUES) ? values.read(changes) : change -> null;
      output.put(records.of(changes, current, from, next));
    }
    cursor = next;
  }

  private String start() {
    List<String> words = new ArrayList<>(List.of("START"));
    words.addAll(config.startWords());
    words.addAll(List.of("SLOTS", range.toString()));
    if (!config.text(SourceConfig.MATCH).isEmpty()) {
      words.addAll(List.of("MATCH", config.text(SourceConfig.MATCH)));
    }
    return Nodes.text(nodes.call("CHANGES", words));
  }
}
