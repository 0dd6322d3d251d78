package io.engramdb.node.changes;

import io.engramdb.node.checkpoint.HistoryPin;
import io.engramdb.node.config.DurationType;
import io.engramdb.node.extension.ServerFeature;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code changes-retention} to this node's log. It samples the log's position instead of
 * reading it, so after a start it keeps the whole log for one period. Shard thread only.
 */
final class Retention {
  static final String DIRECTIVE = "changes-retention";
  private static final long MIN_TICK_MS = 200;
  private static final long MAX_TICK_MS = 60_000;
  private static final int SAMPLES_PER_PERIOD = 100;

  /**
   * A write from before this time follows this index, which proves to START AT that none is lost.
   */
  private record Sample(long timeMs, long index) {}

  private final ServerFeature.Host host;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private @Nullable HistoryPin pin;
  private long periodMs;
  private boolean loaded;
  private long tickIndex = -1;
  private long tickRecords;

  /** Ends the timers of earlier settings. */
  private int generation;

  private Retention(ServerFeature.Host host) {
    this.host = host;
  }

  /** Holds the log until the node has loaded, because the catalog may set the directive. */
  static void install(ServerFeature.Host host) {
    Retention retention = new Retention(host);
    retention.hold();
    host.config().follow(() -> host.scheduler().execute(retention::configure), DIRECTIVE);
  }

  private void configure() {
    periodMs = DurationType.millis(host.config().configuration().text(DIRECTIVE));
    tick(++generation);
  }

  private HistoryPin hold() {
    if (pin == null) {
      pin = new HistoryPin(host.storage().disk());
      host.durable().retain(pin);
    }
    return pin;
  }

  private void tick(int ofGeneration) {
    if (ofGeneration != generation) {
      return;
    }
    HistoryPin held = hold();
    if (loaded && periodMs == 0) {
      held.close();
      pin = null;
      samples.clear();
      return;
    }
    loaded |= host.shard().state().showsData();
    long nowMs = host.shard().time().steadyMs();
    long records = host.durable().appliedRecords();
    if (loaded && records != tickRecords) {
      samples.add(new Sample(nowMs, tickIndex));
    }
    tickRecords = records;
    tickIndex = host.durable().appliedIndex();
    while (!samples.isEmpty() && samples.getFirst().timeMs() < nowMs - periodMs) {
      held.moveTo(samples.removeFirst().index());
    }
    long tickMs = Math.clamp(periodMs / SAMPLES_PER_PERIOD, MIN_TICK_MS, MAX_TICK_MS);
    host.scheduler().schedule(() -> tick(ofGeneration), tickMs);
  }
}
