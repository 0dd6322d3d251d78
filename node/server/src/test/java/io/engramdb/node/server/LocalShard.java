package io.engramdb.node.server;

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
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;

/** Three data nodes of one shard in this JVM, with real disks and connections. */
@NullMarked
final class LocalShard implements AutoCloseable {
  static final int SIZE = 3;
  private final List<DataMember> servers = new ArrayList<>();
  private final List<RespSocket> clients = new ArrayList<>();

  /** Starts the nodes and waits until all of them serve. */
  void start(Path root) throws Exception {
    Set<Integer> free = new HashSet<>();
    while (free.size() < 2 * SIZE) {
      free.add(RatisLogCluster.newMember("any", Member.Role.DATA).port());
    }
    List<Integer> ports = List.copyOf(free);
    List<String> lines =
        new ArrayList<>(
            List.of(
                "bind 127.0.0.1",
                "log-create yes",
                "cluster-enabled no",
                "election-timeout-min-ms 1500",
                "election-timeout-max-ms 3000",
                "watchdog-timeout-ms 10000",
                "cluster-id " + "1".repeat(40),
                "shard-id " + "2".repeat(40)));
    for (int i = 0; i < SIZE; i++) {
      lines.add(
          "shard-member n%d zone=z%d role=data log=127.0.0.1:%d client=127.0.0.1:%d node-id=%040d"
              .formatted(i, i, ports.get(SIZE + i), ports.get(i), i));
    }
    Path file = Files.write(root.resolve("engram.conf"), lines);
    for (int i = 0; i < SIZE; i++) {
      Path directory = Files.createDirectory(root.resolve("n" + i));
      List<String> arguments =
          List.of(
              file.toString(),
              "--node-name",
              "n" + i,
              "--port",
              "" + ports.get(i),
              "--dir",
              directory.toString());
      servers.add(new DataMember(ServerArguments.load(arguments, Map.of())));
      servers.getLast().start();
      clients.add(new RespSocket(ports.get(i)));
    }
    RatisLogCluster.await(
        "a primary and two replicas",
        () -> inState("leading").size() == 1 && inState("following").size() == SIZE - 1);
  }

  /** Returns connections to the nodes whose {@code raft_state} is the given one. */
  List<RespSocket> inState(String state) {
    List<RespSocket> found = new ArrayList<>();
    for (RespSocket client : clients) {
      try {
        if (client.ask("INFO raft").contains("raft_state:" + state)) {
          found.add(client);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return found;
  }

  /** Blocks a node's shard thread until the returned semaphore is released. */
  Semaphore stall(RespSocket node) {
    Semaphore resume = new Semaphore(0);
    Semaphore stalled = new Semaphore(0);
    servers
        .get(clients.indexOf(node))
        .shard()
        .scheduler()
        .execute(
            () -> {
              stalled.release();
              resume.acquireUninterruptibly();
            });
    stalled.acquireUninterruptibly();
    return resume;
  }

  @Override
  public void close() throws IOException {
    for (RespSocket client : clients) {
      client.close();
    }
    servers.parallelStream().forEach(DataMember::close);
  }
}
