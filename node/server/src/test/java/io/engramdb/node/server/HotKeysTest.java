package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HOTKEYS and CLUSTER SLOT-STATS. Errors and reply shapes are those of Redis 8.8.0. */
@Tag("long")
@Timeout(60)
@SharedFixture
class HotKeysTest {
  /** The slot of the key {@code a}. */
  private static final String STATS_OF_A = "CLUSTER SLOT-STATS SLOTSRANGE 15495 15495";

  @TempDir private static Path directory;
  private static LoneNode node;
  private static RespSocket client;

  @BeforeAll
  static void start() throws Exception {
    node = new LoneNode(directory, "--cluster-enabled", "yes");
    client = node.client;
    node.awaitReply("SET a 1", "+OK|"::equals);
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  @BeforeEach
  void reset() throws IOException {
    pipeline(client, "HOTKEYS STOP; HOTKEYS RESET; FLUSHALL; HELLO 2");
    enableSlotStats("no");
  }

  private static void enableSlotStats(String value) throws IOException {
    check(client, "CONFIG SET cluster-slot-stats-enabled '" + value + "'", "+OK|");
  }

  /** A reply without the lengths of its strings, and with N for each time. */
  private static String shape(String request) throws IOException {
    return client
        .ask(request)
        .replaceAll("\\$\\d+\\|", "")
        .replaceAll("(-us|-ms|-usec)\\|:[0-9]+", "$1|N");
  }

  @Test
  void aRunHasTheLifeCycleAndTheInfoSectionOfRedis() throws IOException {
    check(client, "HOTKEYS GET; HOTKEYS STOP; HOTKEYS RESET", "$-1|$-1|+OK|");
    assertEquals(Map.of(), node.info("hotkeys"));
    check(
        client,
        "HOTKEYS START METRICS 1 CPU; HOTKEYS START METRICS 1 CPU; HOTKEYS RESET",
        "+OK|-ERR hotkey tracking session already in progress|"
            + "-ERR hotkey tracking session in progress, stop tracking first|");
    assertEquals(
        Map.of("hotkeys-tracking-active", "1", "hotkeys-cmd-cpu-time", "0"), node.info("hotkeys"));
    assertTrue(node.number("memory", "mem_budget_temporary") > 1 << 20);

    check(client, "GET early; HOTKEYS STOP; GET late; HOTKEYS STOP", "$-1|+OK|$-1|$-1|");
    String stopped = client.ask("HOTKEYS GET");
    assertTrue(stopped.matches(".*by-cpu-time-us\\|\\*2\\|\\$5\\|early\\|:[1-9]\\d*\\|"), stopped);
    assertEquals("0", node.info("default").get("hotkeys-tracking-active"));
    check(client, "HOTKEYS GET; HOTKEYS RESET; HOTKEYS GET", stopped + "+OK|$-1|");
    assertTrue(node.number("memory", "mem_budget_temporary") < 1 << 20);
  }

  @Test
  void trafficIsCountedOnceAndDividedAmongTheKeys() throws IOException {
    pipeline(
        client,
        "HOTKEYS START METRICS 1 NET; SET a 12345; GET a; LPUSH a x; GET; PING; SPUBLISH ch x;"
            + " MGET {m}1 {m}1; MULTI; SET t 1; GET t; EXEC; BLPOP q 0.001;"
            + " EVAL \"return redis.call('get', KEYS[1])\" 1 lua; HELLO 3");
    assertEquals(
        "*1|%9|tracking-active|:1|sample-ratio|:1|selected-slots|*1|*2|:0|:16383|"
            + "all-commands-all-slots-us|N|net-bytes-all-commands-all-slots|:346|"
            + "collection-start-time-unix-ms|N|collection-duration-ms|N|total-net-bytes|:346|"
            + "by-net-bytes|*8|a|:164|lua|:75|t|:59|{m}1|:48|",
        shape("HOTKEYS GET"));
  }

  @Test
  void aBlockedCommandCountsWhenItIsServed() throws IOException {
    check(client, "HOTKEYS START METRICS 1 NET", "+OK|");
    try (RespSocket waiter = new RespSocket(node.port)) {
      waiter.send("BLPOP q 0\r\n");
      node.await("clients", fields -> fields.get("blocked_clients").equals("1"));
      check(client, "LPUSH q x", ":1|");
      assertEquals("*2|$1|q|$1|x|", waiter.reply());
    }
    checkContains(client, "HOTKEYS GET", "by-net-bytes|*2|$1|q|:" + (29 + 4 + 29 + 18) + "|");
  }

  @Test
  void slotsAndSamplingAddTheirTotals() throws IOException {
    String start = "HOTKEYS START METRICS 2 NET CPU SLOTS 3 15495 2 1 SAMPLE 2147483647";
    pipeline(client, start + "; GET a; GET b");
    assertEquals(
        "*1|*32|tracking-active|:1|sample-ratio|:2147483647|selected-slots|*2|*2|:1|:2|*1|:15495|"
            + "sampled-commands-selected-slots-us|N|all-commands-selected-slots-us|N|"
            + "all-commands-all-slots-us|N|net-bytes-sampled-commands-selected-slots|:0|"
            + "net-bytes-all-commands-selected-slots|:25|net-bytes-all-commands-all-slots|:50|"
            + "collection-start-time-unix-ms|N|collection-duration-ms|N|total-cpu-time-user-ms|N|"
            + "total-cpu-time-sys-ms|N|total-net-bytes|:0|by-cpu-time-us|*0|by-net-bytes|*0|",
        shape("HOTKEYS GET"));
  }

  @Test
  void aTimedRunEndsByItselfAndListsTheHottestKeysAndSlots() throws IOException {
    String start = "HOTKEYS START METRICS 1 NET COUNT 1 DURATION 1";
    pipeline(client, start + "; GET b; GET " + "{a}".repeat(1000));
    node.await("hotkeys", fields -> fields.get("hotkeys-tracking-active").equals("0"));
    String cut = "{a}".repeat(1000).substring(0, 1024) + "...";
    checkContains(client, "HOTKEYS GET", "by-net-bytes|*2|$1027|" + cut + "|:3027|");
    String slots = client.ask("KEYSTATS HOTSLOTS");
    assertTrue(slots.matches("\\*2.*\\|\\*4\\|:15495\\|:[1-9]\\d*\\|:3022\\|:5\\|.*"), slots);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          METRICS; METRICS parameter is required
          COUNT 1 METRICS 1 CPU; METRICS parameter is required
          METRICS 3 CPU NET X; METRICS count must be > 0 and <= 2
          METRICS 2 CPU; METRICS count does not match number of metric types provided
          METRICS 2 NET net; METRICS NET defined more than once!
          METRICS 1 MEM; METRICS no valid metrics passed. Supported: CPU|NET
          METRICS 1 CPU NET; syntax error
          METRICS 1 CPU COUNT 65; COUNT must be between 1 and 64
          METRICS 1 CPU DURATION 0; DURATION must be between 1 and 1000000
          METRICS 1 CPU SAMPLE 0; SAMPLE ratio must be positive
          METRICS 1 CPU SLOTS 0 1; SLOTS count must be between 1 and 16384
          METRICS 1 CPU SLOTS 2 1; not enough slot numbers provided
          METRICS 1 CPU SLOTS 1 16384; Invalid or out of range slot
          METRICS 1 CPU SLOTS 2 7 7; duplicate slot number
          METRICS 1 CPU SLOTS 1 7 SLOTS 1 8; SLOTS parameter already specified
          """)
  void wrongOptionsStartNothing(String options, String error) throws IOException {
    check(client, "HOTKEYS START " + options + "; HOTKEYS GET", "-ERR " + error + "|$-1|");
  }

  @Test
  void keyNamesNeedAccessToAllKeys() throws IOException {
    check(client, "ACL SETUSER some on nopass ~a* +@all", "+OK|");
    check(client, "ACL SETUSER reader on nopass %R~* +hotkeys +keystats", "+OK|");
    String refusal = "-NOPERM This command needs the permission to read all keys|";
    try (RespSocket other = new RespSocket(node.port)) {
      check(other, "AUTH some x; HOTKEYS GET; KEYSTATS BIGKEYS", "+OK|" + refusal + refusal);
      check(other, "KEYSTATS BIGSLOTS; KEYSTATS HOTSLOTS", "*0|*0|");
      check(other, "AUTH reader x; HOTKEYS GET; KEYSTATS BIGKEYS", "+OK|$-1|*0|");
    }
    checkContains(client, "EVAL \"return redis.call('hotkeys', 'get')\" 0", "not allowed");
  }

  @Test
  void slotsAreRankedByTheirKeysWithoutTheDirective() throws IOException {
    pipeline(client, "SET a 1; SET {a}b 1; SET b 1");
    assertEquals(
        "*3|*2|:15495|*2|key-count|:2|*2|:3300|*2|key-count|:1|*2|:0|*2|key-count|:0|",
        shape("CLUSTER SLOT-STATS ORDERBY KEY-COUNT LIMIT 3"));
    assertEquals(
        "*2|*2|:3299|*2|key-count|:0|*2|:3300|*2|key-count|:1|",
        shape("CLUSTER SLOT-STATS SLOTSRANGE 3299 3300"));
    client.ask("HELLO 3");
    assertEquals(
        "*1|*2|:0|%1|key-count|:0|", shape("CLUSTER SLOT-STATS ORDERBY key-count ASC LIMIT 1"));
  }

  @Test
  void theDirectiveAddsMemoryCpuAndTraffic() throws IOException {
    enableSlotStats("mem net CPU");
    checkContains(client, "CONFIG GET cluster-slot-stats*", "|yes|");
    pipeline(client, "SET a 12345; GET a; SPUBLISH {a} x; SET b " + "x".repeat(99));
    String memory = "key-count|:1|memory-bytes|" + client.ask("MEMORY USAGE a");
    // MEMORY USAGE has a key, too.
    long replyBytes = 5 + 11 + 4 + 5;
    String all = "cpu-usec|N|network-bytes-in|:119|network-bytes-out|:" + replyBytes + "|";
    assertEquals("*1|*2|:15495|*10|" + memory + all, shape(STATS_OF_A));
    checkContains(client, "CLUSTER SLOT-STATS ORDERBY MEMORY-BYTES LIMIT 1", "*1|*2|:3300|");
    checkContains(client, "CLUSTER SLOT-STATS ORDERBY NETWORK-BYTES-OUT LIMIT 1", "*1|*2|:15495|");
    check(client, "MULTI; " + STATS_OF_A + "; EXEC", "+OK|+QUEUED|*1|" + client.ask(STATS_OF_A));

    enableSlotStats("cpu");
    assertEquals("*1|*2|:15495|*4|key-count|:1|cpu-usec|N|", shape(STATS_OF_A));
    assertFalse(client.ask(STATS_OF_A).endsWith(":0|"));
    checkContains(client, "CONFIG RESETSTAT; " + STATS_OF_A, "cpu-usec|:0|");
    checkContains(
        client,
        "CONFIG SET cluster-slot-stats-enabled disk",
        "must be one of the following: no, yes, cpu, net, mem");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          SLOTSRANGE 0; unknown subcommand or wrong number of arguments for 'slot-stats'. Try \
          CLUSTER HELP.
          SLOTSRANGE 2 1; Start slot number 2 is greater than end slot number 1
          SLOTSRANGE 2 16384; Invalid or out of range slot
          ORDERBY CPU-USEC; Unrecognized sort metric for ORDERBY.
          ORDERBY KEY-COUNT ASC DESC; Multiple filters of the same type are disallowed.
          ORDERBY KEY-COUNT LIMIT 1 LIMIT 1; Multiple filters of the same type are disallowed.
          ORDERBY KEY-COUNT LIMIT 0; Limit has to lie in between 1 and 16384 (maximum number of \
          slots).
          ORDERBY KEY-COUNT LIMIT; syntax error
          """)
  void wrongSlotFiltersAreRefused(String filter, String error) throws IOException {
    check(client, "CLUSTER SLOT-STATS " + filter, "-ERR " + error + "|");
  }
}
