package io.engramdb.node.server;

import io.engramdb.testing.FreePorts;
import io.engramdb.testing.Tiers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/** Command lines for the members n0, n1, ... of a test cluster whose ports can change. */
@NullMarked
final class MemberArguments {
  final int[] clientPorts;
  final int[] logPorts;
  IntFunction<String> clientHosts = _ -> "127.0.0.1";
  private final Path root;
  private final List<String> logHosts;

  MemberArguments(Path root, List<String> logHosts) throws IOException {
    Tiers.requireCluster();
    this.root = root;
    this.logHosts = logHosts;
    clientPorts = new int[logHosts.size()];
    logPorts = new int[logHosts.size()];
    for (int node = 0; node < logHosts.size(); node++) {
      assignNewPorts(node);
    }
  }

  void assignNewPorts(int node) throws IOException {
    clientPorts[node] = FreePorts.one();
    logPorts[node] = FreePorts.one();
  }

  /** Writes the configuration file of a node in the shard with the given members. */
  List<String> of(int node, List<Integer> shard, String... directives) throws IOException {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "node-name n" + node,
                "bind 127.0.0.1",
                "port " + clientPorts[node],
                "log-create yes",
                "election-timeout-min-ms 1500",
                "election-timeout-max-ms 3000",
                "watchdog-timeout-ms 10000",
                "cluster-id " + "c".repeat(40),
                "shard-id " + id(shard.getFirst())));
    for (int i : shard) {
      lines.add(
          String.format(
              Locale.ROOT,
              "shard-member n%d log=%s:%d client=%s:%d node-id=%s",
              i,
              logHosts.get(i),
              logPorts[i],
              clientHosts.apply(i),
              clientPorts[i],
              id(i)));
    }
    lines.addAll(List.of(directives));
    Path directory = Files.createDirectories(root.resolve("n" + node));
    Path file = Files.write(root.resolve("n" + node + ".conf"), lines);
    return List.of(file.toString(), "--dir", directory.toString());
  }

  private static String id(int node) {
    return Integer.toString(node + 1).repeat(40);
  }
}
