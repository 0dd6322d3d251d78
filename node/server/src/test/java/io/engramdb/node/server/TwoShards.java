package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Two shards of three data nodes in this JVM. The first one starts with all slots. */
@NullMarked
final class TwoShards implements AutoCloseable {
  private static final int SHARD_SIZE = 3;
  private static final int NODES = 2 * SHARD_SIZE;

  /** A node and a connection to it. */
  record Node(int port, RespSocket client) {
    String ask(String command) throws IOException {
      return client.ask(command);
    }

    /** Runs commands that must succeed. */
    void run(String... commands) throws IOException {
      for (String command : commands) {
        String reply = ask(command);
        assertTrue(!reply.startsWith("-"), () -> command + ": " + reply);
      }
    }

    void await(String command, String part) throws Exception {
      Eventually.holds(command + " returns " + part, () -> ask(command).contains(part));
    }

    /** Waits for a number of keys in memory, hidden ones included. */
    void awaitStoredKeys(int count) throws Exception {
      await("MEMORY STATS", "keys.count|:" + count + "|");
    }
  }

  private final List<DataMember> servers = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();

  void start(Path root) throws Exception {
    Set<Integer> free = new HashSet<>();
    while (free.size() < 2 * NODES) {
      free.add(RatisLogCluster.newMember("any", Member.Role.DATA).port());
    }
    List<Integer> ports = List.copyOf(free);
    for (int i = 0; i < NODES; i++) {
      Path directory = Files.createDirectory(root.resolve("n" + i));
      Path file = Files.write(root.resolve(i + ".conf"), configuration(i, ports));
      List<String> arguments = List.of(file.toString(), "--dir", directory.toString());
      servers.add(new DataMember(ServerArguments.load(arguments, Map.of())));
      servers.getLast().start();
      nodes.add(new Node(ports.get(i), new RespSocket(ports.get(i))));
    }
    for (Node node : nodes) {
      node.await("CLUSTER INFO", "cluster_known_nodes:" + NODES);
      node.run("READONLY");
    }
  }

  private static List<String> configuration(int node, List<Integer> ports) {
    int shard = node / SHARD_SIZE;
    List<String> lines =
        new ArrayList<>(
            List.of(
                "bind 127.0.0.1",
                "port " + ports.get(node),
                "node-name n" + node,
                "log-create yes",
                "cluster-enabled yes",
                "enable-debug-command yes",
                "notify-keyspace-events EAn",
                "election-timeout-min-ms 2500",
                "election-timeout-max-ms 4000",
                "watchdog-timeout-ms 20000",
                "cluster-id " + "1".repeat(40),
                "shard-id " + (shard == 0 ? "a" : "b").repeat(40),
                "cluster-slots " + (shard == 0 ? "0-16383" : "\"\"")));
    for (int i = 0; i < NODES; i++) {
      lines.add(
          i / SHARD_SIZE == shard
              ? "shard-member n%d zone=z%d role=data log=127.0.0.1:%d client=127.0.0.1:%d node-id=%040d"
                  .formatted(i, i, ports.get(NODES + i), ports.get(i), i)
              : "cluster-peers 127.0.0.1:" + ports.get(NODES + i));
    }
    return lines;
  }

  /** Waits for a node of the shard with the given {@code raft_state}. */
  Node find(int shard, String state) throws Exception {
    List<Node> found = new ArrayList<>();
    Eventually.holds(
        "a node is " + state,
        () -> {
          for (Node node : nodes.subList(shard * SHARD_SIZE, (shard + 1) * SHARD_SIZE)) {
            if (node.ask("INFO raft").contains("raft_state:" + state)) {
              found.add(node);
            }
          }
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  static int slot(String key) {
    return CommandKeys.slotOf(key.getBytes(StandardCharsets.UTF_8));
  }

  /** Starts to import a key's slot and returns the id of the task. */
  static String beginMove(Node target, String key) throws IOException {
    String reply = target.ask("CLUSTER MIGRATION IMPORT " + slot(key) + " " + slot(key));
    assertEquals("$40|", reply.substring(0, 4), reply);
    return reply.substring(4, 44);
  }

  /** Waits for the end of a task and returns its status. */
  static String outcome(Node target, String id) throws Exception {
    String status = "CLUSTER MIGRATION STATUS ID " + id;
    Eventually.holds("the move ends", () -> !target.ask(status).contains("|copying|"));
    return target.ask(status);
  }

  /** Waits until a move has succeeded and every node names the new owner. */
  void finishMove(Node target, String key, String id) throws Exception {
    String status = outcome(target, id);
    assertTrue(status.contains("|completed|"), status);
    for (Node node : nodes) {
      if (node.port() != target.port()) {
        node.await("DEL {" + key + "}absent", ":" + target.port() + "|");
      }
    }
  }

  void move(Node target, String key) throws Exception {
    finishMove(target, key, beginMove(target, key));
  }

  @Override
  public void close() throws IOException {
    for (Node node : nodes) {
      node.client().close();
    }
    servers.parallelStream().forEach(DataMember::close);
  }
}
