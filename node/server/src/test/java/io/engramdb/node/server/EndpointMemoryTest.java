package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests of many clients that together need several times the budget of two small shards. */
@NullMarked
@Tag("long")
@SharedFixture
class EndpointMemoryTest {
  private static final int CLIENTS = 32;
  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);

  EndpointMemoryTest() throws Exception {
    check(client, "FLUSHALL", "+OK|");
    setAtomic(false);
  }

  /** Switches between the settings of a new cluster and those of one that splits by slot. */
  private void setAtomic(boolean atomic) throws Exception {
    String value = atomic ? "yes" : "no";
    check(
        client,
        "CONFIG SET atomic-multi-key " + value + " atomic-multi-key-strict " + value,
        "+OK|");
    cluster.await(1, "CONFIG GET atomic-multi-key-strict", value);
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 2, 40 << 20);
    cluster.startShards("0-8191", "8192-16383");
    cluster.awaitLatestVersion();
  }

  @AfterEach
  void noClientWasDisconnected() throws IOException {
    for (int node = 0; node < 2; node++) {
      checkContains(cluster.direct(node), "INFO stats", "evicted_clients:0");
    }
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  /** The keys b and f are on one shard, and a is on the other. */
  @ParameterizedTest
  @CsvSource({
    "f, b, 1500, *0|",
    "a, a, 200, *0|",
    "f, a, 400, -EXECABORT",
    "a, b, 1500, -EXECABORT Transaction discarded because of: OOM"
  })
  void watchedKeysAreLimitedOnlyAcrossShards(String second, String tag, int count, String expected)
      throws IOException {
    check(client, "WATCH b " + second, "+OK|");
    for (int i = 0; i < count; i++) {
      check(client, "WATCH {" + tag + "}" + "x".repeat(4000) + i, "+OK|");
    }
    checkContains(client, "MULTI; EXEC", "+OK|" + expected);
    check(client, "WATCH b a; MULTI; INCR b; EXEC", "+OK|+OK|+QUEUED|*1|:1|");
  }

  /** The primary refuses the many short keys, and the decoder skips the long ones. */
  @ParameterizedTest
  @CsvSource({
    "false, b, 150000, 1",
    "false, b, 500, 100000",
    "true, b, 150000, 1",
    "true, a, 150000, 1",
    "true, b, 500, 100000"
  })
  void noTransactionRunsAfterAWatchThatDoesNotFit(
      boolean viaEndpoint, String tag, int count, int length) throws IOException {
    RespSocket socket = viaEndpoint ? client : cluster.direct(0);
    String prefix = "{" + tag + "}" + "x".repeat(length);
    String watch = request("WATCH", keys(count).stream().map(key -> prefix + key).toList());
    check(socket, "WATCH b", "+OK|");

    socket.send(watch + "MULTI\r\nINCR b\r\nEXEC\r\n");

    assertEquals("-OOM", socket.reply().split(" ", 2)[0]);
    assertEquals("+OK|+QUEUED|*-1|", socket.reply() + socket.reply() + socket.reply());
    socket.send(watch);
    assertEquals("-OOM", socket.reply().split(" ", 2)[0]);
    check(socket, "UNWATCH; MULTI; INCR b; EXEC", "+OK|+OK|+QUEUED|*1|:1|");
  }

  @Test
  void watchedKeysDoNotCountTowardsLaterRequests() throws IOException {
    for (int i = 0; i < 3200; i++) {
      check(client, "WATCH {a}" + "x".repeat(4000) + i, "+OK|");
    }
    check(client, "EXISTS " + "x".repeat(10_000), ":0|");
    check(client, "SELECT 0; UNWATCH", "+OK|+OK|");
  }

  private static List<String> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> "key" + i).toList();
  }

  private static String request(String command, List<String> arguments) {
    return Stream.concat(Stream.of(command), arguments.stream())
        .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
        .collect(joining("", "*" + (arguments.size() + 1) + "\r\n", ""));
  }

  private static String value(String key, int repeats) {
    return key.repeat(repeats);
  }

  private static String mset(List<String> keys, int repeats) {
    return request(
        "MSET", keys.stream().flatMap(key -> Stream.of(key, value(key, repeats))).toList());
  }

  private static List<String> replies(List<String> keys, int repeats) {
    return keys.stream()
        .map(key -> value(key, repeats))
        .map(v -> "$" + v.length() + "|" + v + "|")
        .toList();
  }

  private static String array(List<String> replies) {
    return "*" + replies.size() + "|" + String.join("", replies);
  }

  private void store(List<String> keys, int repeats) throws IOException {
    for (String key : keys) {
      client.send(Pipelines.set(key, value(key, repeats)));
      assertEquals("+OK|", client.reply());
    }
  }

  /** Sends the requests from all clients at once, through both endpoints. */
  private static void askTogether(String requests, List<String> expected) throws Exception {
    List<Future<?>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < CLIENTS; i++) {
        RespSocket socket = cluster.endpoint(i % 4 == 0 ? 1 : 0);
        results.add(
            threads.submit(
                () -> {
                  socket.send(requests);
                  for (String wanted : expected) {
                    String reply = socket.reply();
                    assertTrue(
                        wanted.equals(reply), reply.substring(0, Math.min(200, reply.length())));
                  }
                  return null;
                }));
      }
    }
    for (Future<?> result : results) {
      result.get();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wideRequestsTakeTurns(boolean atomic) throws Exception {
    setAtomic(atomic);
    List<String> keys = keys(5000);
    askTogether(
        mset(keys, 8) + request("MGET", keys) + request("EXISTS", keys),
        List.of("+OK|", array(replies(keys, 8)), ":5000|"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wideReadsStayCompleteWhileSlotsMove(boolean atomic) throws Exception {
    setAtomic(atomic);
    List<String> keys = keys(3000);
    client.send(mset(keys, 30));
    assertEquals("+OK|", client.reply());
    FutureTask<?> moves =
        new FutureTask<>(() -> cluster.move("key1", 0) && cluster.move("key1", 1));
    Thread.ofPlatform().start(moves);
    do {
      askTogether(
          request("MGET", keys) + "DBSIZE\r\n", List.of(array(replies(keys, 30)), ":3000|"));
    } while (!moves.isDone());
    moves.get();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeRepliesTakeTurns(boolean atomic) throws Exception {
    setAtomic(atomic);
    // Seven values stay just below the size limit of a transaction.
    List<String> keys = keys(atomic ? 7 : 10);
    store(keys, 40_000);
    List<String> expected = new ArrayList<>(replies(keys, 40_000));
    expected.add(array(expected));
    askTogether(
        keys.stream().map(key -> "GET " + key + "\r\n").collect(joining()) + request("MGET", keys),
        expected);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeWritesTakeTurns(boolean atomic) throws Exception {
    setAtomic(atomic);
    askTogether(mset(keys(4), 50_000), List.of("+OK|"));
  }

  @Test
  void largeTransactionsTakeTurns() throws Exception {
    int commands = 1000;
    List<String> expected = new ArrayList<>(List.of("+OK|"));
    expected.addAll(Collections.nCopies(commands, "+QUEUED|"));
    expected.add(array(Collections.nCopies(commands, "+OK|")));
    String write = Pipelines.set("b", value("b", 1000));
    askTogether("MULTI\r\n" + write.repeat(commands) + "EXEC\r\n", expected);
  }

  @Test
  void aReplyNeedsRoomForOneCopyOnly() throws Exception {
    List<String> keys = keys(56);
    store(keys, 45_000);
    client.send(request("MGET", keys) + "PING\r\n");
    assertTrue(array(replies(keys, 45_000)).equals(client.reply()));
    assertEquals("+PONG|", client.reply());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplyThatCannotFitIsAnErrorAndTheConnectionStays(boolean atomic) throws Exception {
    setAtomic(atomic);
    store(List.of("a", "b"), 500_000);
    client.send("MGET" + " a b".repeat(40) + "\r\n");
    assertTrue(client.reply().startsWith("-OOM"));
    check(client, "EXISTS a b", ":2|");
  }
}
