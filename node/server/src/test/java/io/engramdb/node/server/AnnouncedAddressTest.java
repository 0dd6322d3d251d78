package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients are told announced addresses. Nothing listens there, so nodes must not use them. */
@NullMarked
@Tag("cluster")
class AnnouncedAddressTest {
  private static final List<Integer> FIRST_SHARD = List.of(0, 1, 2);

  /** The only member of the second shard. */
  private static final int REMOTE = 3;

  @TempDir Path root;
  private final Map<Integer, DataMember> nodes = new HashMap<>();
  private MemberArguments members;

  @AfterEach
  void stop() {
    nodes.values().parallelStream().forEach(DataMember::close);
  }

  @Test
  @Tag("long")
  void everyNodeOfEveryShardShowsCurrentAddresses() throws Exception {
    members = new MemberArguments(root, Collections.nCopies(4, "127.0.0.1"));
    for (int node = 0; node <= REMOTE; node++) {
      start(node);
    }
    for (int node = 0; node <= REMOTE; node++) {
      expect(node, "CLUSTER INFO", "cluster_state:ok");
      expect(
          node,
          "CONFIG SET cluster-announce-ip 127.0.9.# cluster-announce-port 900# cluster-announce-hostname n#.test"
              .replace("#", "" + node),
          "+OK");
    }
    checkTopology();
    int primary = 0;
    while (!ask(primary, "CLUSTER NODES").contains("myself,master")) {
      primary++;
    }
    int replica = (primary + 1) % FIRST_SHARD.size();
    checkRedirects(primary, replica);
    expect(replica, "INFO replication", of(primary, "master_host:127.0.9.#\r\nmaster_port:900#"));
    expect(replica, "ROLE", of(primary, "|127.0.9.#|:900#|"));
    expect(primary, "INFO replication", of(replica, "ip=127.0.9.#,port=900#,"));
    expect(replica, "CONFIG SET replica-announce-ip 127.0.8.1 replica-announce-port 77", "+OK");
    expect(primary, "ROLE", "|127.0.8.1|$2|77|");

    expect(primary, "SET foo moved", "+OK");
    expect(REMOTE, "CLUSTER MIGRATION IMPORT 12182 12182", "$40|");
    expect(REMOTE, "GET foo", "$5|moved|");
    expect(primary, "GET foo", "-MOVED 12182 127.0.9.3:9003|");
    checkMove(replica, primary);
  }

  private void checkTopology() throws IOException {
    for (int asked : nodes.keySet()) {
      for (int node : nodes.keySet()) {
        expect(
            asked,
            "CLUSTER NODES",
            of(node, " 127.0.9.#:900#@" + members.logPorts[node] + ",n#.test "));
        expect(asked, "CLUSTER SLOTS", of(node, "|127.0.9.#|:900#|"));
        expect(
            asked,
            "CLUSTER SHARDS",
            of(
                node,
                "port|:900#|$2|ip|$9|127.0.9.#|$8|endpoint|$9|127.0.9.#|$8|hostname|$7|n#.test|"));
      }
    }
  }

  private void checkRedirects(int primary, int replica) throws IOException {
    for (int asked : List.of(replica, REMOTE)) {
      expect(asked, "CONFIG SET cluster-preferred-endpoint-type hostname", "+OK");
      expect(asked, "SET foo 1", of(primary, "-MOVED 12182 n#.test:900#|"));
      for (int node : nodes.keySet()) {
        expect(asked, "CLUSTER SLOTS", of(node, "|n#.test|:900#|"));
      }
      expect(asked, "CONFIG SET cluster-preferred-endpoint-type unknown-endpoint", "+OK");
      expect(asked, "SET foo 1", of(primary, "-MOVED 12182 :900#|"));
      expect(asked, "CONFIG SET cluster-preferred-endpoint-type ip", "+OK");
      expect(asked, "SET foo 1", of(primary, "-MOVED 12182 127.0.9.#:900#|"));
    }
  }

  /** Restarts a replica on ports that only its own file names. */
  private void checkMove(int replica, int primary) throws Exception {
    expect(replica, "CONFIG SET cluster-announce-ip \"\" cluster-announce-port 0", "+OK");
    expect(REMOTE, "CLUSTER NODES", " 127.0.0.1:" + members.clientPorts[replica] + "@");
    nodes.remove(replica).close();
    members.assignNewPorts(replica);
    start(replica);
    String address = "127.0.0.1:" + members.clientPorts[replica];
    for (int asked : nodes.keySet()) {
      expect(asked, "CLUSTER NODES", address + "@" + members.logPorts[replica]);
    }
    expect(primary, "ENGRAM MEMBERS", address);
    expect(replica, "INFO raft", "raft_state:following");
    expect(replica, "CLUSTER NODES", of(primary, "127.0.9.#:900#@"));
    expect(replica, "GET foo", "-MOVED 12182 127.0.9.3:9003|");
  }

  @Test
  void aSourceListsTheAddressThatItsReplicaAnnounces() throws Exception {
    try (LoneNode source = new LoneNode(Files.createDirectory(root.resolve("source")));
        LoneNode replica = new LoneNode(Files.createDirectory(root.resolve("replica")))) {
      for (String command :
          List.of(
              "CONFIG SET replica-announce-ip",
              "CONFIG SET cluster-announce-ip",
              "REPLCONF ip-address")) {
        for (String host : List.of("a,b", "\"a b\"", "\"a\\r\\nb\"", "a".repeat(256))) {
          assertTrue(source.client.ask(command + " " + host).contains("must be an IP address"));
        }
      }
      assertEquals(
          "+OK|",
          replica.client.ask("CONFIG SET replica-announce-ip nat.test replica-announce-port 77"));
      assertEquals("+OK|", replica.client.ask("REPLICAOF 127.0.0.1 " + source.port));
      source.awaitReply("INFO replication", reply -> reply.contains("ip=nat.test,port=77,"));
    }
  }

  @Test
  void theAnnouncedPortMatchesTheModeAndTheProtocol() throws Exception {
    String cluster = "--cluster-enabled yes --cluster-announce-port 1 --replica-announce-port 3 ";
    String both = cluster + "--cluster-announce-tls-port 2 ";
    assertEquals(1, announcedPort(both + "--port 7000"));
    assertEquals(1, announcedPort(both + "--port 7000 --tls-port 7001"));
    assertEquals(2, announcedPort(both + "--port 7001 --tls-port 7000"));
    assertEquals(1, announcedPort(cluster + "--port 0 --tls-port 7000"));
    assertEquals(7000, announcedPort(cluster + "--port 7001 --tls-port 7000"));
    assertEquals(3, announcedPort("--cluster-announce-port 1 --replica-announce-port 3"));
  }

  private static int announcedPort(String flags) throws Exception {
    String all = flags + " --tls-cert-file unread --tls-key-file unread --tls-ca-cert-file unread";
    Configuration configuration = ServerArguments.load(List.of(all.split(" ", -1)), Map.of());
    return AnnounceSettings.endpoints(configuration, new Endpoint("127.0.0.1", 7000))
        .announced()
        .port();
  }

  private void start(int node) throws Exception {
    boolean remote = node == REMOTE;
    List<String> arguments =
        members.of(
            node,
            remote ? List.of(REMOTE) : FIRST_SHARD,
            "cluster-enabled yes",
            "cluster-slots " + (remote ? "0-99" : "100-16383"),
            "cluster-peers 127.0.0.1:" + members.logPorts[remote ? 0 : REMOTE]);
    nodes.put(node, new DataMember(ServerArguments.load(arguments, Map.of())));
    nodes.get(node).start();
  }

  private static String of(int node, String template) {
    return template.replace("#", Integer.toString(node));
  }

  private String ask(int node, String command) throws IOException {
    try (RespSocket client = new RespSocket(members.clientPorts[node])) {
      return client.ask(command);
    }
  }

  /** Waits until the reply contains the text; addresses spread asynchronously. */
  private void expect(int node, String command, String text) throws IOException {
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    for (String reply = ask(node, command); !reply.contains(text); reply = ask(node, command)) {
      assertTrue(System.nanoTime() < deadlineNs, command + " lacks " + text + " in " + reply);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }
}
