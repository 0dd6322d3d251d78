package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.script.ScriptCache;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scripts across three shards. Node 0 has the key b, node 1 has c, and node 2 has a and d. */
@Tag("long")
@SharedFixture
class SpanningScriptsTest {
  /** A call so large that the statistics show it before the commit. */
  private static final String SIGNAL = " redis.call('echo', string.rep('x', 70000)) ";

  /** Waits until a client subscribes to the channel. */
  private static final String AWAIT =
      " while redis.call('pubsub', 'numsub', ARGV[1])[2] == 0 do end ";

  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);
  private final RespSocket other = cluster.endpoint(1);

  SpanningScriptsTest() throws IOException {
    check(other, "FLUSHALL", "+OK|");
    check(cluster.direct(0), "CONFIG RESETSTAT", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 3, 256 << 20);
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

  /** A request that node 0 coordinates. */
  private static String eval(String script) {
    return eval(script, "2 b a");
  }

  private static String eval(String script, String words) {
    return "EVAL \"" + script + "\" " + words;
  }

  private static String sha(String script) {
    return ScriptCache.shaOf(Bytes.wrap(script.getBytes(StandardCharsets.UTF_8)));
  }

  private static void awaitSignals(int count) throws Exception {
    cluster.await(0, "INFO commandstats", "cmdstat_echo:calls=" + count + ",");
  }

  private static RespSocket subscribe(String channel) throws IOException {
    RespSocket subscriber = cluster.endpoint(0);
    subscriber.ask("SUBSCRIBE " + channel);
    return subscriber;
  }

  @Test
  void aScriptUsesAnyKeyOfAnyDatabase() throws Exception {
    check(
        client,
        eval(
            "redis.call('mset', KEYS[1], 1, KEYS[2], 2) redis.call('rename', 'a', 'c')"
                + " redis.call('select', 1) redis.call('set', 'a', 3) redis.call('select', 2)"
                + " redis.call('copy', 'none', 'x') redis.call('select', 0)"
                + " return {redis.call('mget', 'a', 'b', 'c'), redis.call('blpop', 'a', 'd', 0)}"),
        "*2|*3|$-1|$1|1|$1|2|$-1|");
    check(client, eval("return redis.call('select', 1)") + "; GET c", "+OK|$1|2|");
    check(other, "MGET a b c; SELECT 1; GET a", "*3|$-1|$1|1|$1|2|+OK|$1|3|");
    check(
        client,
        "MULTI; INCR c; " + eval("return redis.call('incr', 'c')", "0") + "; INCR b; EXEC",
        "+OK|+QUEUED|+QUEUED|+QUEUED|*3|:3|:4|:2|");
  }

  @Test
  void repliesAndErrorsAreThoseOfAScriptInPlace() throws Exception {
    check(client, "HSET {b}h f v; SADD {b}s m; ZADD {b}z 1.5 m inf n", ":1|:1|:2|");
    client.ask("HELLO 3");
    for (String body :
        List.of(
            "return {redis.call('hgetall', '{b}h'), redis.call('smembers', '{b}s')}",
            "return redis.call('zrange', '{b}z', 0, -1, 'withscores')",
            "return {redis.call('ping'), redis.call('mget', '{b}h', '{b}x'), 1}",
            "return {redis.call('lolwut'), redis.call('lrange', '{b}x', 0, 1)}",
            "return {redis.pcall('incr', '{b}h'), redis.pcall('nope'), redis.pcall('multi')}",
            "return redis.call('incr', '{b}h')",
            "return redis.call('select', 99)",
            "return redis.call('xread', 'block', 0, 'streams', '{b}x', 0)",
            "return redis.call('time')[2] == redis.call('time')[2]",
            "return pcall(redis.call, 'keys', '*')",
            "return pcall(redis.call, 'flushall')",
            "return pcall(redis.call, 'info', 'keyspace')",
            "return redis.error_reply('MY fault')",
            "return nothing",
            "return (")) {
      for (int protocol = 2; protocol <= 3; protocol++) {
        String script = "redis.setresp(" + protocol + ") " + body;
        assertEquals(client.ask(eval(script, "1 b")), client.ask(eval(script)), script);
      }
    }
  }

  @Test
  void theDeepestNestingFitsOnAWorkersStack() throws Exception {
    String json = "local c = cjson.new() c.decode_max_depth(1e9) c.encode_max_depth(1e9) ";
    checkContains(client, eval(json + "c.decode(('['):rep(1e5))"), "too many nested");
    checkContains(client, eval(json + "local t = {} t[1] = t c.encode(t)"), "excessive nesting");
    checkContains(client, eval("cmsgpack.unpack(string.char(145):rep(1e5))"), "Bad data format");
  }

  @Test
  void flagsAndPermissionsApply() throws Exception {
    String set = "return redis.call('set', 'c', 1)";
    checkContains(client, eval("#!lua flags=no-writes\\n" + set), "not allowed from read-only");
    checkContains(client, eval(set).replace("EVAL", "EVAL_RO"), "not allowed from read-only");
    checkContains(client, eval("#!lua\\n" + set).replace("EVAL", "EVAL_RO"), "*_ro command");
    check(client, eval("#!lua flags=no-cluster\\n" + set), "+OK|");
    check(client, "ACL SETUSER ab on nopass ~a ~b +@all; AUTH ab x", "+OK|+OK|");
    checkContains(client, eval(set), "-ERR ACL failure in script: No permissions to access a key");
    check(
        client,
        eval("return {redis.acl_check_cmd('get', 'a'), redis.acl_check_cmd('get', 'c')}"),
        "*2|:1|$-1|");
  }

  @Test
  void aFullShardTakesDataOnlyFromAScriptThatMayExceedItsLimit() throws Exception {
    String set = "return redis.call('set', 'a', 1)";
    check(client, "SET d 1; CONFIG SET maxmemory 1", "+OK|+OK|");
    try {
      checkContains(client, eval(set), "-OOM");
      check(client, eval("#!lua flags=allow-oom\\n" + set), "+OK|");
      check(client, eval("redis.call('del', 'd') " + set), "+OK|");
    } finally {
      check(client, "CONFIG SET maxmemory 0", "+OK|");
    }
  }

  @Test
  void aCacheThatFillsAfterTheRequestHasArrivedEvictsForItsScript() throws Exception {
    check(client, "CONFIG SET maxmemory-policy volatile-lru maxmemory 1mb", "+OK|");
    try {
      String late = eval("return redis.call('incrby', 'a', 7)");
      pipeline(client, "MULTI; " + eval(SIGNAL + AWAIT, "2 b a full") + "; " + late);
      client.send("EXEC\r\n");
      awaitSignals(1);
      check(cluster.direct(0), "SET {b}large x EX 1000", "+OK|");
      check(cluster.direct(0), "SETRANGE {b}large 2000000 x", ":2000001|");
      subscribe("full");
      assertEquals("*2|$-1|:7|", client.reply());
      check(client, "EXISTS {b}large", ":0|");
    } finally {
      check(client, "CONFIG SET maxmemory 0 maxmemory-policy noeviction", "+OK|");
    }
  }

  @Test
  void anErrorKeepsEarlierWritesAndALimitDropsThem() throws Exception {
    String incr = "redis.call('incr', 'a') redis.call('incr', 'b') ";
    checkContains(client, eval(incr + "error('stop')"), "stop");
    checkContains(client, eval(incr + "pcall(redis.call, 'flushall')"), "-CROSSSLOT");
    String hoard = "local t = {} for i = 1, 1e9 do t[i] = string.rep('x', 1e6) .. i end";
    checkContains(client, eval(incr + hoard), "-OOM Script killed");
    String flood = "for i = 1, 99 do redis.pcall('set', 'c', string.rep('x', 1e6)) end";
    checkContains(client, eval(incr + flood), "-OOM the request is too large");
    checkContains(client, "MULTI; INCR c; " + eval(incr + hoard) + "; EXEC", "-EXECABORT");
    client.send(eval(incr + "while true do end") + "\r\n");
    cluster.await(0, "SCRIPT KILL", "+OK");
    assertTrue(client.reply().startsWith("-ERR Script killed by user"));
    check(other, "MGET a b c", "*3|$1|1|$1|1|$-1|");
  }

  @Test
  void workersFollowTheScriptsAndLibrariesOfTheShard() throws Exception {
    String script = "return redis.call('incr', KEYS[2])";
    String call = "EVALSHA " + sha(script);
    checkContains(client, call + " 2 b a", "-NOSCRIPT");
    check(client, eval(script) + "; " + call + " 2 b a; " + call + " 2 c a", ":1|:2|:3|");
    checkContains(client, "SCRIPT FLUSH; " + call + " 2 b a", "+OK|-NOSCRIPT");
    checkContains(client, "SCRIPT LOAD \"" + script + "\"; " + call + " 2 b a", "|:4|");
    for (String command : List.of("incr", "decr")) {
      client.ask(
          "FUNCTION LOAD REPLACE \"#!lua name=lib\\nredis.register_function('f', function(keys)"
              + " return redis.call('%s', keys[2]) end)\"".formatted(command));
      check(client, "FCALL f 2 b a", command.equals("incr") ? ":5|" : ":4|");
    }
    checkContains(client, "FCALL_RO f 2 b a", "*_ro command");
    check(client, "FUNCTION FLUSH; FCALL f 2 b a", "+OK|-ERR Function not found|");
    check(client, "CONFIG SET server-identity valkey-9.1", "+OK|");
    check(client, eval("return redis.SERVER_NAME"), "$6|valkey|");
    check(client, "CONFIG SET server-identity redis-7.2", "+OK|");
  }

  @Test
  void monitorsAndStatisticsSeeEachCall() throws Exception {
    RespSocket monitor = cluster.direct(0);
    check(monitor, "MONITOR", "+OK|");
    checkContains(client, eval("redis.call('set', 'a', 'x') redis.call('incr', 'a')"), "-ERR");
    assertTrue(monitor.reply().contains("\"EVAL\""));
    assertTrue(monitor.reply().endsWith("[0 lua] \"set\" \"a\" \"x\"|"));
    assertTrue(monitor.reply().endsWith("[0 lua] \"incr\" \"a\"|"));
    checkContains(cluster.direct(0), "INFO errorstats", "errorstat_ERR:count=1|");
    checkContains(cluster.direct(0), "INFO commandstats", "cmdstat_incr:calls=1,");
  }

  @Test
  void aScriptThatLosesADraftRunsAgainAndPublishesOnce() throws Exception {
    RespSocket news = subscribe("news");
    String script = "local n = redis.call('incr', 'd') local r = redis.call('publish', 'news', n)";
    client.send(eval(script + SIGNAL + AWAIT + "return {n, r}", "2 b a again") + "\r\n");
    awaitSignals(1);
    // This transaction cannot be repeated, so its script drops the draft instead of waiting.
    String write = eval("return redis.call('set', 'd', 6)", "1 {d}x");
    checkContains(other, "MULTI; CLIENT SETNAME n; " + write + "; EXEC", "*2|+OK|+OK|");
    awaitSignals(2);
    subscribe("again");
    assertEquals("*2|:7|:1|", client.reply());
    check(client, "PUBLISH news end", ":1|");
    assertEquals("*3|$7|message|$4|news|$1|7|", news.reply());
    assertEquals("*3|$7|message|$4|news|$3|end|", news.reply());
  }

  @Test
  void aCommitPublishesAlthoughItsClientHasGone() throws Exception {
    RespSocket news = subscribe("news");
    String id = Pipelines.id(client);
    String script = eval("redis.call('publish', 'news', 2)" + SIGNAL + AWAIT, "2 b a gone");
    pipeline(client, "MULTI; INCR b; PUBLISH news 1; " + script);
    client.send("EXEC\r\n");
    awaitSignals(1);
    check(cluster.direct(0), "CLIENT KILL ID " + id, ":1|");
    subscribe("gone");
    assertEquals("*3|$7|message|$4|news|$1|1|", news.reply());
    assertEquals("*3|$7|message|$4|news|$1|2|", news.reply());
    check(other, "GET b", "$1|1|");
  }

  @Test
  void aLongScriptOutlastsTheTimeoutAndKeepsItsDrafts() throws Exception {
    check(client, "CONFIG SET endpoint-timeout-ms 1000", "+OK|");
    client.send(eval("redis.call('incr', 'a')" + SIGNAL + AWAIT, "2 b a long") + "\r\n");
    awaitSignals(1);
    check(other, "GET a; BLPOP c 2.3", "$-1|*-1|");
    subscribe("long");
    assertEquals("$-1|", client.reply());
    check(client, "GET a; CONFIG SET endpoint-timeout-ms 10000", "$1|1|+OK|");
    awaitSignals(1);
  }

  @Test
  void aLockHolderGetsAWorkerAlthoughAllWaitForItsLock() throws Exception {
    String incr = "return redis.call('incr', 'c')";
    check(
        client,
        "MULTI; " + eval(SIGNAL + AWAIT, "2 b c first") + "; " + eval(incr, "2 b d"),
        "+OK|+QUEUED|+QUEUED|");
    client.send("EXEC\r\n");
    awaitSignals(1);
    List<RespSocket> younger = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      younger.add(cluster.endpoint(0));
      younger.getLast().send(eval(SIGNAL + incr, "2 {b}" + i + " {a}" + i) + "\r\n");
    }
    awaitSignals(4);
    subscribe("first");
    assertEquals("*2|$-1|:1|", client.reply());
    for (RespSocket socket : younger) {
      assertTrue(socket.reply().startsWith(":"));
    }
    check(client, "GET c", "$1|6|");
  }

  @Test
  void aSlowFunctionLeavesItsGroupAndCanBeKilled() throws Exception {
    client.ask(
        "FUNCTION LOAD REPLACE \"#!lua name=lib\\nredis.register_function('f', function()"
            + " redis.call('incr', 'b') while true do end end)\"");
    client.send(eval(SIGNAL + AWAIT, "2 b a group") + "\r\n");
    awaitSignals(1);
    RespSocket slow = cluster.endpoint(0);
    RespSocket quick = cluster.endpoint(0);
    slow.send("FCALL f 2 b d\r\n");
    quick.send(eval("return redis.call('incr', 'a')", "2 {b}1 a") + "\r\n");
    subscribe("group");
    assertEquals("$-1|:1|", client.reply() + quick.reply());
    checkContains(client, "SCRIPT KILL", "-NOTBUSY");
    cluster.await(0, "FUNCTION KILL", "+OK");
    assertTrue(slow.reply().startsWith("-ERR Script killed by user"));
    check(client, "GET a; GET b", "$1|1|$-1|");
  }

  @Test
  void aQueueBuildsTheKeysOfItsJobs() throws Exception {
    String keys =
        IntStream.rangeClosed(1, 14).mapToObj(i -> " q:" + i).collect(Collectors.joining());
    String add =
        "local id = redis.call('incr', KEYS[1]) redis.call('hset', 'q:job:' .. id, 'data', id)"
            + " redis.call('lpush', KEYS[2], id) redis.call('xadd', KEYS[14], '*', 'added', id)";
    String take =
        "local id = redis.call('rpoplpush', KEYS[2], KEYS[3])"
            + " return redis.call('hincrby', 'q:job:' .. id, 'attempts', 1)";
    String both = eval(add, 14 + keys) + "; " + eval(take, 14 + keys);
    inParallel(8, 5, (socket, _) -> check(socket, both, "$-1|:1|"));
    check(client, "LLEN q:2; LLEN q:3; XLEN q:14; HLEN q:job:40", ":0|:40|:40|:2|");
  }

  @Test
  void concurrentTransfersKeepTheTotalInEveryRead() throws Exception {
    check(client, "MSET a 0 b 0 c 0 d 0", "+OK|");
    String transfer =
        "redis.call('decr', KEYS[1]) redis.call('incr', KEYS[2]) redis.call('incr', 'count')";
    String total =
        "EVAL_RO \"local sum = 0 for _, key in ipairs({'a', 'b', 'c', 'd'}) do"
            + " sum = sum + redis.call('get', key) end return sum\" 2 ";
    inParallel(
        9,
        12,
        (socket, random) -> {
          int from = random.nextInt(4);
          int to = (from + 1 + random.nextInt(3)) % 4;
          String keys = (char) ('a' + from) + " " + (char) ('a' + to);
          assertEquals(
              "$-1|:0|", pipeline(socket, eval(transfer, "2 " + keys) + "; " + total + keys));
        });
    check(client, "GET count", "$3|108|");
  }

  private interface Round {
    void run(RespSocket socket, SplittableRandom random) throws IOException;
  }

  private static void inParallel(int connections, int rounds, Round round) throws Exception {
    List<Callable<Integer>> clients = new ArrayList<>();
    for (int i = 0; i < connections; i++) {
      RespSocket socket = cluster.endpoint(i % 3);
      SplittableRandom random = new SplittableRandom(i);
      clients.add(
          () -> {
            for (int done = 0; done < rounds; done++) {
              round.run(socket, random);
            }
            return rounds;
          });
    }
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Integer> each : threads.invokeAll(clients)) {
        each.get();
      }
    }
  }
}
