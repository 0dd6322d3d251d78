package io.engramdb.it.scenario;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Measures the longest period in which no node of a shard answers as its primary. */
final class PrimaryWatch implements AutoCloseable {
  /** A primary that runs other clients' commands answers late. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(15);

  private final Worker probes;
  private long seenNs = System.nanoTime();
  private long longestNs;
  private Instant longestEnd = Instant.now();

  /** Each node has its own probe, so that a paused one does not hide the primary. */
  PrimaryWatch(Cluster cluster) {
    List<Integer> ports = cluster.dataPorts();
    probes =
        Worker.start(
            "primary-watch",
            ports.size(),
            i -> {
              if (cluster.isPrimary(ports.get(i), ANSWER_LIMIT)) {
                seen();
              }
              Await.passes(Duration.ofMillis(100));
            });
  }

  private synchronized void seen() {
    longestEnd = longestEnd();
    longestNs = longestOutage().toNanos();
    seenNs = System.nanoTime();
  }

  synchronized Duration longestOutage() {
    return Duration.ofNanos(Math.max(longestNs, System.nanoTime() - seenNs));
  }

  synchronized Instant longestEnd() {
    return System.nanoTime() - seenNs > longestNs ? Instant.now() : longestEnd;
  }

  @Override
  public void close() {
    probes.close();
  }
}
