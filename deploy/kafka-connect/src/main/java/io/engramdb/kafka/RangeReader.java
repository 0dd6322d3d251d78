package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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
  private static final long OFFSET_CHECK_MS = 500;

  /** Well within the 30 s for which a read retains its cursor's log. */
  private static final long RETAIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** For the values of a reply, beyond the size of its commands. */
  static final long VALUE_BUDGET_BYTES = 8 << 20;

  /** The same for a reply that cannot be made smaller, because it has one batch. */
  static final long BATCH_VALUE_BUDGET_BYTES = 32 << 20;

  /** The records of one reply. */
  record Output(List<SourceRecord> records, long sizeBytes) {}

  private final SourceConfig config;
  private final SlotRange range;
  private final List<SlotRange> partitions;
  private final Records records;
  private final Nodes nodes;
  private final ValueReader values;
  private final RecordLimit limit;
  private final BooleanSupplier offsetPending;
  private final BlockingQueue<Output> output;
  private final Consumer<ConnectException> onFailure;
  private final int heartbeatMs;
  private @Nullable String cursor;
  private long heartbeatDueNanos = System.nanoTime();
  private long retainDueNanos = System.nanoTime();
  private boolean awaitsOffset;
  private int count;
  private volatile boolean stopped;

  /**
   * @param cursor null to start as the settings say
   * @param offsetPending whether Connect has yet to store the range's first offset
   */
  RangeReader(
      SourceConfig config,
      SlotRange range,
      @Nullable String cursor,
      BooleanSupplier offsetPending,
      BlockingQueue<Output> output,
      Consumer<ConnectException> onFailure) {
    this.config = config;
    this.range = range;
    this.cursor = cursor;
    this.offsetPending = offsetPending;
    this.output = output;
    this.onFailure = onFailure;
    partitions = SlotRange.split(config.getInt(SourceConfig.TOPIC_PARTITIONS));
    heartbeatMs = config.getInt(SourceConfig.HEARTBEAT_INTERVAL_MS);
    records = new Records(config, range);
    nodes = new Nodes(config, SlotRange.indexOf(range.first(), config.addresses().size()));
    values = new ValueReader(nodes, config.maxValueBytes());
    limit = new RecordLimit(config.maxRecordBytes());
    count = config.getInt(SourceConfig.BATCH_SIZE);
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

  private void step() throws InterruptedException {
    String from = cursor == null ? start() : cursor;
    cursor = from;
    if (System.nanoTime() - heartbeatDueNanos >= 0) {
      output.put(new Output(List.of(records.heartbeat(from)), 0));
      heartbeatDueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(heartbeatMs);
    }
    awaitsOffset = awaitsOffset && offsetPending.getAsBoolean();
    if (awaitsOffset) {
      pauseAt(from);
    } else {
      read(from);
    }
  }

  /**
   * A worker that crashes before it has stored an offset starts again. A time then gives the same
   * events, a snapshot replaces the first one through its reset, and "now" has delivered nothing.
   */
  private String start() throws InterruptedException {
    List<String> words = new ArrayList<>(List.of("START"));
    words.addAll(config.startWords());
    words.addAll(List.of("SLOTS", range.toString()));
    words.addAll(config.cursorOptions());
    String start = Nodes.text(nodes.call("CHANGES", words));
    String kind = config.startWords().get(0);
    if (kind.equals("SNAPSHOT")) {
      output.put(
          new Output(records.of(Change.reset(range, partitions), change -> null, null, start), 0));
    } else if (kind.equals("NOW")) {
      LOG.info("Slots {}: changes follow once Connect has stored the starting offset", range);
      awaitsOffset = true;
    }
    return start;
  }

  private void pauseAt(String from) throws InterruptedException {
    if (System.nanoTime() - retainDueNanos >= 0) {
      nodes.call("CHANGES", List.of("READ", from, "COUNT", "1"));
      retainDueNanos = System.nanoTime() + RETAIN_INTERVAL_NANOS;
    }
    TimeUnit.MILLISECONDS.sleep(OFFSET_CHECK_MS);
  }

  private void read(String from) throws InterruptedException {
    String blockMs = Integer.toString(Math.min(heartbeatMs, MAX_BLOCK_MS));
    List<?> reply =
        (List<?>)
            nodes.call("CHANGES", List.of("READ", from, "COUNT", "" + count, "BLOCK", blockMs));
    String next = Nodes.text(reply.get(0));
    List<?> events = (List<?>) reply.get(1);
    List<Change> changes = new ArrayList<>();
    for (Object event : events) {
      changes.addAll(limit.changesOf(Nodes.fields(event), range, partitions));
    }
    if (changes.isEmpty()) {
      cursor = next;
      return;
    }
    long bytes = Records.sizeOf(changes);
    if (!config.getBoolean(SourceConfig.VALUES)) {
      output.put(new Output(records.of(changes, change -> null, from, next), bytes));
      cursor = next;
      return;
    }
    ReplyValues current = valuesOf(changes, events.size(), bytes);
    if (current != null) {
      output.put(
          new Output(records.of(changes, current::of, from, next), bytes + current.usedBytes()));
      cursor = next;
    }
  }

  /** Adapts the next read's count to the values' size. Returns null to read fewer events again. */
  private @Nullable ReplyValues valuesOf(List<Change> changes, int events, long commandBytes) {
    boolean canShrink =
        count > 1 && !changes.get(0).batch().equals(changes.get(changes.size() - 1).batch());
    long budgetBytes = commandBytes + (canShrink ? VALUE_BUDGET_BYTES : batchBudgetBytes());
    ReplyValues current =
        new ReplyValues(changes, values.read(changes, budgetBytes), limit, budgetBytes);
    if (canShrink && !current.isComplete()) {
      count = Math.max(1, Math.min(count, events) / 4);
      return null;
    }
    if (current.usedBytes() < commandBytes + VALUE_BUDGET_BYTES / 4) {
      count = Math.min(2 * count, config.getInt(SourceConfig.BATCH_SIZE));
    }
    return current;
  }

  private long batchBudgetBytes() {
    return config.keepsRecordsWhole() ? Integer.MAX_VALUE : BATCH_VALUE_BUDGET_BYTES;
  }
}
