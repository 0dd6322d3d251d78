package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The largest keys through restarts, flash and slot moves, and all rankings on the endpoint. */
@Tag("long")
@Timeout(120)
class KeyStatsTest {
  private static final Pattern ENTRY = Pattern.compile("\\*4\\|\\$\\d+\\|([^|]*)\\|");

  @TempDir Path directory;

  private static List<String> largest(RespSocket client, int count) throws IOException {
    String reply = client.ask("KEYSTATS BIGKEYS " + count);
    assertTrue(reply.startsWith("*"), reply);
    return ENTRY.matcher(reply).results().map(match -> match.group(1)).toList();
  }

  private static String text(int kilobytes) {
    return "x".repeat(kilobytes << 10);
  }

  @Test
  void everyTypeIsRankedAfterARestartAndAfterChanges() throws Exception {
    List<String> all = List.of("bloom", "json", "stream", "zset", "set", "list", "hash", "string");
    String[] options = {"--enable-debug-command", "yes"};
    try (LoneNode node = new LoneNode(directory, options)) {
      node.awaitReply("BF.RESERVE bloom 0.01 100000", "+OK|"::equals);
      pipeline(
          node.client,
          String.join(
              "; ",
              "DEBUG POPULATE 50000",
              "JSON.SET json $ '\"" + text(60) + "\"'",
              "XADD stream * f " + text(40),
              "ZADD zset 1 " + text(30),
              "SADD set " + text(20),
              "RPUSH list " + text(10),
              "HSET hash f " + text(5),
              "SELECT 3",
              "SET string " + text(1)));
      assertEquals(all, largest(node.client, 8));
      check(node.client, "SAVE", "+OK|");
    }
    try (LoneNode node = new LoneNode(directory, options)) {
      RespSocket client = node.client;
      assertEquals(all, largest(client, 8));
      String json = "$4|json|" + client.ask("MEMORY USAGE json") + "$9|ReJSON-RL|:0|";
      checkContains(client, "KEYSTATS BIGKEYS", json);
      checkContains(client, "KEYSTATS BIGKEYS", "$6|string|:3|");

      pipeline(
          client,
          "DEBUG SET-ACTIVE-EXPIRE 0; DEL bloom; JSON.SET json $ 1; RENAME set renamed;"
              + " PEXPIRE zset 1; HPEXPIRE hash 1 FIELDS 1 f; BLPOP pause 0.02");
      assertEquals(List.of("stream", "renamed", "list", "string"), largest(client, 4));
      check(client, "FLUSHALL; KEYSTATS BIGKEYS; KEYSTATS BIGSLOTS", "+OK|*0|*0|");
      check(client, "KEYSTATS BIGKEYS 0", "-ERR count must be between 1 and 1000|");
      checkContains(client, "MULTI; KEYSTATS BIGKEYS; DISCARD", "not allowed inside a trans");
      checkContains(client, "CLUSTER SLOT-STATS SLOTSRANGE 0 1", "cluster support disabled");
    }
  }

  @Test
  void aRequestSeesTheWritesThatPrecedeItWhileOthersScanOrLeave() throws Exception {
    try (LoneNode node = new LoneNode(directory, "--enable-debug-command", "yes");
        RespSocket busy = new RespSocket(node.port)) {
      check(node.client, "DEBUG POPULATE 200000", "+OK|");
      busy.send("KEYSTATS BIGKEYS 1\r\n".repeat(10));
      for (int i = 1; i <= 5; i++) {
        try (RespSocket leaving = new RespSocket(node.port)) {
          leaving.send("KEYSTATS BIGKEYS\r\n");
          check(node.client, "SET large" + i + " " + text(i), "+OK|");
        }
        assertEquals(List.of("large" + i), largest(node.client, 1));
      }
      for (int i = 0; i < 10; i++) {
        assertTrue(busy.reply().startsWith("*1|*4|"));
      }
    }
  }

  @Test
  void valuesOnFlashAreRankedWithoutBeingRead() throws Exception {
    try (LoneNode node = new LoneNode(directory, "--flash-size", "64mb", "--maxmemory", "2mb")) {
      check(node.client, "SET cold " + text(30), "+OK|");
      for (int i = 0; i < 1000; i += 2) {
        check(node.client, "MSET k" + i + " " + text(8) + " k" + (i + 1) + " " + text(8), "+OK|");
      }
      assertTrue(node.number("flash", "tier_flash_items") > 700);
      assertEquals(1000, largest(node.client, 1000).size());
      assertEquals(List.of("cold"), largest(node.client, 1));
      assertEquals(0, node.number("flash", "flash_reads"));
    }
  }

  @Test
  void theEndpointMergesTheShardsAndASlotMovesWithItsSizeButNotItsTraffic() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2)) {
      cluster.startShards("0-8191", "8192-16383");
      RespSocket endpoint = cluster.endpoint(0);
      RespSocket first = cluster.direct(0);
      RespSocket second = cluster.direct(1);
      check(second, "CONFIG SET cluster-slot-stats-enabled yes", "+OK|");
      check(endpoint, "HOTKEYS GET; HOTKEYS START METRICS 1 NET", "$-1|+OK|");
      pipeline(endpoint, "SET a " + text(3) + "; SET b " + text(2) + "; SET {a}c " + text(1));
      assertEquals(List.of("a", "b"), largest(endpoint, 2));
      checkContains(endpoint, "KEYSTATS BIGSLOTS 1", "*1|*3|:15495|");
      checkContains(endpoint, "KEYSTATS HOTSLOTS", "*2|*4|");
      check(endpoint, "EXPIRE {a}c 1000", ":1|");
      String expiring = ":2|" + endpoint.ask("MEMORY USAGE {a}c") + "*4|:3300|";
      checkContains(endpoint, "KEYSTATS BIGSLOTS 16384 WITHEXPIRING", expiring);
      checkContains(first, "KEYSTATS BIGSLOTS 1 WITHEXPIRING", ":1|:0|");
      checkContains(first, "KEYSTATS BIGSLOTS 16385 WITHEXPIRING", "between 1 and 16384");
      String both = endpoint.ask("HOTKEYS GET");
      assertTrue(both.startsWith("*2|") && both.contains("|a|") && both.contains("|b|"), both);

      check(endpoint, "HOTKEYS STOP", "+OK|");
      check(first, "HOTKEYS RESET", "+OK|");
      check(endpoint, "HOTKEYS GET", second.ask("HOTKEYS GET"));
      String start = "HOTKEYS START METRICS 1 CPU SLOTS 1 15495";
      check(endpoint, start, "-ERR SLOTS parameter cannot be used in non-cluster mode|");
      check(first, start, "-ERR slot 15495 not handled by this node|");

      cluster.move("a", 0);
      assertEquals(List.of("a", "b", "{a}c"), largest(first, 9));
      assertEquals(List.of(), largest(second, 9));
      assertEquals(List.of("a", "b", "{a}c"), largest(endpoint, 9));
      cluster.move("a", 1);
      checkContains(second, "CLUSTER SLOT-STATS ORDERBY MEMORY-BYTES LIMIT 1", ":15495|");
      checkContains(second, "CLUSTER SLOT-STATS SLOTSRANGE 15495 15495", "bytes-in|:0|");
    }
  }
}
