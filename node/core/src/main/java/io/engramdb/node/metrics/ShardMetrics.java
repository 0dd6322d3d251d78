package io.engramdb.node.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Everything that is counted for one shard. Shard thread only. */
public record ShardMetrics(
    CommandStats commands,
    ErrorStats errors,
    NodeMetrics node,
    SlowLog slowLog,
    SlowLog largeRequests,
    SlowLog largeReplies,
    List<MetricSource> sources) {

  public ShardMetrics() {
    this(
        new CommandStats(),
        new ErrorStats(),
        new NodeMetrics(),
        new SlowLog(),
        new SlowLog(),
        new SlowLog(),
        new CopyOnWriteArrayList<>());
  }

  /** CONFIG RESETSTAT. */
  public void reset() {
    commands.reset();
    errors.reset();
    node.reset();
    sources.forEach(MetricSource::reset);
  }
}
