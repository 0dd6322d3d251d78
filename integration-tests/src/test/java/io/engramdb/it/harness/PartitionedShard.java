package io.engramdb.it.harness;

import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Three data nodes of any releases, whose log connections can be cut while clients reach them. */
public final class PartitionedShard implements AutoCloseable {
  public static final int NODES = 3;

  private record Route(int from, int to, LinkRelay relay) {}

  private final Path directory;
  private final List<Path> launchers;
  private final int firstPort = FreePorts.consecutive(2 * NODES);
  private final List<Route> routes = new ArrayList<>();
  private final LoneMember[] members = new LoneMember[NODES];

  /** Takes one launcher for each node, and starts nothing. */
  public PartitionedShard(Path directory, List<Path> launchers) {
    this.directory = directory;
    this.launchers = launchers;
  }

  public void create(String... directives) throws IOException {
    for (int node = 0; node < NODES; node++) {
      List<String> lines = new ArrayList<>(List.of(directives));
      lines.addAll(List.of("node-name n" + node, "port " + port(node), "bind 127.0.0.1"));
      lines.addAll(List.of("cluster-id " + "c".repeat(40), "shard-id " + "d".repeat(40)));
      lines.add("cluster-enabled no");
      for (int other = 0; other < NODES; other++) {
        lines.add(
            String.format(
                Locale.ROOT,
                "shard-member n%d zone=z%d log=127.0.0.1:%d client=127.0.0.1:%d node-id=%040d",
                other,
                other,
                logPortFrom(node, other),
                port(other),
                other + 1));
      }
      Files.write(Files.createDirectories(home(node)).resolve("engram.conf"), lines);
      start(node, "yes");
    }
  }

  private int logPortFrom(int from, int to) throws IOException {
    int own = firstPort + NODES + to;
    if (from == to) {
      return own;
    }
    routes.add(new Route(from, to, new LinkRelay(own)));
    return routes.getLast().relay.port();
  }

  private Path home(int node) {
    return directory.resolve("n" + node);
  }

  private void start(int node, String create) throws IOException {
    Path home = home(node);
    String[] arguments = {
      "node",
      home.resolve("engram.conf").toString(),
      "--dir",
      home.toString(),
      "--log-create",
      create
    };
    members[node] =
        LoneMember.start(launchers.get(node), home.resolve("output"), "256m", Map.of(), arguments);
  }

  public int port(int node) {
    return firstPort + node;
  }

  public RespClient connect(int node) throws IOException {
    return RespClient.connect(Endpoint.plain(port(node)));
  }

  /** Kills a node and starts it again, without waiting for it. */
  public void restart(int node) throws IOException {
    members[node].close();
    start(node, "no");
  }

  public void isolate(int node) {
    routes.forEach(route -> route.relay.setCut(route.from == node || route.to == node));
  }

  public void heal() {
    routes.forEach(route -> route.relay.setCut(false));
  }

  @Override
  public void close() throws IOException {
    for (LoneMember member : members) {
      if (member != null) {
        member.close();
      }
    }
    for (Route route : routes) {
      route.relay.close();
    }
  }
}
