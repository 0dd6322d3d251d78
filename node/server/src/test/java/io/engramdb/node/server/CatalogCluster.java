package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.RespSocket;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Several shards in this JVM, with real disks and connections. */
@NullMarked
final class CatalogCluster implements AutoCloseable {
  private final Path root;
  private final List<Node> nodes = new ArrayList<>();
  private final Set<Integer> ports = new HashSet<>();

  /** A data node, which can be stopped and started again. */
  final class Node implements MemberExit {
    final String name = "n" + nodes.size();
    final int port = freePort();
    final int logPort = freePort();
    final Path directory = root.resolve(name);
    final String shardId;
    private final String slots;
    String role = "data";
    boolean joins;

    /** The client port in its member line. */
    int listedPort = port;

    /** The nodes that its configuration names. */
    List<Node> known = nodes;

    volatile String failure = "";
    private @Nullable MemberRuntime runtime;

    Node(String shardId, String slots) throws IOException {
      this.shardId = shardId;
      this.slots = slots;
    }

    void start(String... directives) throws Exception {
      List<String> lines =
          new ArrayList<>(
              List.of(
                  "bind 127.0.0.1",
                  joins ? "log-join yes" : "log-create yes",
                  "cluster-enabled yes",
                  "election-timeout-min-ms 1000",
                  "election-timeout-max-ms 2000",
                  "watchdog-timeout-ms 10000",
                  "cluster-id " + "c".repeat(40),
                  "shard-id " + shardId,
                  "cluster-slots \"" + slots + "\"",
                  "node-name " + name,
                  "port " + port));
      for (Node each : known) {
        lines.add(
            each.shardId.equals(shardId)
                ? each.memberLine()
                : "cluster-peers 127.0.0.1:" + each.logPort);
      }
      lines.addAll(List.of(directives));
      Path file = Files.write(Files.createDirectories(directory).resolve("engram.conf"), lines);
      Configuration configuration =
          ServerArguments.load(List.of(file.toString(), "--dir", directory.toString()), Map.of());
      failure = "";
      runtime =
          role.equals("log-voter")
              ? new VoterMember(configuration, this)
              : new DataMember(configuration, new NodeRuntime(1), this);
      runtime.start();
    }

    /** Restarts the shard if it has fetched a snapshot. */
    void maintain() {
      assertDoesNotThrow(Objects.requireNonNull(runtime)::maintain);
    }

    @Override
    public void stopped() {}

    @Override
    public void logFailed(int exitCode, Throwable cause) {
      failure = String.valueOf(cause.getMessage());
    }

    private String memberLine() {
      return "shard-member %s zone=%s role=%s log=127.0.0.1:%d client=127.0.0.1:%d node-id=%040d"
          .formatted(name, name, role, logPort, listedPort, port);
    }

    void stop() {
      if (runtime != null) {
        runtime.close();
        runtime = null;
      }
    }

    /** Sends a pipeline over a new connection and returns all replies. */
    String ask(String... commands) {
      try (RespSocket client = new RespSocket(port)) {
        client.send(String.join("\r\n", commands) + "\r\n");
        StringBuilder replies = new StringBuilder();
        for (int i = 0; i < commands.length; i++) {
          replies.append(client.reply());
        }
        return replies.toString();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void await(String command, String expected) {
      RatisLogCluster.await(expected + " on " + name, () -> ask(command).contains(expected));
    }

    boolean isPrimary() {
      return runtime != null && ask("INFO raft").contains("raft_state:leading");
    }
  }

  CatalogCluster(Path root) {
    this.root = root;
  }

  /** Defines a shard without starting it. */
  List<Node> addShard(String slots, int size) throws IOException {
    int first = nodes.size();
    for (int i = 0; i < size; i++) {
      nodes.add(new Node(Integer.toString(first + 1).repeat(40), slots));
    }
    return List.copyOf(nodes.subList(first, nodes.size()));
  }

  /** Defines a member that asks to join, and whose configuration names only one other node. */
  Node addJoining(Node contact, String role) throws IOException {
    Node node = new Node(contact.shardId, contact.slots);
    node.role = role;
    node.joins = true;
    node.known = List.of(contact, node);
    nodes.add(node);
    return node;
  }

  List<Node> nodes() {
    return nodes;
  }

  /** Starts the stopped nodes and waits until all serve with the catalog. */
  void start(String... directives) throws Exception {
    for (Node node : nodes) {
      if (node.runtime == null) {
        node.start(directives);
      }
    }
    for (Node node : nodes) {
      node.await("INFO catalog", "catalog_state:active");
      node.await("INFO catalog", "feature_version:" + FeatureVersion.LATEST.number() + "\r");
      node.await("INFO catalog", "catalog_pending_shards:\r");
      node.await("INFO persistence", "\nloading:0");
    }
  }

  static Node awaitPrimary(List<Node> shard) {
    RatisLogCluster.await("a primary", () -> shard.stream().anyMatch(Node::isPrimary));
    return shard.stream().filter(Node::isPrimary).findFirst().orElseThrow();
  }

  int freePort() throws IOException {
    while (true) {
      int port = RatisLogCluster.newMember("any", Member.Role.DATA).port();
      if (ports.add(port)) {
        return port;
      }
    }
  }

  @Override
  public void close() {
    nodes.parallelStream().forEach(Node::stop);
  }
}
