package io.engramdb.it.scenario;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Measures the longest period in which no node of a shard answers as its primary. */
final class PrimaryWatch implements AutoCloseable {
  private final Worker probes;
  private long seenNs = System.nanoTime();
  private long longestNs;

  /** Each node has its own probe, so that a paused one does not hide the primary. */
  PrimaryWatch(Cluster cluster) {
    List<Integer> ports = cluster.dataPorts();
    probes =
        Worker.start(
            "primary-watch",
            ports.size(),
            i -> {
              if (isPrimary(cluster, ports.get(i))) {
                seen();
              }
              Await.passes(Duration.ofMillis(100));
            });
  }

  /** Waits for the answer, because a primary that runs other clients' commands gives it late. */
  private static boolean isPrimary(Cluster cluster, int port) {
    try (RespClient client = cluster.connect(port, Duration.ofSeconds(15))) {
      Reply role = client.call("ROLE");
      return !role.isError() && role.items().getFirst().text().equals("master");
    } catch (IOException e) {
      return false;
    }
  }

  private synchronized void seen() {
    longestNs = longestOutage().toNanos();
    seenNs = System.nanoTime();
  }

  synchronized Duration longestOutage() {
    return Duration.ofNanos(Math.max(longestNs, System.nanoTime() - seenNs));
  }

  @Override
  public void close() {
    probes.close();
  }
}
