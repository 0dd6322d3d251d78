package io.engramdb.compat.oracle;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SharedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What COMMAND INFO says of every command that both servers have. Cluster clients route by it, and
 * redis-cli and proxies decide by its flags.
 */
@SharedCluster.Wants(SharedCluster.Kind.SINGLE)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("cluster")
class CommandInfoParityTest {
  private static final List<String> COLUMNS =
      List.of("name", "arity", "flags", "first key", "last key", "step", "categories", "tips");
  private static final int SUBCOMMANDS = 9;

  /** Columns that Redis 7.2 has changed, and of which commands (or container|subcommand). */
  private static final Map<String, Set<String>> CHANGED_IN_72 =
      Map.of(
          "arity", Set.of("command|getkeys", "command|getkeysandflags", "zrank", "zrevrank"),
          "flags", Set.of("blmove", "blpop", "brpop", "brpoplpush", "bzpopmax", "bzpopmin", "wait"),
          "tips",
              Set.of(
                  "acl|deluser",
                  "acl|save",
                  "acl|setuser",
                  "client|setname",
                  "config|resetstat",
                  "config|rewrite",
                  "latency|reset",
                  "msetnx",
                  "randomkey",
                  "scan"));

  /**
   * Redis 7.2 answers them while it loads, from a file. A node of ours does not know then who has
   * the slots, and clients would take an empty answer for an empty cluster.
   */
  private static final Set<String> NOT_WHILE_LOADING = Set.of("cluster|shards", "cluster|slots");

  @Test
  void commandsWeHaveAreDescribedAsRedisDescribesThem(Cluster cluster) throws IOException {
    Map<String, List<Reply>> theirs = new TreeMap<>();
    Map<String, List<Reply>> ours = new TreeMap<>();
    try (RedisServer redis = RedisServer.start();
        RespClient client = redis.connect()) {
      collect(client.call("COMMAND").items(), theirs);
    }
    try (RespClient client = cluster.connectPrimary()) {
      collect(client.call("COMMAND").items(), ours);
    }
    List<String> differences = new ArrayList<>();
    for (String name : theirs.keySet()) {
      if (!ours.containsKey(name)) {
        differences.add("missing: " + name);
      }
    }
    List<String> onlyOurs = new ArrayList<>();
    ours.forEach(
        (name, our) -> {
          List<Reply> their = theirs.get(name);
          if (their == null) {
            onlyOurs.add(name);
          } else {
            compare(name, their, our, differences);
          }
        });
    System.out.printf(
        "COMMAND INFO: %d of redis-server's %d rows compared; not in this redis-server: %s%n",
        ours.size() - onlyOurs.size(), theirs.size(), onlyOurs);
    if (!differences.isEmpty()) {
      throw new AssertionError(String.join("\n", differences));
    }
  }

  private static void collect(List<Reply> rows, Map<String, List<Reply>> into) {
    for (Reply row : rows) {
      List<Reply> columns = row.items();
      into.put(columns.getFirst().text(), columns);
      if (columns.size() > SUBCOMMANDS) {
        collect(columns.get(SUBCOMMANDS).items(), into);
      }
    }
  }

  private static void compare(
      String name, List<Reply> their, List<Reply> our, List<String> differences) {
    for (int i = 0; i < COLUMNS.size(); i++) {
      String theirText = canonical(their.get(i));
      String ourText = canonical(our.get(i));
      if (!theirText.equals(ourText) && !mayDiffer(name, COLUMNS.get(i))) {
        differences.add(
            "%s, %s: redis %s, engram %s".formatted(name, COLUMNS.get(i), theirText, ourText));
      }
    }
  }

  private static boolean mayDiffer(String name, String column) {
    if (column.equals("flags") && NOT_WHILE_LOADING.contains(name)) {
      return true;
    }
    return RedisServer.isBefore72() && CHANGED_IN_72.getOrDefault(column, Set.of()).contains(name);
  }

  /** Flags and categories are sets. */
  private static String canonical(Reply reply) {
    return reply instanceof Reply.Many ? "" + new TreeSet<>(reply.texts()) : reply.text();
  }
}
