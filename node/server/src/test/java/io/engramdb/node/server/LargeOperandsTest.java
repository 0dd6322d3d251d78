package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.pipeline;
import static io.engramdb.node.server.Pipelines.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gathered commands on large values. Database 1 lives on one shard, and shows the right replies,
 * values and events. In database 0, node 0 has the tag b, node 1 has c, and node 2 has a and d.
 */
@NullMarked
@SharedFixture
@Tag("cluster")
class LargeOperandsTest {
  private static final long HEAP_BYTES = 96 << 20;

  /** So many padded members exceed the size limit. */
  private static final int HUGE = 4_000;

  /** Runs a command for each number of a range: # is the number, and @ adds 1,000 bytes to it. */
  private static final String FILL =
      """
      for i = tonumber(ARGV[1]), tonumber(ARGV[2]) - 1 do
        local words = {}
        for w = 4, #ARGV do
          local word = ARGV[w]:gsub('#', tostring(i))
          if word == '@' then
            word = tostring(i)
            for part = 1, 25 do word = word .. redis.sha1hex(i .. ':' .. part) end
          end
          words[w - 3] = word
        end
        redis.call(ARGV[3], KEYS[1], unpack(words))
      end
      """;

  private static final String DIGEST =
      """
      local key = KEYS[1]
      local kind, all = redis.call('TYPE', key).ok, {}
      if kind == 'set' then all = redis.call('SORT_RO', key, 'ALPHA')
      elseif kind == 'zset' then all = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
      elseif kind == 'list' then all = redis.call('LRANGE', key, 0, -1)
      elseif kind == 'string' then all = {redis.call('GET', key)} end
      return {kind, #all, redis.call('EXPIRETIME', key), redis.sha1hex(table.concat(all, ' '))}
      """;

  private static TestCluster cluster;

  private final RespSocket across = cluster.endpoint(0);
  private final RespSocket inPlace = cluster.endpoint(1);
  private final RespSocket events = cluster.endpoint(0);

  LargeOperandsTest() throws IOException {
    check(inPlace, "FLUSHALL; SELECT 1; CONFIG SET notify-keyspace-events KAmnoc", "+OK|+OK|+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 3, HEAP_BYTES);
    cluster.startShards("0-5460", "5461-10922", "10923-16383");
    cluster.awaitLatestVersion();
  }

  @AfterEach
  void disconnect() throws IOException {
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private void fill(String key, int from, int to, String command) throws IOException {
    for (RespSocket client : List.of(across, inPlace)) {
      List<String> words = new ArrayList<>(List.of("EVAL", FILL, "1", key, "" + from, "" + to));
      words.addAll(List.of(command.split(" ")));
      client.send(request(words.toArray(String[]::new)));
      assertEquals("$-1|", client.reply());
    }
  }

  /** Compares the replies and events of each command, and then the value of a key. */
  private void compare(String key, String... commands) throws IOException {
    for (String command : commands) {
      events.ask("PSUBSCRIBE __keyspace@*");
      assertEquals(replyOf(inPlace, command), replyOf(across, command), command);
      List<String> seen = takeEvents();
      assertEquals(ofDatabase(1, seen), ofDatabase(0, seen), command);
      assertEquals(digest(inPlace, key), digest(across, key), command);
    }
  }

  private static String replyOf(RespSocket client, String command) throws IOException {
    String reply = pipeline(client, command);
    assertFalse(reply.contains("OOM"), command + ": " + reply);
    return command.matches("S(INTER|DIFF) .*")
        ? Stream.of(reply.split("\\|")).sorted().toList().toString()
        : reply;
  }

  private static String digest(RespSocket client, String key) throws IOException {
    client.send(request("EVAL", DIGEST, "1", key));
    return client.reply();
  }

  /** A miss on each shard marks the end of its events. */
  private List<String> takeEvents() throws IOException {
    pipeline(across, "GET {a}end; GET {b}end; GET {c}end");
    List<String> seen = new ArrayList<>();
    for (int ends = 0; ends < 3; ) {
      String event = events.reply();
      if (event.contains("}end|")) {
        ends++;
      } else {
        seen.add(event);
      }
    }
    events.ask("PUNSUBSCRIBE");
    return seen;
  }

  /** Only the events of one key have an order. */
  private static List<String> ofDatabase(int database, List<String> seen) {
    return seen.stream()
        .filter(event -> event.contains("@" + database + "__:"))
        .map(event -> event.replaceFirst(".*?__:", ""))
        .sorted(Comparator.comparing(event -> event.substring(0, event.indexOf('|'))))
        .toList();
  }

  @Test
  void aSmallSetMeetsHugeOnes() throws Exception {
    fill("a", 0, HUGE, "ZADD #.1 @");
    fill("d", 0, HUGE, "SADD @");
    fill("b", -5, 15, "SADD @");
    assertEquals(
        "-OOM the request is too large for a transaction across shards: the size limit is 3145728"
            + " bytes (1/32 of the heap, at most 32 MiB)|",
        across.ask("RENAME a c"));
    checkContains(across, "SUNION b d", "-OOM the request is too large");
    compare(
        "c",
        "ZINTERSTORE c 2 b a WEIGHTS 0 1",
        "ZINTER 3 a d b AGGREGATE MAX WITHSCORES",
        "ZDIFFSTORE c 2 b a",
        "SINTERSTORE c d b",
        "SDIFF b none d",
        "SINTERCARD 2 d b LIMIT 3",
        "SINTER b a",
        "SINTERSTORE c d none",
        "ZINTER 2 a b WEIGHTS 1",
        "MULTI; ZREMRANGEBYRANK a 0 3; ZINTERSTORE c 2 a b; ZINTERCARD 2 a d; EXEC");
    compare("d", "SINTERSTORE d d b");
    compare("a", "SINTERSTORE a d b");
  }

  @Test
  void hugeSetsHaveASmallResult() throws Exception {
    fill("a", 0, HUGE, "SADD @");
    fill("d", HUGE - 5, 2 * HUGE, "ZADD # @");
    fill("b", 5, HUGE + 5, "SADD @");
    compare(
        "c",
        "ZINTERSTORE c 2 a d",
        "ZINTERSTORE c 2 b d",
        "SDIFFSTORE c a b",
        "SDIFFSTORE c a a",
        "SINTERCARD 2 a b",
        "SINTERCARD 2 a b LIMIT 700");
  }

  @Test
  void aHugeSourceIsUpdatedInPlace() throws Exception {
    fill("a", 0, HUGE, "ZADD #.1 @");
    fill("d", 0, HUGE, "SADD @");
    fill("b", -5, 15, "SADD @");
    compare("a", "EXPIREAT a 9999999999; ZUNIONSTORE a 2 b a WEIGHTS 0.3 1", "ZDIFFSTORE a 2 a b");
    compare(
        "d",
        "SUNIONSTORE d d b",
        "SDIFFSTORE d d b",
        "WATCH d; SDIFFSTORE d d b; MULTI; SCARD d; EXEC");
    fill("{b}bits", 0, HUGE, "APPEND @");
    compare(
        "{b}bits",
        "SET c text; BITOP XOR {b}bits c {b}bits",
        "BITOP OR {b}bits {b}bits {a}none",
        "BITOP OR {b}bits {b}bits c");
  }

  @Test
  void aPartOfAHugeSourceIsStored() throws Exception {
    fill("a", 0, HUGE, "GEOADD 10.# 50.# @");
    compare(
        "b",
        "GEOADD a 10.3 50.3 STOREDIST; ZRANGESTORE b a 5 9 REV",
        "ZRANGESTORE b a 0 +inf BYSCORE LIMIT 7 3",
        "ZRANGESTORE b a - + BYLEX LIMIT 0 3",
        "ZRANGESTORE b a 9 5",
        "ZRANGESTORE b a 0 1 WITHSCORES",
        "GEOSEARCHSTORE b a FROMMEMBER STOREDIST BYRADIUS 9 km COUNT 5 DESC STOREDIST",
        "GEOSEARCHSTORE b a FROMMEMBER STOREDIST BYBOX 9 9 km COUNT 5 ANY",
        "GEOSEARCHSTORE b a FROMMEMBER none BYRADIUS 9 km",
        "GEORADIUS a 10.5 50.5 1 km STORE b",
        "GEORADIUSBYMEMBER a STOREDIST 200 m STOREDIST b ASC",
        "GEORADIUS a 10.5 50.5 1 km WITHDIST STORE b",
        "SORT a ALPHA DESC LIMIT 3 4 STORE b",
        "SORT a BY nosort DESC LIMIT 0 2 GET # STORE b",
        "SORT a LIMIT 0 1 STORE b");
  }

  @Test
  void patternsReadOnlyTheirFields() throws Exception {
    fill("{a}1", 0, HUGE, "HSET f# @");
    fill("d", 0, 5000, "SADD #");
    compare(
        "c",
        "RPUSH b 1 2 3 4 1; HSET {a}1 w 5; HSET {a}2 w 3; SET {a}3 text",
        "SORT b BY {a}*->w GET {a}*->f7 GET {a}* GET #",
        "SORT b BY {a}*->f7 STORE c",
        "SORT d LIMIT 0 4 GET {a}*->w STORE c",
        "SORT d BY nosort LIMIT 1 4 STORE c",
        "SORT d BY {a}*->w DESC LIMIT 0 3 GET {a}*",
        "SORT none GET * STORE c");
    compare("{a}1", "SORT b GET {a}*->w STORE {a}1");
  }

  @Test
  void aHugeValueStaysIfItIsNotStored() throws Exception {
    fill("a", 0, HUGE, "RPUSH @");
    compare(
        "a",
        "SET b 1; RENAMENX a b",
        "RENAMENX b a",
        "COPY a b",
        "COPY b a",
        "COPY a c nonsense",
        "MSETNX a 1 c 2",
        "RENAME b a");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"APPEND @", "RPUSH @", "HSET # @", "XADD #-1 f @", "TS.ADD # #.7#", "ARSET # @"})
  void aLargeValueOfAnyTypeTravels(String write) throws Exception {
    fill("a", 1, write.startsWith("TS") ? 30_000 : 300, write);
    fill("d", 1, 2, write);
    compare(
        "c",
        "EXPIREAT a 9999999999; COPY d b; COPY a b REPLACE",
        "SADD c x; RENAME b c",
        "RENAME d c");
  }

  @Test
  void randomSetOperationsAnswerAsOnOneShard() throws Exception {
    Random random = new Random(1);
    for (int round = 0; round < 12; round++) {
      check(across, "FLUSHALL", "+OK|");
      boolean sorted = round % 3 > 0;
      for (String key : List.of("a", "b", "c", "d")) {
        int from = random.nextInt(10);
        int size = List.of(20, 30, 3000, 8000).get(random.nextInt(4)) + random.nextInt(5);
        fill(
            key,
            from,
            from + size,
            sorted && random.nextInt(4) > 0 ? "ZADD #." + random.nextInt(99) + " m#" : "SADD m#");
      }
      for (int i = 0; i < 8; i++) {
        String target = pick(random, "a", "b", "c", "d", "e");
        compare(target, randomOperation(random, sorted, target));
      }
    }
  }

  private static String randomOperation(Random random, boolean sorted, String target) {
    String name =
        pick(
            random,
            "INTER",
            "INTERCARD",
            "INTERSTORE",
            "DIFF",
            "DIFFSTORE",
            "UNIONSTORE",
            "UNIONSTORE");
    int count = 2 + random.nextInt(3);
    List<String> words = new ArrayList<>(List.of((sorted ? "Z" : "S") + name));
    if (name.endsWith("STORE")) {
      words.add(target);
    }
    if (sorted || name.endsWith("CARD")) {
      words.add("" + count);
    }
    words.add(target);
    Stream.generate(() -> pick(random, "a", "b", "c", "d")).limit(count - 1L).forEach(words::add);
    if (sorted && name.matches("INTER|INTERSTORE|UNIONSTORE")) {
      words.add(
          "AGGREGATE " + pick(random, "SUM", "SUM", "SUM", "MIN", "MAX", "COUNT") + " WEIGHTS");
      Stream.generate(() -> pick(random, "1", "1", "1", "0.7", "-3.3", "inf"))
          .limit(count)
          .forEach(words::add);
    }
    return String.join(" ", words) + (sorted && name.matches("INTER|DIFF") ? " WITHSCORES" : "");
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
