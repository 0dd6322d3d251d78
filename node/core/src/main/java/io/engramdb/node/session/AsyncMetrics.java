package io.engramdb.node.session;

import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.shard.LossWindow;
import java.util.Collection;
import org.jspecify.annotations.NullMarked;

/** The metrics of async connections. Shard thread only. */
@NullMarked
final class AsyncMetrics implements MetricSource {
  private static final double NANOS_PER_SECOND = 1e9;

  long replies;
  long waits;
  long disconnections;

  private final Collection<Session> sessions;
  private final LossWindow window;

  AsyncMetrics(Collection<Session> sessions, LossWindow window) {
    this.sessions = sessions;
    this.window = window;
  }

  @Override
  public String section() {
    return "async";
  }

  @Override
  public void report(Sink sink) {
    long clients = sessions.stream().filter(session -> session.state().isAsync()).count();
    double lagSeconds = window.lagNanos() / NANOS_PER_SECOND;
    sink.gauge("clients", "Connections with async durability", (double) clients);
    sink.gauge("lag_seconds", "Age of the oldest uncommitted write", lagSeconds);
    sink.counter("replies", "Replies that were allowed to precede their commit", replies);
    sink.counter("waits", "Times that such replies waited, for the lag or without a lease", waits);
    sink.counter(
        "disconnections",
        "Connections closed at a demotion because such a reply was uncommitted",
        disconnections);
  }

  @Override
  public void reset() {
    replies = 0;
    waits = 0;
    disconnections = 0;
  }
}
