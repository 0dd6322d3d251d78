package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.rdb.StockRedis;
import io.engramdb.node.rdb.TextClient;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that follows another server by REPLICAOF. {@code -Dseed=N} for other commands. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("cluster")
class FollowerTest {
  private static final int COMMANDS = 800;
  private static final int DATABASES = 4;
  private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(60);

  @TempDir Path directory;

  private final long seed = Seeds.orRandom();
  private final String what = "-Dseed=" + seed;

  private LoneNode node(String name, String... more) throws Exception {
    Path own = Files.createDirectories(directory.resolve(name));
    String[] words = new String[more.length + 4];
    System.arraycopy(
        new String[] {"--enable-debug-command", "yes", "--cluster-enabled", "no"}, 0, words, 0, 4);
    System.arraycopy(more, 0, words, 4, more.length);
    return new LoneNode(own, words);
  }

  private StockRedis redis(String... more) throws Exception {
    return StockRedis.start(directory, more);
  }

  private static void follow(LoneNode node, int port) throws IOException {
    assertEquals("+OK|", node.client.ask("REPLICAOF 127.0.0.1 " + port));
  }

  private static Map<String, String> awaitLink(LoneNode node, String state) throws IOException {
    return node.await("replication", facts -> state.equals(facts.get("master_link_status")));
  }

  /** Until the node has what is written last. */
  private static void awaitCaughtUp(TextClient source, LoneNode node, String word)
      throws IOException {
    source.call("SELECT", "0");
    source.call("SET", "marker", word);
    long endNs = System.nanoTime() + LIMIT_NS;
    String value = "";
    while (!value.contains(word)) {
      assertTrue(System.nanoTime() < endNs, "the node stays at " + value);
      Eventually.pause();
      value = node.client.ask("GET marker");
    }
  }

  private void compare(int source, LoneNode node) throws IOException {
    try (TextClient theirs = new TextClient(source);
        TextClient ours = new TextClient(node.port)) {
      SameContent.check(theirs, ours, DATABASES, what);
    }
  }

  @Test
  void aNodeFollowsRedisUntilItIsPromoted() throws Exception {
    try (StockRedis redis = redis("--repl-diskless-sync-delay", "0", "--requirepass", "");
        LoneNode node = node("node");
        TextClient source = new TextClient(redis.port());
        RandomWriter writer = new RandomWriter(redis.port(), seed, DATABASES)) {
      node.client.ask("SET own 1");
      writer.write(COMMANDS);
      follow(node, redis.port());
      writer.write(COMMANDS);
      awaitCaughtUp(source, node, "first");
      compare(redis.port(), node);
      writer.write(COMMANDS);
      awaitCaughtUp(source, node, "second");
      compare(redis.port(), node);

      assertEquals(
          "-READONLY You can't write against a read only replica.|", node.client.ask("SET a 1"));
      Map<String, String> facts = awaitLink(node, "up");
      assertEquals("slave", facts.get("role"));
      assertEquals("" + redis.port(), facts.get("master_port"));
      assertEquals("0", facts.get("master_sync_in_progress"));
      source.call("INCR", "counter");
      assertEquals("1", source.call("WAIT", "1", "60000"), "what is acknowledged is committed");
      assertTrue(redis.call("INFO", "replication").contains("port=" + node.port + ",state=online"));

      assertEquals("+OK|", node.client.ask("REPLICAOF NO ONE"));
      source.call("SET", "counter", "later");
      assertEquals("$1|1|", node.client.ask("GET counter"));
      assertEquals("+OK|", node.client.ask("SET a 1"));
      assertEquals("master", node.info("replication").get("role"));
      node.await("replication", unused -> !hasReplica(redis));
      assertEquals("$1|1|", node.client.ask("GET counter"));
    }
  }

  private static boolean hasReplica(StockRedis redis) {
    try {
      return !redis.call("INFO", "replication").contains("connected_slaves:0");
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  @Tag("long")
  void aNodeThatComesBackGoesOnWhereItWas() throws Exception {
    try (StockRedis redis = redis("--repl-diskless-sync-delay", "0");
        TextClient source = new TextClient(redis.port());
        RandomWriter writer = new RandomWriter(redis.port(), seed, DATABASES)) {
      writer.write(COMMANDS / 2);
      try (LoneNode node = node("node")) {
        follow(node, redis.port());
        awaitCaughtUp(source, node, "first");
        awaitLink(node, "up");
      }
      writer.write(COMMANDS / 2);
      try (LoneNode node = node("node")) {
        awaitCaughtUp(source, node, "second");
        awaitLink(node, "up");
        compare(redis.port(), node);
        assertTrue(node.client.ask("BGSAVE").startsWith("+Background saving started"));
        node.await("persistence", facts -> facts.get("rdb_bgsave_in_progress").equals("0"));
      }
      writer.write(COMMANDS / 2);
      try (LoneNode node = node("node")) {
        awaitCaughtUp(source, node, "third");
        compare(redis.port(), node);
      }
      String stats = redis.call("INFO", "stats");
      assertTrue(stats.contains("sync_full:1\r"), stats);
      assertTrue(stats.contains("sync_partial_ok:2\r"), stats);
    }
  }

  @Test
  void aSnapshotThatBreaksOffLeavesNothing() throws Exception {
    try (StockRedis redis = redis("--repl-diskless-sync-delay", "0", "--rdbcompression", "no");
        CutRelay relay = new CutRelay(redis.port(), 3_000_000);
        ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        LoneNode node = node("node")) {
      redis.call("DEBUG", "POPULATE", "20000", "key", "1000");
      node.client.ask("SET own 1");
      follow(node, relay.port());
      node.await(
          "replication",
          facts -> facts.containsKey("master_link_last_error") && relay.accepted() > 1);
      assertEquals("down", node.info("replication").get("master_link_status"));
      assertEquals("+OK|", node.client.ask("REPLICAOF NO ONE"));
      assertEquals(":0|", node.client.ask("DBSIZE"));

      node.client.ask("CONFIG SET replica-serve-stale-data no");
      // A source that answers would start a load, during which the error is -LOADING.
      follow(node, silent.getLocalPort());
      assertEquals(
          "-MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.|",
          node.client.ask("GET own"));
      String script = "EVAL \"#!lua flags=no-writes%s\\n return redis.call('%s','own')\" 0";
      String stale = node.client.ask(script.formatted("", "ECHO"));
      assertTrue(stale.startsWith("-MASTERDOWN "), stale);
      String allowed = script.formatted(",allow-stale", "%s");
      assertEquals("$3|own|", node.client.ask(allowed.formatted("ECHO")));
      String refusal = node.client.ask(allowed.formatted("GET"));
      assertTrue(refusal.contains("Can not execute the command on a stale replica"), refusal);
      assertEquals("+OK|", node.client.ask("REPLICAOF 127.0.0.1 " + redis.port()));
      awaitLink(node, "up");
      assertEquals(":20000|", node.client.ask("DBSIZE"));
    }
  }

  @Test
  void whatAnotherHistoryHadIsNotAcknowledgedInThisOne() throws Exception {
    try (StockRedis old = redis("--repl-diskless-sync-delay", "0");
        StockRedis fresh = redis("--repl-diskless-sync-delay", "0");
        CutRelay relay = new CutRelay(old.port(), Long.MAX_VALUE);
        LoneNode node = node("node")) {
      follow(node, relay.port());
      awaitLink(node, "up");
      old.call("SET", "long", "x".repeat(1_000_000));
      assertEquals("1", old.call("WAIT", "1", "60000"));
      relay.redirect(fresh.port());
      fresh.call("SET", "short", "x");
      node.await("keyspace", facts -> hasReplica(fresh));
      assertEquals("1", fresh.call("WAIT", "1", "60000"));
      String facts = fresh.call("INFO", "replication");
      long acknowledged = number(facts, "state=online,offset=");
      assertTrue(acknowledged <= number(facts, "master_repl_offset:"), facts);
    }
  }

  private static long number(String text, String behind) {
    String rest = text.substring(text.indexOf(behind) + behind.length());
    return Long.parseLong(rest.split("[^0-9]", 2)[0]);
  }

  @Test
  @Tag("long")
  void aPauseOfClientsHoldsUpWhatTheSourceSays() throws Exception {
    try (LoneNode first = node("first");
        LoneNode second = node("second")) {
      assertEquals("+OK|", second.client.ask("CONFIG SET bind-source-addr 127.0.0.2"));
      follow(second, first.port);
      awaitLink(second, "up");
      first.await("replication", facts -> facts.get("slave0").startsWith("ip=127.0.0.2,"));

      assertEquals("+OK|", second.client.ask("CLIENT PAUSE 100000 WRITE"));
      assertEquals("+OK|", first.client.ask("SET key value"));
      Map<String, String> facts =
          second.await(
              "replication",
              each ->
                  Long.parseLong(each.get("slave_read_repl_offset")) == offset(first)
                      && !each.get("slave_read_repl_offset").equals(each.get("slave_repl_offset")));
      assertTrue(Long.parseLong(facts.get("slave_repl_offset")) < offset(first), facts.toString());
      assertEquals("$-1|", second.client.ask("GET key"));
      assertEquals("+OK|", second.client.ask("CLIENT UNPAUSE"));
      assertEquals(":1|", first.client.ask("WAIT 1 60000"));
      assertEquals("$5|value|", second.client.ask("GET key"));
    }
  }

  @Test
  void aTransactionWithAScriptThatDeclaresToWriteIsRefusedAsAWhole() throws Exception {
    try (LoneNode node = node("node")) {
      node.client.ask("MULTI");
      node.client.ask("EVAL \"#!lua\\n return 1\" 0");
      try (TextClient other = new TextClient(node.port)) {
        other.call("REPLICAOF", "127.0.0.1", "1");
      }
      String refusal = node.client.ask("EXEC");
      assertTrue(
          refusal.startsWith("-EXECABORT Transaction discarded because of: READONLY "), refusal);
    }
  }

  @Test
  @Tag("long")
  void aPasswordMayBeSetWhenItIsMissed() throws Exception {
    try (StockRedis redis = redis("--repl-diskless-sync-delay", "0");
        LoneNode node = node("node")) {
      redis.call("CONFIG", "SET", "requirepass", "sesame");
      follow(node, redis.port());
      node.await(
          "replication",
          facts -> facts.getOrDefault("master_link_last_error", "").contains("NOAUTH"));
      assertEquals("+OK|", node.client.ask("CONFIG SET masterauth sesame"));
      awaitLink(node, "up");
    }
  }

  @Test
  @Tag("long")
  void whomToFollowIsInSnapshots() throws Exception {
    try (LoneNode node = node("node")) {
      assertEquals("+OK|", node.client.ask("REPLICAOF \"no such host\" 1"));
      assertTrue(node.client.ask("BGSAVE").startsWith("+Background saving started"));
      node.await("persistence", facts -> facts.get("rdb_bgsave_in_progress").equals("0"));
    }
    try (LoneNode node = node("node")) {
      assertEquals("no such host", node.info("replication").get("master_host"));
      assertEquals("+OK|", node.client.ask("REPLICAOF NO ONE"));
    }
  }

  @Test
  @Tag("long")
  void aCommandCountsMoreThanTheConfiguration() throws Exception {
    try (LoneNode node = node("node")) {
      assertEquals("+OK|", node.client.ask("REPLICAOF NO ONE"));
    }
    try (LoneNode node = node("node", "--replicaof", "127.0.0.1 1")) {
      node.await("server", facts -> !facts.get("uptime_in_seconds").equals("0"));
      assertEquals("master", node.info("replication").get("role"));
    }
  }

  private static long offset(LoneNode node) {
    try {
      return node.number("replication", "master_repl_offset");
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aNodeThatIsToFollowItselfKeepsItsData() throws Exception {
    try (LoneNode node = node("node")) {
      node.client.ask("SET own 1");
      follow(node, node.port);
      node.await(
          "replication",
          facts -> facts.getOrDefault("master_link_last_error", "").contains("NOMASTERLINK"));
      assertEquals("$1|1|", node.client.ask("GET own"));
    }
  }

  @Test
  @Tag("long")
  void aNodeFollowsANodeThatFollowsRedis() throws Exception {
    try (StockRedis redis = redis("--repl-diskless-sync-delay", "0");
        LoneNode first = node("first");
        LoneNode second = node("second", "--replicaof", "127.0.0.1 " + first.port);
        TextClient source = new TextClient(redis.port());
        RandomWriter writer = new RandomWriter(redis.port(), seed, DATABASES)) {
      writer.write(COMMANDS / 2);
      follow(first, redis.port());
      writer.write(COMMANDS / 2);
      awaitCaughtUp(source, first, "first");
      awaitCaughtUp(source, second, "second");
      compare(redis.port(), second);

      assertEquals("+OK|", first.client.ask("REPLICAOF NO ONE"));
      assertEquals("+OK|", first.client.ask("SET own 1"));
      assertEquals(":1|", first.client.ask("WAIT 1 60000"));
      assertEquals("$1|1|", second.client.ask("GET own"));
      String slave = first.info("replication").get("slave0");
      assertTrue(slave.startsWith("ip=127.0.0.1,port=" + second.port + ",state=online"), slave);
      // Both tell a position of the same log.
      second.await(
          "replication", facts -> Long.parseLong(facts.get("master_repl_offset")) == offset(first));
    }
  }
}
