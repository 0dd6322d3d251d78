package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.rdb.StockRedis;
import io.engramdb.node.rdb.TextClient;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code engram import} from one server without PSYNC and CONFIG, and what can go wrong. */
@Tag("long")
@Timeout(180)
class ScanImportTest {
  private static final int DATABASES = 4;
  private static final String FOLLOWS = "following the source";

  @TempDir Path directory;

  private final long seed = Seeds.orRandom();
  private StockRedis redis;
  private LoneNode node;
  private TextClient ours;

  @BeforeEach
  void start() throws Exception {
    redis =
        StockRedis.start(
            directory, "--rename-command", "psync", "", "--notify-keyspace-events", "AK");
    allow("+@all", "-config");
    node = node("target");
    ours = new TextClient(node.port);
  }

  @AfterEach
  void stop() throws IOException {
    try (var _ = redis;
        var _ = node) {
      ours.close();
    }
  }

  private LoneNode node(String name) throws Exception {
    Path own = Files.createDirectory(directory.resolve(name));
    return new LoneNode(own, "--enable-debug-command", "yes", "--cluster-enabled", "no");
  }

  private void allow(String... rules) throws IOException {
    redis.call(with(List.of("ACL", "SETUSER", "app", "on", ">sesame", "~*", "&*"), rules));
  }

  private static String[] with(List<String> words, String... more) {
    return Stream.concat(words.stream(), Stream.of(more)).toArray(String[]::new);
  }

  private ImportProcess begin(String... flags) throws IOException {
    return beginFrom("app:sesame@127.0.0.1:" + redis.port(), flags);
  }

  private ImportProcess beginFrom(String source, String... flags) throws IOException {
    return ImportProcess.start(
        directory, with(List.of("redis://" + source, "--to", "127.0.0.1:" + node.port), flags));
  }

  private String success(String... flags) throws Exception {
    try (ImportProcess work = begin(flags)) {
      return work.done();
    }
  }

  private String failure(String... flags) throws Exception {
    try (ImportProcess work = begin(flags)) {
      return work.failed();
    }
  }

  private void compare(int databases) throws IOException {
    try (TextClient theirs = new TextClient(redis.port())) {
      SameContent.check(theirs, ours, databases, "-Dseed=" + seed);
    }
  }

  private void repeat(int count, String call) throws IOException {
    redis.call("EVAL", "for i = 1, " + count + " do redis.call(" + call + ") end", "0");
  }

  private static void assertHas(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), "no '" + part + "' in " + text);
    }
  }

  @Test
  void aPausedSourceEndsEqualInEveryDatabase() throws Exception {
    // The reference's permissions. Without INFO, the import must find the databases by itself.
    allow("-@all +@read +@connection +psubscribe +cluster|slots +function|list".split(" ", -1));
    repeat(17_000, "'xadd', 'large-stream', '1-' .. i, 'f', i");
    redis.call("XGROUP", "CREATE", "large-stream", "g", "0");
    redis.call("XREADGROUP", "GROUP", "g", "c", "COUNT", "20", "STREAMS", "large-stream", ">");
    try (RandomWriter writer = new RandomWriter(redis.port(), seed, DATABASES)) {
      writer.withoutSwaps().write(2500);
      writer.start();
      assertHas(
          success("--cut-over", "--pause-seconds", "600", "-o", "json"),
          "\"state\":\"cut over\"",
          "\"method\":\"scan\"",
          "\"verified\":true");
    }
    compare(DATABASES);
  }

  @Test
  void changesWithoutEventsAreCopied() throws Throwable {
    allow("-client|pause");
    repeat(100, "'set', 'old' .. i, i");
    try (ImportProcess work = begin("--cut-over", "--quiet-seconds", "600")) {
      work.awaitLine("stop the writers now");
      work.awaitLineAfter(FOLLOWS, () -> redis.call("FLUSHALL"));
      assertHas(work.out(), "as FLUSHALL does");
      assertEquals("0", ours.call("DBSIZE"));
      repeat(100, "'set', 'new' .. i, i");
      Eventually.holds("the keys arrive", () -> ours.call("DBSIZE").equals("100"));
      work.awaitLineAfter(FOLLOWS, () -> redis.call("SWAPDB", "0", "1"));
      work.tellToEnd();
      assertHas(work.failed(), "incomplete");
    }
    repeat(1000, "'xadd', 'jobs', '1-' .. i, 'f', i");
    redis.call("XGROUP", "CREATE", "jobs", "g", "0");
    redis.call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "jobs", ">");
    redis.call("PFADD", "visitors", "a", "b");
    try (ImportProcess work = begin("--cut-over", "--resume", "--quiet-seconds", "1")) {
      // A consumer that still runs sends no event, and must delay the end all the same.
      for (int id = 1; !work.out().contains("differing keys again"); id++) {
        redis.call("XCLAIM", "jobs", "g", "c", "0", "1-1", "RETRYCOUNT", "" + id);
        assertFalse(work.out().contains("cut over: "), work.out());
        Eventually.pause();
      }
      redis.call("XACK", "jobs", "g", "1-2");
      assertHas(work.done(), "all keys were compared");
    }
    compare(2);
    redis.call("PFCOUNT", "visitors");
    assertHas(success("--verify"), "equal: 102 keys");
  }

  @Test
  void eventsThatAreOffAreReported() throws Exception {
    redis.call("CONFIG", "SET", "notify-keyspace-events", "Ex");
    redis.call("SET", "counter", "0");
    try (ImportProcess work = beginFrom("127.0.0.1:" + redis.port(), "--cut-over")) {
      assertHas(work.failed(), "notify-keyspace-events to AE", "nothing was imported");
    }
    allow("-client|pause");
    try (ImportProcess work = begin("--cut-over")) {
      while (work.isAlive()) {
        redis.call("INCR", "counter");
        Eventually.pause();
      }
      assertHas(work.failed(), "\"counter\"", "notify-keyspace-events to AE", "incomplete");
    }
    // With the writers stopped, no event is needed.
    assertHas(success("--until-caught-up", "--resume", "--quiet-seconds", "1"), "caught up: ");
    compare(1);
  }

  @Test
  void valuesAreReadByCommandsWhereDumpDoesNotServe() throws Exception {
    try (RandomWriter writer = new RandomWriter(redis.port(), seed, 1).withoutShortLived()) {
      writer.write(4000);
    }
    repeat(700, "'sadd', 'set', 'm' .. i");
    repeat(700, "'zadd', 'zset', i / 7, 'm' .. i");
    repeat(700, "'hset', 'hash', 'f' .. i, i");
    repeat(700, "'xadd', 'stream', '1-' .. i, 'f', i");
    redis.call("XGROUP", "CREATE", "stream", "g", "0");
    redis.call("XREADGROUP", "GROUP", "g", "c", "COUNT", "600", "STREAMS", "stream", ">");
    redis.call("CONFIG", "SET", "rdbcompression", "no");
    repeat(2000, "'rpush', 'above-the-payload-limit', string.rep('x', 10000) .. i");
    allow("-dump");
    assertHas(success("--once"), "refuses DUMP");
    compare(1);
    assertHas(success("--verify"), "equal: ");
    // As Redis 6, which has only relative TTLs.
    allow("+dump", "-pexpiretime");
    ours.call("FLUSHALL");
    assertHas(success("--until-caught-up", "--quiet-seconds", "1"), "all keys were compared");
    assertEquals("2000", ours.call("LLEN", "above-the-payload-limit"));
  }

  @Test
  void documentsSketchesAndIndexesArrive() throws Exception {
    try (LoneNode source = node("source");
        TextClient theirs = new TextClient(source.port)) {
      source.awaitReply("MODULE LIST", reply -> reply.contains("|bf|"));
      node.awaitReply("MODULE LIST", reply -> reply.contains("|bf|"));
      for (String command :
          List.of(
              "CONFIG SET notify-keyspace-events AE",
              "JSON.SET doc:1 $ {\"title\":\"blue\",\"tags\":\"A;b\",\"v\":[1,2]}",
              "FT.CREATE docs ON JSON PREFIX 1 doc: SCHEMA $.title AS title TEXT NOSTEM SORTABLE"
                  + " $.tags AS tags TAG SEPARATOR ; CASESENSITIVE"
                  + " $.v AS v VECTOR HNSW 8 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE M 5",
              "BF.ADD seen a",
              "VADD vectors VALUES 2 1 2 a",
              "TS.ADD series 1 2",
              "ACL SETUSER app on >sesame ~* &* +@all -dump")) {
        theirs.call(command.split(" ", -1));
      }
      String address = "127.0.0.1:" + source.port;
      try (ImportProcess work = beginFrom(address, "--method", "scan", "--cut-over")) {
        assertHas(work.done(), "4 keys", "1 index definitions", "all keys were compared");
      }
      theirs.call("CLIENT", "UNPAUSE");
      assertEquals(schema(theirs), schema(ours));
      Eventually.holds(
          "the index", () -> ours.attempt("FT.SEARCH", "docs", "@tags:{A}").contains("doc:1"));
      assertEquals("1", ours.call("BF.EXISTS", "seen", "a"));
      theirs.call("DEL", "seen", "vectors", "series");
      theirs.call("JSON.SET", "doc:1", "$.title", "\"red\"");
      try (ImportProcess work =
          beginFrom("app:sesame@" + address, "--method", "scan", "--once", "--resume")) {
        assertHas(work.done(), "refuses DUMP");
      }
      assertEquals(theirs.call("DEBUG", "DIGEST"), ours.call("DEBUG", "DIGEST"));
      ours.call("FT.DROPINDEX", "docs");
      try (ImportProcess work = beginFrom(address, "--verify")) {
        assertHas(work.outcome(), "1\nmissing: index \"docs\"");
      }
    }
  }

  private static String schema(TextClient server) throws IOException {
    return server.call("FT.INFO", "docs").replaceFirst("(?s) num_docs .*", "");
  }

  @Test
  void mistakesGiveOneLineAndLeaveTheSourceUnchanged() throws Exception {
    repeat(20_000, "'set', 'k' .. i, string.rep('x', 1000)");
    String digest = redis.call("DEBUG", "DIGEST");
    String wrong = "app:wrong@127.0.0.1:" + redis.port();
    try (ImportProcess work = beginFrom(wrong, "--cut-over")) {
      assertHas(work.failed(), "refuses the login: WRONGPASS", "nothing was imported");
    }
    try (ImportProcess work = beginFrom(wrong, "--verify")) {
      assertEquals("2\n", work.outcome());
    }
    allow("-scan");
    assertHas(failure("--cut-over"), "refuses SCAN: NOPERM", "nothing was imported");
    allow("+scan");
    ours.call("CONFIG", "SET", "maxmemory", "8mb");
    assertHas(failure("--cut-over"), "OOM", "needs more memory", "incomplete");
    ours.call("FLUSHALL");
    ours.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    assertHas(failure("--once"), "has evicted keys", "incomplete");
    assertEquals(digest, redis.call("DEBUG", "DIGEST"));
  }

  @Test
  void keysThatAreNotFromTheSourceAreNeverDeleted() throws Exception {
    redis.call("SET", "theirs", "v");
    ours.call("SET", "own", "v");
    assertHas(failure("--resume", "--cut-over"), "none of the target's keys");
    assertHas(failure("--into-existing", "--cut-over"), "only be filled with --once");
    assertHas(success("--into-existing", "--once", "--max-keys-per-second", "10"), "1 keys");
    assertHas(success("--into-existing", "--verify"), "equal: ");
    assertEquals("2", ours.call("DEL", "own", "theirs"));
    // Clients that have switched too early.
    try (ImportProcess work = begin()) {
      work.awaitLine(FOLLOWS);
      while (work.isAlive()) {
        ours.call("INCR", "own");
        Eventually.pause();
      }
      assertHas(work.failed(), "another client writes to the target");
      assertFalse(work.out().contains("copying again"), work.out());
    }
  }
}
