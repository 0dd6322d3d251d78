package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.request;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys b and f are on the first shard, and a is on the second. Transactions take 2 MiB. */
@NullMarked
@Tag("cluster")
@SharedFixture
class StrictMultiKeyTest {
  private static final String VALUE = "x".repeat(1_500_000);
  private static final String TOO_LARGE =
      "-OOM the request is too large for a transaction across shards: the size limit is 2097152"
          + " bytes (1/32 of the heap, at most 32 MiB); send fewer keys, or allow splitting by slot"
          + " with CONFIG SET atomic-multi-key-strict no|";

  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);

  StrictMultiKeyTest() throws IOException {
    check(
        client,
        "FLUSHALL; CONFIG SET atomic-multi-key yes atomic-multi-key-strict yes",
        "+OK|+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 2, 64 << 20);
    cluster.startShards("0-8191", "8192-16383");
    cluster.awaitLatestVersion();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private String call(String... words) throws IOException {
    client.send(request(words));
    return client.reply().replace(VALUE, "VALUE");
  }

  @ParameterizedTest
  @ValueSource(strings = {"atomic-multi-key-strict", "atomic-multi-key"})
  void aLargeCommandIsSplitOnlyOnRequest(String parameter) throws IOException {
    assertEquals(TOO_LARGE, call("MSET", "a", "1", "b", VALUE, "f", VALUE));
    assertEquals(TOO_LARGE, call("MSET", "b", VALUE, "f", VALUE, "a", "1"));
    check(client, "DBSIZE", ":0|");
    assertEquals("+OK|", call("MSET", "a", VALUE, "b", VALUE));
    assertEquals(TOO_LARGE, call("MGET", "a", "b"));

    assertEquals("+OK|", call("CONFIG", "SET", parameter, "no"));
    assertEquals("*2|$1500000|VALUE|$1500000|VALUE|", call("MGET", "a", "b"));
    assertEquals("+OK|", call("MSET", "a", "1", "b", VALUE, "f", VALUE));
    check(client, "DBSIZE", ":3|");
  }

  @Test
  void aLargeDeletionDeletesNothing() throws IOException {
    List<String> words = new ArrayList<>(List.of("DEL", "a"));
    check(client, "SET a 1", "+OK|");
    for (int i = 0; i < 50; i++) {
      words.add("{b}" + "k".repeat(50_000) + i);
      assertEquals("+OK|", call("SET", words.getLast(), "1"));
    }
    assertEquals(TOO_LARGE, call(words.toArray(String[]::new)));
    check(client, "DBSIZE", ":51|");
  }

  /** A member that has never started holds the feature version back. */
  @Test
  @Tag("long")
  void aCommandWaitsUntilTheClusterHasTransactions(@TempDir Path root) throws Exception {
    try (TestCluster young = new TestCluster(root, 4)) {
      young.start(0, List.of(0), directives("0-8191"));
      young.start(1, List.of(1, 2, 3), directives("8192-16383"));
      young.start(2, List.of(1, 2, 3), directives("8192-16383"));
      RespSocket early = young.endpoint(0);
      check(early, "GET a; CONFIG SET endpoint-timeout-ms 500", "$-1|+OK|");
      checkContains(early, "MSET a 1 b 1", "-CROSSSLOT transactions across shards need feature");
      check(early, "CONFIG SET endpoint-timeout-ms 60000; DBSIZE", "+OK|:0|");
      early.send("MSET a 1 b 1\r\nINCR b\r\n");
      young.start(3, List.of(1, 2, 3), directives("8192-16383"));
      assertEquals("+OK|:2|", early.reply() + early.reply());
    }
  }

  private static String[] directives(String slots) {
    return new String[] {
      "cluster-enabled yes",
      "cluster-slots " + slots,
      "atomic-multi-key yes",
      "atomic-multi-key-strict yes"
    };
  }

  @Test
  void keysOfOneShardHaveNoSuchLimit() throws IOException {
    assertEquals("+OK|", call("MSET", "b", VALUE, "f", VALUE));
    assertEquals("*2|$1500000|VALUE|$1500000|VALUE|", call("MGET", "b", "f"));
  }
}
