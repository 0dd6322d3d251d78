package io.engramdb.node.server;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.rdb.StockRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * Three shards of a real Valkey, of which the first has a replica. The default user may do
 * everything. The user {@link #APPLICATION} lacks MemoryDB's restricted commands, and all others
 * that are marked as dangerous, such as INFO and CLIENT PAUSE.
 */
final class ValkeyCluster implements AutoCloseable {
  static final String APPLICATION = "app:sesame@";

  /** A hash tag of each shard. */
  static final List<String> TAGS = List.of("{b}", "{c}", "{a}");

  private static final int[] FIRST_SLOTS = {0, 5461, 10_923, 16_384};

  /** The primaries, and then the replica. */
  private final List<StockRedis> nodes = new ArrayList<>();

  ValkeyCluster(Path directory) throws Exception {
    String program = System.getenv("VALKEY_SERVER");
    Assumptions.assumeTrue(program != null, "VALKEY_SERVER does not name a Valkey 9");
    try {
      for (int i = 0; i <= TAGS.size(); i++) {
        nodes.add(
            StockRedis.start(
                program,
                Files.createDirectories(directory.resolve("valkey" + i)),
                ("--cluster-enabled yes --cluster-node-timeout 5000 --repl-diskless-sync-delay 0"
                        + " --notify-keyspace-events AE")
                    .split(" ", -1)));
        nodes.get(i).call("ACL SETUSER app on >sesame ~* &* +@all -@dangerous".split(" ", -1));
      }
      join();
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  private void join() throws Exception {
    for (int i = 0; i < TAGS.size(); i++) {
      String last = "" + (FIRST_SLOTS[i + 1] - 1);
      nodes.get(i).call("CLUSTER", "ADDSLOTSRANGE", "" + FIRST_SLOTS[i], last);
      nodes.get(i).call("CLUSTER", "SET-CONFIG-EPOCH", "" + (i + 1));
    }
    for (int i = 0; i < nodes.size(); i++) {
      for (StockRedis other : nodes.subList(0, i)) {
        nodes.get(i).call("CLUSTER", "MEET", "127.0.0.1", "" + other.port());
      }
    }
    for (StockRedis node : nodes) {
      await(node, "CLUSTER INFO", "cluster_state:ok");
    }
    StockRedis replica = nodes.getLast();
    replica.call("CLUSTER", "REPLICATE", nodes.getFirst().call("CLUSTER", "MYID"));
    await(replica, "INFO replication", "master_link_status:up");
  }

  private static void await(StockRedis node, String command, String part) throws Exception {
    Eventually.holds(part, () -> node.call(command.split(" ", -1)).contains(part));
  }

  StockRedis primary(int shard) {
    return nodes.get(shard);
  }

  /** The primary that had a slot at the start. */
  StockRedis holder(int slot) {
    return primary(slot < FIRST_SLOTS[1] ? 0 : slot < FIRST_SLOTS[2] ? 1 : 2);
  }

  /** Kills the first primary, and promotes its replica. */
  void failOver() throws Exception {
    nodes.getFirst().close();
    nodes.set(0, nodes.removeLast());
    nodes.getFirst().call("CLUSTER", "FAILOVER", "TAKEOVER");
    await(nodes.getFirst(), "INFO replication", "role:master");
  }

  /** Moves the slot of a key, as {@code valkey-cli --cluster reshard} does. */
  void move(String key, int from, int to) throws IOException {
    StockRedis source = primary(from);
    StockRedis target = primary(to);
    String slot = source.call("CLUSTER", "KEYSLOT", key);
    String owner = target.call("CLUSTER", "MYID");
    target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.call("CLUSTER", "MYID"));
    source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", owner);
    for (String each : source.call("CLUSTER", "GETKEYSINSLOT", slot, "99").strip().split(" ", -1)) {
      source.call("MIGRATE", "127.0.0.1", "" + target.port(), each, "0", "10000");
    }
    target.call("CLUSTER", "SETSLOT", slot, "NODE", owner);
    source.call("CLUSTER", "SETSLOT", slot, "NODE", owner);
  }

  @Override
  public void close() throws IOException {
    for (StockRedis node : nodes) {
      node.close();
    }
  }
}
