package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.rdb.StockRedis;
import io.engramdb.node.rdb.TextClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The source extends the lives of keys and fields that expire before a lagging import has them. */
@Timeout(180)
@Tag("long")
class ImportLagTest {
  private static final String COMPARED = "all keys were compared, and are equal";
  private static final String LOSS = "the target has expired data too early";

  @TempDir Path directory;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private String program;
  private StockRedis source;
  private TextClient target;
  private int targetPort;
  private String login = "";
  private int sessions = 100;

  @BeforeEach
  void start() throws Exception {
    program = System.getenv("REDIS8_SERVER");
    assumeTrue(program != null, "REDIS8_SERVER does not name a Redis 8");
    source = open(StockRedis.start(program, directory, "--repl-diskless-sync-delay", "0"));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  @Test
  void engramKeepsEverythingWithoutAComparison() throws Exception {
    startEngram();
    sessions = 70_000;
    String result = importWithLag("--cut-over");
    assertSameContent();
    assertFalse(result.contains(COMPARED) || result.contains("warning"), result);
    assertFalse(result.contains("found no key"), result);
  }

  @Test
  void aTargetThatHasKeysKeepsEverything() throws Exception {
    startEngram();
    run("SET own v");
    target.call("SET", "own", "v");
    String result = importWithLag("--until-caught-up", "--into-existing");
    assertSameContent();
    assertFalse(result.contains("warning"), result);
  }

  @Test
  void aCutOverRepairsWhatAnotherServerHasExpired() throws Exception {
    startRedis();
    sessions = 70_000;
    String result = importWithLag("--cut-over");
    assertSameContent();
    assertTrue(result.contains(COMPARED), result);
  }

  @Test
  void aCutOverRepairsWhatAUserWithoutThePermissionHasLost() throws Exception {
    startEngram();
    target.call("ACL", "SETUSER", "default", "-client|hold-expiry");
    String result = importWithLag("--cut-over");
    assertSameContent();
    assertTrue(result.contains(COMPARED), result);
  }

  @Test
  void aCutOverRepairsWhatAReaderOfTheTargetHasExpired() throws Exception {
    startEngram();
    run("ACL SETUSER default -client|pause");
    ImportProcess work = start("--cut-over", "--quiet-seconds", "8");
    work.awaitLine("stop the writers now");
    run("MULTI", "HSET cart early 1", "PEXPIRE cart 3000", "SET marker v", "EXEC");
    Eventually.holds("the key arrives", () -> target.call("EXISTS", "marker").equals("1"));
    target.call("CLIENT", "PAUSE", "60000", "WRITE");
    run("HSET cart late 2", "EXPIRE cart 900");
    Eventually.holds("the key expires", () -> target.call("EXISTS", "cart").equals("0"));
    target.call("CLIENT", "UNPAUSE");
    String result = work.done();
    assertEquals("2", target.call("HLEN", "cart"));
    assertTrue(result.contains(COMPARED), result);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRepairKeepsTheKeyOfAWriterThatHasDisconnected(boolean grantsHold) throws Exception {
    if (grantsHold) {
      startEngram();
    } else {
      startRedis();
    }
    run("ACL SETUSER default -client|pause");
    ImportProcess work = start("--cut-over", "--quiet-seconds", "4");
    work.awaitLine("stop the writers now");
    try (TextClient other = new TextClient(targetPort)) {
      other.call("SET", "own", "v");
      // The names of these keys exceed what a comparison can hold.
      other.call(
          "EVAL", "for i = 1, 100 do redis.call('SET', ('x'):rep(1e5) .. i, 1) end return 1", "0");
    }
    run("SET brief v PX 1");
    String result = work.done();
    assertEquals("v", target.call("GET", "own"));
    assertEquals("101", target.call("DBSIZE"));
    assertTrue(result.contains("comparing all keys"), result);
    assertTrue(result.contains("remain in the target, such as"), result);
    assertFalse(result.contains(COMPARED), result);
  }

  @Test
  void aRepairDeletesWhatHasExpiredInTheSourceAlone() throws Exception {
    startRedis();
    // The source then sends no DEL for the key that INCR creates again in the target.
    run("DEBUG SET-ACTIVE-EXPIRE 0");
    String result = importWithLag("--cut-over");
    assertEquals("0", target.call("EXISTS", "count"));
    assertTrue(result.contains(COMPARED), result);
  }

  @Test
  void aTargetUserThatMayNotCompareLearnsOfALoss() throws Exception {
    startRedis();
    target.call("ACL", "SETUSER", "default", "-pexpiretime", "-pttl");
    String error = lagBehind("--cut-over").failed();
    assertTrue(error.contains(LOSS) && error.contains("can't be compared"), error);
  }

  @Test
  void aSourceUserThatMayNotCompareLearnsOfALoss() throws Exception {
    startRedis();
    run("ACL SETUSER mover on >secret +psync +replconf +ping +info +client");
    login = "mover:secret@";
    String error = lagBehind("--cut-over").failed();
    assertTrue(error.contains(LOSS) && error.contains("can't be compared"), error);
  }

  @Test
  void aUserThatMayNotCompareIsWarnedIfNoLossIsSeen() throws Exception {
    startRedis();
    run("ACL SETUSER mover on >secret +psync +replconf +ping +info +client");
    login = "mover:secret@";
    ImportProcess work = startLagging("--cut-over", "-o", "json");
    run("SET brief v PX 1", "SET lasting v");
    target.call("CLIENT", "UNPAUSE");
    String result = work.done();
    assertEquals("v", target.call("GET", "lasting"));
    assertTrue(result.contains("be compared") && result.contains("check with --verify"), result);
    assertTrue(result.replaceAll("\\s", "").contains("\"mayLackData\":true"), result);
  }

  @Test
  void anImportThatDoesNotCompareFailsAfterALossAndCanBeResumed() throws Exception {
    startRedis();
    String error = lagBehind("--until-caught-up").failed();
    assertTrue(error.contains(LOSS) && error.contains("--cut-over"), error);
    start("--resume", "--cut-over").done();
    assertSameContent();
  }

  @Test
  void anImportThatHasSeenNoLossOnlyWarns() throws Exception {
    startRedis();
    ImportProcess work = startLagging("--until-caught-up");
    run("SET brief v PX 1", "HSETEX hash EX 900 FIELDS 1 a 1", "HPERSIST hash FIELDS 2 a absent");
    target.call("CLIENT", "UNPAUSE");
    String result = work.done();
    assertTrue(result.contains("check with --verify"), result);
    assertTrue(result.strip().endsWith("; short-lived data may be missing"), result);
  }

  @Test
  void longLivesNeedNoComparison() throws Exception {
    startRedis();
    run("SET early v EX 900", "HSETEX hash EX 900 FIELDS 1 a 1");
    ImportProcess work = startLagging("--cut-over", "-o", "json");
    run("SET late v EX 900", "EXPIRE early 950", "HEXPIRE hash 950 FIELDS 1 a");
    target.call("CLIENT", "UNPAUSE");
    String result = work.done().replaceAll("\\s", "");
    assertSameContent();
    assertTrue(result.contains("\"verified\":false"), result);
    assertTrue(result.contains("\"mayLackData\":false"), result);
    assertTrue(result.contains("\"warnings\":[]"), result);
  }

  private String importWithLag(String... flags) throws Exception {
    return lagBehind(flags).done();
  }

  /** Holds the target's writes back until every first expiry time has passed. */
  private ImportProcess lagBehind(String... flags) throws Exception {
    String firstMs = Long.toString(System.currentTimeMillis() + 12_000);
    forEachSession("'SET', name, 'v', 'PXAT', " + firstMs);
    run("HSET profile plain 1", "HSETEX profile PXAT " + firstMs + " FIELDS 2 token t nonce n");
    run("HSETEX only PXAT " + firstMs + " FIELDS 1 a 1");
    ImportProcess work = startLagging(flags);

    forEachSession("'EXPIRE', name, 900");
    run("HEXPIRE profile 900 FIELDS 1 token", "HPERSIST only FIELDS 1 a");
    run("HSET cart early 1", "PEXPIREAT cart " + firstMs, "HSET cart late 2", "EXPIRE cart 900");
    run("SET lock owner PXAT " + firstMs, "PERSIST lock");
    run("SET count 1 PXAT " + firstMs, "INCR count");
    assertTrue(System.currentTimeMillis() < Long.parseLong(firstMs), "the set-up took too long");

    Eventually.holds("the time passes", () -> System.currentTimeMillis() > Long.parseLong(firstMs));
    target.call("CLIENT", "UNPAUSE");
    return work;
  }

  private ImportProcess startLagging(String... flags) throws Exception {
    target.call("CLIENT", "PAUSE", "60000", "WRITE");
    ImportProcess work = start(flags);
    Eventually.holds(
        "the source takes its snapshot",
        () -> source.call("INFO", "replication").matches("(?s).*state=(online|send_bulk).*"));
    return work;
  }

  private ImportProcess start(String... flags) throws IOException {
    List<String> words = new ArrayList<>(List.of(flags));
    words.addFirst("redis://" + login + "127.0.0.1:" + source.port());
    words.addAll(List.of("--to", "127.0.0.1:" + targetPort));
    return open(ImportProcess.start(directory, words.toArray(String[]::new)));
  }

  private void forEachSession(String call) throws IOException {
    String body = "local name = 'session:' .. i redis.call(" + call + ")";
    source.call("EVAL", "for i = 1, " + sessions + " do " + body + " end return 1", "0");
  }

  private void startEngram() throws Exception {
    Path own = Files.createDirectory(directory.resolve("target"));
    connect(
        open(new LoneNode(own, "--cluster-enabled", "no", "--enable-debug-command", "yes")).port);
  }

  private void startRedis() throws Exception {
    Path own = Files.createDirectory(directory.resolve("target"));
    connect(open(StockRedis.start(program, own)).port());
  }

  private void connect(int port) throws IOException {
    targetPort = port;
    target = open(new TextClient(port));
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.add(resource);
    return resource;
  }

  private void run(String... commands) throws IOException {
    for (String command : commands) {
      source.call(command.split(" ", -1));
    }
  }

  private void assertSameContent() throws Exception {
    run("CLIENT UNPAUSE");
    // A digest includes an expired field until a read or the background expiry has deleted it.
    assertEquals("0", source.call("HEXISTS", "profile", "nonce"));
    assertEquals("0", target.call("HEXISTS", "profile", "nonce"));
    try (TextClient theirs = new TextClient(source.port())) {
      SameContent.check(theirs, target, 1, "after the import");
    }
  }
}
