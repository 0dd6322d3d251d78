package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.metrics.MetricSource;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** Counts what a node has coordinated. */
public final class TransactionStats {
  /** Why a client's request has failed. */
  private enum Failure {
    LOCKED,
    UNAVAILABLE,
    MEMORY,
    UNKNOWN_OUTCOME,
    OTHER
  }

  long retries;
  long restarts;

  private long requests;
  private long commits;
  private final Map<Failure, Long> failures = new EnumMap<>(Failure.class);

  void committed(Attempt attempt, int jobs) {
    requests += jobs;
    commits += attempt.state() == AttemptState.COMMITTED ? 1 : 0;
  }

  public void failed(Throwable reason) {
    failures.merge(kindOf(reason), 1L, Long::sum);
  }

  private static Failure kindOf(Throwable reason) {
    if (!(reason instanceof CommandError error)) {
      return reason.equals(Interruption.NOT_RUN) ? Failure.UNAVAILABLE : Failure.UNKNOWN_OUTCOME;
    }
    return switch (error.code()) {
      case "TRYAGAIN" -> Failure.LOCKED;
      case "CLUSTERDOWN" -> Failure.UNAVAILABLE;
      case "OOM" -> Failure.MEMORY;
      default -> Failure.OTHER;
    };
  }

  public void report(MetricSource.Sink sink) {
    sink.counter("requests", "Requests across shards that this node has completed", requests);
    sink.counter("commits", "Commits of those requests; a group shares one", commits);
    sink.counter("retries", "Attempts that were aborted and made again", retries);
    sink.counter("restarts", "Attempts that ran again with their locks after a wait", restarts);
    for (Failure kind : Failure.values()) {
      long count = failures.getOrDefault(kind, 0L);
      sink.of("error", kind.name().toLowerCase(Locale.ROOT))
          .counter("requests", "Requests across shards that have failed", count);
    }
  }

  public void reset() {
    requests = 0;
    commits = 0;
    retries = 0;
    restarts = 0;
    failures.clear();
  }
}
