package io.engramdb.compat.clients;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.EndpointProcess;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Two shards with one process for each zone, so that one signal can hit both primaries. */
@NullMarked
final class TwoShards implements AutoCloseable {
  private static final int SHARDS = 2;

  private final int firstEndpoint = FreePorts.consecutive(Cluster.ZONES);

  /** Each process has room for a third shard. */
  final Cluster cluster =
      Cluster.start(
          ClusterOptions.plain()
              .withShards(SHARDS)
              .with("--shards-per-node", "3", "--endpoint-port", "" + firstEndpoint));

  int endpointPort(int zone) {
    return firstEndpoint + zone;
  }

  EndpointProcess startEndpoint(Path directory) throws IOException {
    List<String> nodes = cluster.dataPorts().stream().map(port -> "127.0.0.1:" + port).toList();
    return EndpointProcess.start(nodes, directory.resolve("endpoint.log"));
  }

  /** Moves both primaries to a zone by planned failovers, and returns its process. */
  NodeProcess leadFrom(int zone) {
    for (int shard = 0; shard < SHARDS; shard++) {
      List<Integer> ports = cluster.dataPorts(shard);
      int target = ports.get(zone);
      Await.until(
          "the node on port " + target + " is a primary",
          Cluster.HEAL_LIMIT,
          () -> {
            int primary = ports.stream().filter(cluster::isPrimary).findFirst().orElseThrow();
            if (primary != target) {
              // It refuses while a failover is under way or the target lags.
              try (RespClient client = cluster.connect(primary)) {
                client.call("FAILOVER", "TO", "127.0.0.1", "" + target);
              }
            }
            return primary == target;
          });
    }
    return cluster.process(cluster.dataPorts().get(zone));
  }

  @Override
  public void close() {
    cluster.close();
  }
}
