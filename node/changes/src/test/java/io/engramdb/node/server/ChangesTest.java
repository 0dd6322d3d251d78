package io.engramdb.node.server;

import static io.engramdb.node.server.ChangeReader.dump;
import static io.engramdb.node.server.ChangeReader.run;
import static io.engramdb.node.server.ChangeReader.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.server.ChangeReader.Event;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CHANGES on one node without cluster mode. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
@Tag("cluster")
class ChangesTest {
  private static final String ALL_TYPES =
      "SET s 1; INCRBYFLOAT s 0.5; APPEND s \u00ff\u0000; SETEX ttl 1000 v; MSET m1 a m2 b; RPUSH l"
          + " 3 1 2; LMOVE l l2 LEFT RIGHT; SORT l STORE sorted; SADD set a b c d; SPOP set;"
          + " SUNIONSTORE set2 set; ZADD z 1.5 a inf b; ZUNIONSTORE z2 1 z; ZUNIONSTORE z3 1 z"
          + " AGGREGATE COUNT; HSET h a 1 b 2 c 3; HINCRBYFLOAT h a 1.5; HGETDEL h FIELDS 1 b;"
          + " HSETEX h FIELDS 1 d 4; SETBIT bits 9 1; BITOP NOT not bits; PFADD hll a b; PFCOUNT"
          + " hll; GEOADD geo 13.3 38.1 p; XADD x * a 1; XADD x 9999999999998-1 b 2; XADD x * c 3;"
          + " XGROUP CREATE x g 0; XREADGROUP GROUP g c1 COUNT 2 STREAMS x >; XAUTOCLAIM x g c2 0 0"
          + " COUNT 1; XDEL x 9999999999998-1; XADD empty MAXLEN 0 * a 1; COPY h h2; RENAME m2 m3;"
          + " SELECT 3; SET other 1; SELECT 0";

  private TestCluster cluster;
  private ReferenceServer redis;
  private RespClient client;
  private RespClient copy;
  private ChangeReader reader;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 1);
    cluster.start(0, List.of(0));
    redis = ReferenceServer.redis(root);
    client = ChangeReader.connect(cluster.node(0).port);
    copy = ChangeReader.connect(redis.port);
  }

  @BeforeEach
  void empty() throws Exception {
    reader = new ChangeReader(cluster.node(0).port).start("NOW");
    run(client, "FLUSHALL");
    run(copy, "FLUSHALL");
    assertEquals(List.of("flushall in 0-16383"), reader.lines());
  }

  @AfterEach
  void disconnect() throws IOException {
    reader.close();
    cluster.disconnectClients();
  }

  @AfterAll
  void stop() throws IOException {
    client.close();
    copy.close();
    redis.close();
    cluster.close();
  }

  @Test
  void anEventIsAMapInResp3AlsoThroughTheEndpoint() throws Exception {
    run(client, "SELECT 2; SET k v; SELECT 0");
    RespSocket endpoint = cluster.endpoint(0);
    endpoint.ask("HELLO 3");
    String reply = endpoint.ask("CHANGES READ " + reader.cursor).replaceAll("\\$\\d+\\|", "");
    assertTrue(
        reply.matches(
            "\\*2\\|[\\w-]{1,140}\\|\\*1\\|%7\\|id\\|(1{40}:\\d+:0)\\|batch\\|\\1\\|time\\|:\\d{13}"
                + "\\Q|db|:2|cause|client|keys|*1|k|command|*3|SET|k|v|\\E"),
        reply);
  }

  @Test
  void receiptsAreNoEventsAndAMarkerIsOne() throws Exception {
    cluster.awaitLatestVersion();
    RespSocket endpoint = cluster.endpoint(0);
    Pipelines.check(endpoint, "GET a", "$-1|");
    Pipelines.check(endpoint, "INCR a; GET a; INCR a", ":1|$1|1|:2|");
    assertEquals(List.of("incr a", "incr a"), reader.lines());
    for (int round = 0; round < 2; round++) {
      assertEquals("*2|+OK|:3|", Pipelines.exec(endpoint, "ONCE m 60; INCR a"));
    }
    List<Event> events = reader.peek("");
    assertEquals(1, events.stream().map(Event::batch).distinct().count());
    String lines = reader.lines().toString();
    assertTrue(lines.matches("(?si)\\[incr a, set m ONCE 1 [^,]* pxat \\d+]"), lines);
  }

  @Test
  void badRequestsGetTheirOwnErrors() throws Exception {
    RespSocket socket = cluster.direct(0);
    String read = "CHANGES READ " + reader.cursor;
    Map<String, String> errors = new LinkedHashMap<>();
    errors.put("CHANGES START LATER", "-ERR syntax");
    errors.put("CHANGES START NOW MATCH", "-ERR syntax");
    errors.put("CHANGES START AT 99999999999999", "-ERR AT needs");
    errors.put("CHANGES START NOW SLOTS 5-16384", "-ERR SLOTS needs");
    errors.put(read + " COUNT 0", "-ERR COUNT");
    errors.put(read + " BLOCK -1", "-ERR timeout");
    errors.put(read + "A", "-CURSORINVALID");
    errors.put("CHANGES READ 0", "-CURSORINVALID");
    errors.put("MULTI; " + read + "; DISCARD", "not allowed inside a transaction");
    errors.put("EVAL \"return redis.call('changes','start','now')\" 0", "not allowed from script");
    for (Map.Entry<String, String> error : errors.entrySet()) {
      Pipelines.checkContains(socket, error.getKey(), error.getValue());
    }
  }

  @Test
  void countStopsBetweenBatchesAndACursorCanBeReadAgain() throws Exception {
    Pipelines.pipeline(cluster.direct(0), "SET a 1; MULTI; SET b 1; SET c 1; EXEC; SET d 1");
    List<Event> all = reader.peek("");
    assertEquals(all.subList(0, 1), reader.read("COUNT 1"));
    assertEquals(all.subList(1, 3), reader.read("COUNT 1"));
    assertEquals(all.subList(3, 4), reader.read("COUNT 1"));
    assertEquals(List.of(), reader.read(""));
    assertEquals(all.get(1).batch(), all.get(2).batch());
    assertEquals(3, all.stream().map(Event::batch).distinct().count());
  }

  @Test
  void aBatchOfManyRecordsArrivesInOneReply() throws Exception {
    String script = "for i = 1, 3000 do redis.call('set', 'k', string.rep('x', 4000)) end";
    send(client, List.of("EVAL", script, "0"));
    run(client, "SET after 1");
    assertEquals(3000, reader.read("COUNT 1").size());
    assertEquals(List.of("set after 1"), reader.lines());
  }

  @Test
  void onlyChangesOfKeysAreEventsAndTheyHaveACause() throws Exception {
    run(client, "ACL SETUSER someone; ACL DELUSER someone; CONFIG SET timeout 0; SCRIPT FLUSH");
    run(client, "PUBLISH c m; SET a 1; DEL a; SET b 1 PX 1");
    cluster.await(0, "EXISTS b", ":0");
    run(client, "SET c 1; CONFIG SET maxmemory-policy allkeys-random; CONFIG SET maxmemory 1");
    cluster.await(0, "DBSIZE", ":0");
    run(client, "CONFIG SET maxmemory 0; CONFIG SET maxmemory-policy noeviction");
    assertEquals(
        "[set a 1, del a, set b 1 pxat, expiry: del b, set c 1, eviction: del c]",
        reader.lines().toString().replaceAll(" \\d{13}", ""));
  }

  @Test
  void blockWaitsForAMatchingWriteAndEndsWithItsClient() throws Exception {
    reader.start("NOW MATCH wanted");
    assertEquals(List.of(), reader.read("BLOCK 20"));
    for (RespSocket socket : List.of(cluster.direct(0), cluster.endpoint(0))) {
      socket.send("CHANGES READ " + reader.cursor + " BLOCK 0\r\n");
      cluster.await(0, "INFO changes", "changes_blocked_readers:1");
      run(client, "SET other 1; SET wanted 1");
      assertTrue(socket.reply().endsWith("|wanted|$1|1|"));
      assertEquals(List.of("set wanted 1"), reader.lines());
      socket.send("CHANGES READ " + reader.cursor + " BLOCK 0\r\n");
      cluster.await(0, "CLIENT LIST", "flags=b");
      socket.close();
      RespSocket observer = cluster.direct(0);
      Eventually.holds("the wait ends", () -> !observer.ask("CLIENT LIST").contains("flags=b"));
    }
  }

  @Test
  void clientUnblockEndsAWait() throws Exception {
    RespSocket socket = cluster.direct(0);
    String id = Pipelines.id(socket);
    for (String kind : List.of("TIMEOUT", "ERROR")) {
      socket.send("CHANGES READ " + reader.cursor + " BLOCK 0\r\n");
      cluster.await(0, "INFO changes", "changes_blocked_readers:1");
      run(client, "CLIENT UNBLOCK " + id + " " + kind);
      assertTrue(socket.reply().contains(kind.equals("ERROR") ? "-UNBLOCKED" : "|*0|"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"acl", "match", "slots"})
  void hiddenKeysNeverAppearAndTheirResultsAreReported(String filter) throws Exception {
    run(client, "ACL SETUSER u reset on nopass +changes %R~{a}* %W~* (~* +get)");
    run(reader.client(), filter.equals("acl") ? "AUTH u x" : "PING");
    String options = Map.of("acl", "", "match", " MATCH {a}*", "slots", " SLOTS 15495").get(filter);
    reader.start("NOW" + options);
    run(client, "MSET {a}1 x b1 secret; DEL b1 {a}1; SADD {a}s m; SMOVE {a}s bs m");
    run(client, "SMOVE bs {a}s m; SUNIONSTORE bu {a}s; SUNIONSTORE {a}u {a}s bu; RENAME {a}u b2");
    run(client, "RENAME b2 {a}2; RPUSH {a}l 1; LMOVE {a}l bl LEFT LEFT; RPOPLPUSH bl {a}l");
    assertEquals(
        "[mset {a}1 x, del {a}1, sadd {a}s m, srem {a}s m, sadd {a}s m, reset: del {a}u, del {a}u,"
            + " reset: del {a}2, rpush {a}l 1, lpop {a}l, reset: del {a}l]",
        reader.lines().toString());
    assertEquals(
        Set.of("{a}s", "{a}2", "{a}l"),
        reader.start("SNAPSHOT" + options).drain("").stream()
            .map(event -> event.keys().getFirst())
            .collect(Collectors.toSet()));
  }

  @Test
  void aCursorGrantsNoRights() throws Exception {
    run(client, "ACL SETUSER blind reset on nopass +changes; SET k v");
    run(reader.client(), "AUTH blind x");
    assertEquals(List.of(), reader.lines());
  }

  @Test
  void replayingTheLogGivesTheSameData() throws Exception {
    ReferenceServer.assumeRedis72();
    run(client, ALL_TYPES);
    checkCopy(reader.drain("COUNT 7"));
  }

  @Test
  void aLateReplayKeepsKeysThatOutlivedTheirFirstExpiryTime() throws Exception {
    long soonMs = System.currentTimeMillis() + 200;
    run(
        client,
        "MULTI; SET a 1 PXAT T; PERSIST a; RPUSH b 1; PEXPIREAT b T; RENAME b c; EXPIRE c 1000;"
            .concat(" SET gone 1 PXAT T; EXEC")
            .replace(" T", " " + soonMs));
    cluster.await(0, "EXISTS gone", ":0");
    checkCopy(reader.drain(""));
  }

  @Test
  void aSnapshotComesInPiecesAndContinuesWithTheLog() throws Exception {
    ReferenceServer.assumeRedis72();
    run(client, ALL_TYPES + "; SETRANGE big 3000000 x; XGROUP CREATE long g 0 MKSTREAM");
    String fill =
        "for i = 1, 400 do local v = string.rep('v', 4000) .. i redis.call('rpush', 'bigl', v)"
            + " redis.call('xadd', 'long', i .. '-1', 'f', v) end";
    send(client, List.of("EVAL", fill, "0"));
    run(client, "XREADGROUP GROUP g c COUNT 3 STREAMS long >; XDEL long 2-1");
    reader.start("SNAPSHOT");
    run(client, "RPUSH bigl later");
    List<Event> first = reader.peek("COUNT 50");
    List<Event> events = reader.drain("COUNT 50");
    assertEquals(first, events.subList(0, first.size()));
    assertEquals("rpush bigl later", events.getLast().toString());
    assertEquals(1, events.stream().filter(event -> !event.cause().equals("snapshot")).count());
    assertTrue(events.stream().allMatch(event -> event.toString().length() < 300_000));
    checkCopy(events);
  }

  @Test
  void startAtFindsTheFirstWriteOfThatTime() throws Exception {
    List<Event> events = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      run(client, "SET k " + i);
      events.addAll(reader.read(""));
    }
    long timeMs = events.get(25).timeMs();
    try (ChangeReader past = new ChangeReader(cluster.node(0).port)) {
      assertEquals(
          events.stream().filter(event -> event.timeMs() >= timeMs).toList(),
          past.start("AT " + timeMs).drain(""));
      assertEquals(List.of(), past.start("AT " + (events.getLast().timeMs() + 1)).drain(""));
    }
  }

  private void checkCopy(List<Event> events) throws IOException {
    ChangeReader.replay(events, copy);
    for (String database : List.of("3", "0")) {
      run(client, "SELECT " + database);
      run(copy, "SELECT " + database);
      assertEquals(dump(client), dump(copy));
    }
  }
}
