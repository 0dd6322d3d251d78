package io.engramdb.node.server;

import static io.engramdb.node.server.Documents.bulks;
import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** JSON documents with the features that every type has, on one shared server. */
@NullMarked
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
@Tag("cluster")
class JsonIntegrationTest {
  private LoneNode node;
  private RespSocket client;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    node = Documents.start(directory);
    client = node.client;
  }

  @AfterAll
  void stop() throws IOException {
    node.close();
  }

  @BeforeEach
  void reset() throws IOException {
    check(client, "CONFIG SET maxmemory 0 maxmemory-policy noeviction; FLUSHALL", "+OK|+OK|");
    check(client, "JSON.SET a $ [1]", "+OK|");
  }

  @Test
  void genericCommandsAndExpiry() throws IOException {
    check(client, "TYPE a; SCAN 0 TYPE rejson-rl", "+ReJSON-RL|*2|$1|0|*1|$1|a|");
    check(client, "COPY a b; JSON.ARRAPPEND b . 2; RENAME b c", ":1|:2|+OK|");
    assertEquals("+OK|", Tallies.restore(client, "d", Tallies.dump(client, "c")));
    check(client, "JSON.MGET a c d .", "*3|" + bulks("[1]", "[1,2]", "[1,2]"));
    checkContains(client, "GET a", "-WRONGTYPE");

    check(client, "EXPIREAT a 4000000000; JSON.SET a $ [2]; JSON.CLEAR a", ":1|+OK|:1|");
    check(client, "EXPIRETIME a; PEXPIRE a 1", ":4000000000|:1|");
    node.awaitReply("DBSIZE", ":2|"::equals);
    checkContains(client, "JSON.ARRAPPEND a $ 1", "-NONEXISTENT");
  }

  @Test
  void transactionsWatchOnlyRealChanges() throws IOException {
    try (RespSocket other = new RespSocket(node.port)) {
      String edit = "MULTI; JSON.ARRAPPEND a . 2; JSON.GET a; EXEC";
      check(client, "WATCH a", "+OK|");
      check(other, "JSON.SET a $ 0 NX; JSON.DEL a $.absent", "$-1|:0|");
      check(client, edit, "+OK|+QUEUED|+QUEUED|*2|:2|" + bulks("[1,2]"));
      check(client, "WATCH a", "+OK|");
      check(other, "JSON.SET a $[0] 5", "+OK|");
      check(client, edit, "+OK|+QUEUED|+QUEUED|*-1|");
    }
  }

  @Test
  void scriptsEditAndAreUndoneAtALimit() throws IOException {
    String edit = "redis.call('JSON.ARRAPPEND',KEYS[1],'$',2) ";
    String read = "return cjson.decode(redis.call('JSON.GET',KEYS[1]))";
    assertEquals("*2|:1|:2|", Documents.ask(client, "EVAL", edit + read, "1", "a"));
    assertTrue(Documents.ask(client, "EVAL_RO", edit, "1", "a").contains("Write commands"));
    String tooLarge = "local s = string.rep('x', 2^31 - 1) return s .. s";
    String stopped = Documents.ask(client, "EVAL", edit + tooLarge, "1", "a");
    assertTrue(stopped.startsWith("-"), stopped);
    check(client, "JSON.GET a", bulks("[1,2]"));
  }

  @Test
  void eventsFollowChangesInEitherClass() throws IOException {
    try (RespSocket subscriber = new RespSocket(node.port)) {
      subscriber.ask("SUBSCRIBE __keyspace@0__:e");
      for (String classes : List.of("Kd", "Kg", "KA")) {
        check(client, "CONFIG SET notify-keyspace-events " + classes, "+OK|");
        Pipelines.pipeline(
            client,
            "JSON.SET e $ [1]; JSON.SET e $ 0 NX; JSON.DEL e $.absent; JSON.ARRAPPEND e $ 2;"
                + " JSON.MSET a $ 1 e $[0] 3; JSON.FORGET e");
        for (String event : List.of("json.set", "json.arrappend", "json.mset", "json.del")) {
          assertEquals("*3|" + bulks("message", "__keyspace@0__:e", event), subscriber.reply());
        }
      }
    }
  }

  @Test
  void editsInvalidateCachedReads() throws IOException {
    try (RespSocket cache = new RespSocket(node.port)) {
      checkContains(cache, "HELLO 3; CLIENT TRACKING ON", "+OK|");
      for (String read : List.of("JSON.GET a $[0]", "JSON.MGET b a $", "JSON.ARRLEN a")) {
        cache.ask(read);
        checkContains(client, "JSON.NUMINCRBY a $[0] 1", "[");
        assertEquals(">2|$10|invalidate|*1|$1|a|", cache.reply());
      }
    }
  }

  @Test
  void categoriesAndKeyPatternsApply() throws IOException {
    check(client, "ACL SETUSER editor on nopass +@json ~own* %R~a", "+OK|");
    check(client, "ACL SETUSER reader on nopass +@read ~*", "+OK|");
    try (RespSocket user = new RespSocket(node.port)) {
      check(user, "AUTH editor x; JSON.MSET own1 $ 1 own2 $ 2", "+OK|+OK|");
      check(user, "JSON.MGET own1 a .", "*2|" + bulks("1", "[1]"));
      for (String denied :
          List.of(
              "GET own1",
              "JSON.DEL a",
              "JSON.MSET own1 $ 5 a $ 5",
              "JSON.MGET own1 other $",
              "JSON.DEBUG MEMORY other")) {
        checkContains(user, denied, "-NOPERM");
      }
      check(user, "AUTH reader x; JSON.GET own1", "+OK|$1|1|");
      checkContains(user, "JSON.TOGGLE a", "-NOPERM");
    }
  }

  @Test
  void documentsCountTowardsMaxmemoryAndAreEvicted() throws IOException {
    check(client, "CONFIG SET maxmemory 3mb maxmemory-policy allkeys-lru", "+OK|");
    for (int i = 0; i < 10; i++) {
      Documents.setZeros(client, "large" + i, 300_000);
    }
    assertTrue(node.number("stats", "evicted_keys") >= 5);

    reset();
    Documents.setZeros(client, "large", 300_000);
    check(client, "CONFIG SET maxmemory 500kb", "+OK|");
    checkContains(client, "JSON.ARRAPPEND large $ 1", "-OOM");
    check(client, "JSON.ARRTRIM large . 0 0; JSON.ARRAPPEND large . 1", ":1|:2|");
  }
}
