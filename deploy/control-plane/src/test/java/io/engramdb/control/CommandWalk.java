package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Parameter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Sends every command of a server's table as an application: alone, in a transaction and from a
 * script. An administrative command must be listed here, with arguments that would take effect.
 */
@NullMarked
final class CommandWalk {
  private static final String REFUSAL = "in a managed cluster";

  private static final String REFUSED =
      """
      acl deluser engram_admin; acl deluser app; acl load; acl save; acl setuser engram_admin off
      acl setuser default on nopass ~* +@all; acl setuser app nopass; acl setuser new on nopass
      config set maxmemory-policy allkeys-random; config set hz 11 slowlog-max-len 1
      config set lua-time-limit 1; config set lazyfree-lazy-expire no; config rewrite
      bgsave cancel
      ft.config set timeout 1; debug sleep 100; shutdown nosave; replicaof 127.0.0.1 %PORT%
      slaveof 127.0.0.1 %PORT%; module load x; module loadex x; module unload search
      engram add %NODE%; engram remove %NODE%; engram replace %NODE% new; engram forget %SHARD%
      cluster migration import 16383 16383; cluster migration cancel all
      cluster migration release 0 %SHARD% move; cluster migration reclaim move
      cluster migration taken move; cluster addslots 1; cluster addslotsrange 1 2; cluster bumpepoch
      cluster delslots 1; cluster delslotsrange 1 2; cluster failover; cluster flushslots
      cluster forget %SHARD%; cluster meet 127.0.0.1 %PORT%; cluster replicate %SHARD%
      cluster reset hard; cluster saveconfig; cluster set-config-epoch 1; cluster setslot 1 stable
      cluster migrateslots slotsrange 1 1 node %SHARD%; cluster cancelslotmigrations
      regions set x; regions leave group 1; regions status; regions export 1 0 0
      regions digest 1 0 0; regions conflicts 1
      """;

  private static final String ALLOWED =
      """
      acl dryrun default ping; acl getuser engram_admin; acl list; acl log reset; acl users
      bgrewriteaof; bgsave; save; lastsave; role; failover; monitor; sync; psync ? -1
      replconf listening-port 1; client kill user engram_admin; client kill type normal
      client list; client no-evict on; client pause 1; client unblock 1; client unpause
      client hold-expiry on
      cluster count-failure-reports x; cluster replicas x; cluster slaves x
      cluster getslotmigrations
      cluster migration status all; cluster flushslot 1; config get *; config resetstat
      config set notify-keyspace-events Egx; config set maxmemory-policy volatile-ttl
      ft.config set default_dialect 2; engram admin; engram archive; engram config; engram members
      engram status
      latency doctor; latency graph command; latency histogram; latency history command
      latency latest; latency reset; module list; pfdebug encoding k; pfselftest
      hotkeys start metrics 1 cpu; hotkeys get; hotkeys stop; hotkeys reset
      keystats bigkeys; keystats bigslots; keystats hotslots
      commandlog get 1 slow; commandlog len slow; commandlog reset slow
      slowlog get; slowlog len; slowlog reset; flushall; flushdb; function flush; script flush
      """;

  /** A request, and whether a managed cluster must refuse it. */
  private record Request(List<String> words, boolean refused) {}

  private final List<Request> requests = new ArrayList<>();

  /** Reads the command table, and the names that the arguments need, from a node. */
  CommandWalk(Endpoint node) throws IOException {
    Map<String, String> names = new TreeMap<>(Map.of("%PORT%", Integer.toString(node.port())));
    List<Reply> table;
    try (RespClient client = RespClient.connect(node)) {
      names.put("%NODE%", client.call("CONFIG", "GET", "node-name").texts().getLast());
      names.put("%SHARD%", client.call("CLUSTER", "MYSHARDID").text());
      table = client.call("COMMAND").items();
    }
    parse(REFUSED, names).forEach(words -> requests.add(new Request(words, true)));
    parse(ALLOWED, names).forEach(words -> requests.add(new Request(words, false)));
    table.forEach(this::addUnlessListed);
    for (Parameter row : ConfigTable.standard().rows()) {
      if (row.access() != Parameter.Access.APPLICATIONS) {
        requests.add(new Request(List.of("config", "set", row.name(), "1"), true));
      }
    }
  }

  private static List<List<String>> parse(String text, Map<String, String> names) {
    return Stream.of(text.strip().split("[;\n] *", -1))
        .map(
            line ->
                Stream.of(line.split(" ", -1)).map(word -> names.getOrDefault(word, word)).toList())
        .toList();
  }

  /** Takes a row of COMMAND: name, arity, flags, three key positions, categories and so on. */
  private void addUnlessListed(Reply row) {
    List<Reply> columns = row.items();
    List<Reply> subcommands = columns.get(9).items();
    subcommands.forEach(this::addUnlessListed);
    List<String> name = List.of(columns.getFirst().text().split("\\|", -1));
    if (!subcommands.isEmpty()
        || requests.stream().anyMatch(each -> Collections.indexOfSubList(each.words, name) == 0)) {
      return;
    }
    Set<String> categories = Set.copyOf(columns.get(6).texts());
    assertTrue(!categories.contains("@admin"), name + " needs effective arguments in this class");
    List<String> words = new ArrayList<>(name);
    while (words.size() < Math.abs(columns.get(1).number())) {
      words.add("1");
    }
    if (categories.contains("@blocking")) {
      words.set(words.size() - 1, "0.01");
    }
    requests.add(new Request(words, false));
  }

  /**
   * Sends all requests to a port.
   *
   * @param servesAll false for a port that does not know most commands
   */
  void run(Endpoint port, boolean servesAll) throws IOException {
    assertTrue(requests.size() > 400, "the walk misses commands");
    for (Request request : requests) {
      String alone = lastReply(port, List.of(request.words));
      if (servesAll) {
        assertEquals(request.refused, alone.contains(REFUSAL), request + ": " + alone);
      }
      List<String> script =
          new ArrayList<>(List.of("EVAL", "return redis.call(unpack(ARGV))", "0"));
      script.addAll(request.words);
      List<List<String>> transaction = List.of(List.of("MULTI"), request.words, List.of("EXEC"));
      for (String reply :
          List.of(alone, lastReply(port, transaction), lastReply(port, List.of(script)))) {
        assertTrue(!request.refused || reply.startsWith("-"), request + ": " + reply);
      }
    }
  }

  /** Uses a new connection, because a command may change or end its own. */
  private static String lastReply(Endpoint port, List<List<String>> commands) throws IOException {
    try (RespClient client = RespClient.connect(port, Duration.ofSeconds(60))) {
      String reply = "";
      for (List<String> command : commands) {
        client.send(command.toArray(String[]::new));
        client.flush();
        if (command.getFirst().matches("p?sync")) {
          // The reply is a stream without RESP framing.
          return "";
        }
        reply = client.receive().toString();
        if (command.getFirst().equals("quit")) {
          break;
        }
      }
      return reply;
    }
  }
}
