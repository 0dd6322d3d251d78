package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.engramdb.node.rdb.StockRedis;
import io.engramdb.node.rdb.TextClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Keys that expire within ten minutes leave {@code engram import} with their exact times. */
@Timeout(180)
@Tag("long")
class ImportExpiryTest {
  private static final int DATABASES = 16;

  @TempDir Path directory;
  private StockRedis source;
  private LoneNode node;
  private TextClient target;

  @BeforeEach
  void start() throws Exception {
    String program = System.getenv("REDIS8_SERVER");
    assumeTrue(program != null, "REDIS8_SERVER does not name a Redis 8");
    source = StockRedis.start(program, directory, "--repl-diskless-sync-delay", "0");
    Path own = Files.createDirectory(directory.resolve("node"));
    node = new LoneNode(own, "--cluster-enabled", "no", "--enable-debug-command", "yes");
    target = new TextClient(node.port);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : Arrays.<AutoCloseable>asList(target, node, source)) {
      if (each != null) {
        each.close();
      }
    }
  }

  @Test
  void keysOfOneNameInSeveralDatabasesKeepTheirOwnTimes() throws Exception {
    for (int database = 0; database < DATABASES; database++) {
      run("SELECT " + database, "SET session v EX " + (200 + database));
    }
    try (ImportProcess work = follow()) {
      run("SWAPDB 2 5");
      assertSameTimesAfter(work);
    }
  }

  @Test
  void aTimeFollowsItsKey() throws Exception {
    List<String> keys = List.of("renamed", "replaced", "once", "copied", "moved", "a", "b");
    for (int i = 0; i < keys.size(); i++) {
      run("SET " + keys.get(i) + " v EX " + (200 + i));
    }
    try (ImportProcess work = follow()) {
      run("RENAME renamed replaced", "RENAMENX once new", "MOVE moved 3");
      run("COPY copied copy", "COPY copied copy DB 2");
      run("MULTI", "RENAME a spare", "RENAME b a", "RENAME spare b", "EXEC");
      assertSameTimesAfter(work);
    }
  }

  @Test
  void theChangesOfTheSourceHold() throws Exception {
    for (String key : List.of("later", "sooner", "persisted", "set", "kept", "many", "deleted")) {
      run("SET " + key + " v EX 300");
    }
    try (ImportProcess work = follow()) {
      run("EXPIRE later 400 GT", "EXPIRE sooner 200 LT", "PERSIST persisted");
      run("SET set w EX 250", "SET kept w KEEPTTL", "MSETEX 1 many w KEEPTTL");
      run("DEL deleted", "RPUSH deleted w");
      assertSameTimesAfter(work);
    }
  }

  @Test
  void aChangeOfTimeThatFindsNoFieldIsReported() throws Exception {
    run("HSETEX hash EX 300 FIELDS 3 a 1 b 2 c 3");
    try (ImportProcess work = follow()) {
      // As if the fields had expired in the target before the next commands arrived.
      assertEquals("2", target.call("HDEL", "hash", "a", "b"));
      run("HEXPIRE hash 400 FIELDS 2 a c");
      run("MULTI", "HPERSIST hash FIELDS 2 b c", "SET other v", "EXEC");
      String result = end(work);
      assertTrue(result.contains(", 2 changes of a time to live found no key or field"), result);
    }
  }

  private void run(String... commands) throws IOException {
    for (String command : commands) {
      source.call(command.split(" ", -1));
    }
  }

  private ImportProcess follow() throws Exception {
    String from = "redis://127.0.0.1:" + source.port();
    ImportProcess work = ImportProcess.start(directory, from, "--to", "127.0.0.1:" + node.port);
    try {
      work.awaitLine("following the source");
    } catch (Exception | AssertionError e) {
      work.close();
      throw e;
    }
    return work;
  }

  private String end(ImportProcess work) throws Exception {
    run("CONFIG SET repl-ping-replica-period 3600");
    work.awaitLine("offset " + LiveImportTest.offset(source) + ", lag 0 bytes");
    work.tellToEnd();
    return work.done();
  }

  private void assertSameTimesAfter(ImportProcess work) throws Exception {
    String result = end(work);
    try (TextClient theirs = new TextClient(source.port())) {
      SameContent.check(theirs, target, DATABASES, "after the import");
    }
    assertFalse(result.contains("found no key"), result);
  }
}
