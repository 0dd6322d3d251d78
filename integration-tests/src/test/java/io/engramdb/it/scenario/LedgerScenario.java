package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares a node's memory ledger with its heap after a full collection. Each test builds up some
 * state, measures both, removes the state and measures again. The two differences must agree.
 */
@NullMarked
@Tag("long")
@SharedFixture
class LedgerScenario {
  private static final long MB = 1 << 20;
  private static final long DATA_BYTES = 48 * MB;
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Pattern USED_KB = Pattern.compile("used (\\d+)K");

  /** What the budget leaves to the JVM and the log, without the share of the collector. */
  private static final long RESERVE_BYTES = 56 * MB;

  private static final Cluster CLUSTER =
      Cluster.start(
          ClusterOptions.plain()
              .withoutClusterMode()
              .withReplicas(0)
              .with("--single-node", "--heap", "512m")
              // Otherwise a full collection leaves garbage in regions that are nearly full.
              .withEnvironment(Map.of("ENGRAM_JAVA_OPTS", "-XX:MarkSweepDeadRatio=0")));

  private record Sample(long ledgerBytes, long heapBytes) {
    long outsideBytes() {
      return heapBytes - ledgerBytes;
    }
  }

  private final RespClient admin = CLUSTER.connect(CLUSTER.firstPort(), LONG);
  private final List<RespClient> clients = new ArrayList<>();

  LedgerScenario() throws IOException {}

  @BeforeAll
  static void awaitPrimary() {
    CLUSTER.awaitPrimary();
  }

  @AfterAll
  static void stopCluster() {
    CLUSTER.close();
  }

  @AfterEach
  void disconnect() {
    clients.forEach(RespClient::close);
    admin.close();
  }

  /** In the Lua arguments, {@code n} counts the calls and {@code v} is a value of that size. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          100     | 'SET', n, v, 'EX', 100000
          20000   | 'SET', n, v
          700000  | 'SET', n, v
          1100000 | 'SET', n, v
          30000   | 'APPEND', n % 100, v
          30      | 'HSET', n - n % 5, n, v
          100     | 'HSET', n % 10, n, v
          600000  | 'HSET', n % 10, n, v
          100     | 'HSETEX', n % 1000, 'EX', 100000, 'FIELDS', 1, n, v
          200     | 'RPUSH', n % 1000, v
          1100000 | 'RPUSH', n % 10, v
          100     | 'SADD', n % 10, n .. v
          100     | 'ZADD', n % 10, n, n .. v
          200     | 'XADD', n % 100, '*', 'field', v
          1100000 | 'XADD', n % 10, '*', 'field', v
          """)
  void data(int valueBytes, String arguments) throws IOException {
    fill(valueBytes, arguments);
    assertAgreement(arguments + " with " + valueBytes + " B");
  }

  @Test
  void garbageInTheArena() throws IOException {
    int keys = fill(1000, "'SET', n, v");
    call(admin, "EVAL", "for n = 1, ARGV[1], 3 do redis.call('DEL', n) end", "0", "" + keys);
    assertAgreement("garbage");
  }

  @Test
  void unreadReplies() throws IOException {
    for (int i = 0; i < 6; i++) {
      StringBuilder value = new StringBuilder();
      for (long n = i * 10_000_000L; value.length() < 12 * MB; n++) {
        value.append(n);
      }
      call(admin, "SET", "key", value.toString());
      RespClient reader = connect();
      reader.send("PING");
      reader.send("GET", "key");
      reader.flush();
      reader.receive();
    }
    assertAgreement("replies");
  }

  @Test
  void queuedTransactions() throws IOException {
    for (int valueBytes : List.of(10, 1000, 100_000, 1_100_000)) {
      RespClient client = connect();
      call(client, "MULTI");
      repeat(client, (int) (10 * MB / (valueBytes + 100)), "SET", "#", "v".repeat(valueBytes));
    }
    assertAgreement("transactions");
  }

  @Test
  void unfinishedRequests() throws IOException {
    for (int i = 0; i < 400; i++) {
      int announcedBytes = i < 10 ? 3_000_000 : 60_000;
      String start = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + announcedBytes + "\r\n";
      RespClient client = connect();
      client.sendRaw((start + "v".repeat(announcedBytes / 2)).getBytes(StandardCharsets.US_ASCII));
      client.flush();
    }
    assertAgreement("requests");
  }

  @ParameterizedTest
  @CsvSource({"WATCH", "SUBSCRIBE", "SSUBSCRIBE", "PSUBSCRIBE"})
  void registrations(String command) throws IOException {
    Sample before = sample();
    repeat(connect(), 100_000, command, "#");
    assertReleased(before, assertAgreement(command));
  }

  @Test
  void trackedKeys() throws IOException {
    Sample before = sample();
    RespClient client = connect();
    call(client, "HELLO", "3");
    call(client, "CLIENT", "TRACKING", "ON");
    repeat(client, 80_000, "GET", "#");
    assertReleased(before, assertAgreement("tracking"));
  }

  @Test
  void blockedClients() throws IOException {
    Sample before = sample();
    for (int i = 0; i < 100; i++) {
      List<String> words = new ArrayList<>(List.of("BLPOP"));
      for (int key = 0; key < 1000; key++) {
        words.add("queue:" + i + ":" + key);
      }
      words.add("0");
      RespClient client = connect();
      client.send(words.toArray(String[]::new));
      client.flush();
    }
    Await.until("all wait", LONG, () -> NodeInfo.of(admin).number("blocked_clients") == 100);
    assertReleased(before, assertAgreement("blocked clients"));
  }

  @Test
  void idleConnections() throws IOException {
    for (int i = 0; i < 900; i++) {
      call(connect(), "ECHO", "v".repeat(20_000));
    }
    assertAgreement("connections");
  }

  private RespClient connect() throws IOException {
    clients.add(CLUSTER.connect(CLUSTER.firstPort(), LONG));
    return clients.getLast();
  }

  private static void call(RespClient client, String... words) throws IOException {
    Reply reply = client.call(words);
    assertFalse(reply.isError(), reply::toString);
  }

  /** Sends a request that often, each time with another name for {@code #}. */
  private static void repeat(RespClient client, int count, String... words) throws IOException {
    int place = List.of(words).indexOf("#");
    for (int done = 0; done < count; done += 1000) {
      int batch = Math.min(1000, count - done);
      for (int i = 0; i < batch; i++) {
        words[place] = "name:" + (done + i);
        client.send(words);
      }
      client.flush();
      for (int i = 0; i < batch; i++) {
        Reply reply = client.receive();
        assertFalse(reply.isError(), reply::toString);
      }
    }
  }

  /** Returns the number of calls that it took. */
  private int fill(int valueBytes, String arguments) throws IOException {
    String script =
        String.format(
            Locale.ROOT,
            "local v = ('v'):rep(%d) for n = ARGV[1] + 1, ARGV[2] + 0 do redis.call(%s) end",
            valueBytes,
            arguments);
    int calls = 0;
    while (NodeInfo.of(admin).number("used_memory") < DATA_BYTES) {
      int end = calls + Math.clamp(4 * MB / valueBytes, 1, 20_000);
      call(admin, "EVAL", script, "0", "" + calls, "" + end);
      calls = end;
    }
    return calls;
  }

  /** The table of that many registrations would take a whole region of 2 MB. */
  private static void assertReleased(Sample before, Sample after) {
    long keptBytes = after.outsideBytes() - before.outsideBytes();
    assertTrue(keptBytes < 3 * MB / 2, () -> keptBytes + " bytes remain");
  }

  /** Removes the state, and returns the sample without it. */
  private Sample assertAgreement(String state) throws IOException {
    Sample with = sample();
    clients.forEach(RespClient::close);
    Await.until("alone", LONG, () -> NodeInfo.of(admin).number("connected_clients") == 1);
    call(admin, "FLUSHALL");
    Sample without = sample();
    long ledger = with.ledgerBytes() - without.ledgerBytes();
    long heap = with.heapBytes() - without.heapBytes();
    long outside = without.outsideBytes();
    String figures =
        String.format(
            Locale.ROOT,
            "%s: ledger %d KB, heap %d KB; %d KB remain outside the ledger",
            state,
            ledger >> 10,
            heap >> 10,
            outside >> 10);
    System.out.println(figures);
    // The ledger includes the unused ends of regions, up to a third; the collector's figure does
    // not.
    assertAll(
        figures,
        () -> assertTrue(heap < ledger + ledger / 20 + 2 * MB, "the ledger misses memory"),
        () -> assertTrue(ledger < heap * 3 / 2 + 2 * MB, "the ledger counts too much"),
        () -> assertTrue(outside < RESERVE_BYTES, "the reserve is exceeded"));
    return without;
  }

  private Sample sample() throws IOException {
    Await.until(
        "no snapshot", LONG, () -> NodeInfo.of(admin).number("rdb_bgsave_in_progress") == 0);
    jcmd("GC.run");
    Matcher used = USED_KB.matcher(jcmd("GC.heap_info"));
    assertTrue(used.find());
    NodeInfo info = NodeInfo.of(admin);
    return new Sample(
        info.number("mem_budget_capacity") - info.number("mem_budget_available"),
        Long.parseLong(used.group(1)) << 10);
  }

  private static String jcmd(String command) {
    String tool = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String pid = "" + CLUSTER.process(CLUSTER.firstPort()).pid();
    return Command.run(LONG, tool, "-J-XX:TieredStopAtLevel=1", pid, command).orFail().out();
  }
}
