package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that change index definitions, on real nodes. */
@NullMarked
@Timeout(180)
@Tag("cluster")
class SearchDefinitionsTest {
  private static final String OK = "+OK|";
  private static final String CREATE = "FT.CREATE i PREFIX 1 d: SCHEMA t TAG";

  @TempDir Path root;

  @Test
  void onALoneServer() throws Exception {
    try (LoneNode node = new LoneNode(root, "--cluster-enabled", "no")) {
      node.awaitReply("FT._LIST", "*0|"::equals);
      checkCommands(node.client);
      checkFlushes(node.client);
      check(
          node.client,
          CREATE + "; SELECT 1; FLUSHDB; FT.CREATE k SCHEMA x TAG; SELECT 0; FT._LIST; FLUSHALL",
          "+OK|+OK|+OK|-Cannot create index on db != 0|+OK|*1|+i|+OK|");
      checkValkeyIdentity(node);
      checkPermissions(node.client);
    }
  }

  private static void checkValkeyIdentity(LoneNode node) throws Exception {
    check(node.client, CREATE + "; CONFIG SET server-identity valkey-9.1", "+OK|+OK|");
    try (RespSocket client = new RespSocket(node.port)) {
      check(client, CREATE, "-Index i in database 0 already exists.|");
      check(client, "CLIENT SETINFO LIB-NAME engram; " + CREATE, "+OK|-Index already exists|");
    }
    check(node.client, "CONFIG SET server-identity redis-7.2; FLUSHALL", "+OK|+OK|");
  }

  @Test
  @Tag("long")
  void throughTheEndpointOfOneShard() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 1)) {
      cluster.startShards("0-16383");
      cluster.await(0, "FT._LIST", "*0|");
      RespSocket client = cluster.endpoint(0);
      checkCommands(client);
      checkFlushes(client);
      checkPermissions(client);
    }
  }

  private static void checkCommands(RespSocket client) throws Exception {
    check(client, CREATE + "; " + CREATE + "; FT._LIST", "+OK|-Index already exists|*1|+i|");
    check(
        client,
        "FT.ALIASADD a i; FT.ALIASADD a i; FT.ALIASADD b a; FT.ALIASDEL b",
        "+OK|-Alias already exists|-Unknown index name (or name is an alias itself)|"
            + "-Alias does not exist|");
    check(
        client,
        "FT.ALTER a SCHEMA ADD n NUMERIC; FT.ALTER i SCHEMA ADD n TAG; FT.ALTER x SCHEMA ADD n TAG",
        "+OK|-Duplicate field in schema - n|-Unknown index name|");
    check(client, "HSET d:1 n 5; FT.SEARCH a \"@n:[5 5]\" NOCONTENT", ":1|*2|:1|$3|d:1|");
    check(
        client,
        "FT.CREATE j SCHEMA t TAG; FT.ALIASADD b j; FT.ALIASUPDATE b i; FT._ALIASLIST",
        "+OK|+OK|+OK|*2|*2|$1|a|$1|i|*2|$1|b|$1|i|");
    check(
        client,
        "FT.ALIASLIST i; FT.ALIASLIST j; FT.ALIASLIST x",
        "*2|$1|a|$1|b|*0|-Unknown index name|");
    check(
        client,
        "FT.DROPINDEX a; FT.DROPINDEX i; " + CREATE + "; FT._ALIASLIST; EXISTS d:1",
        "+OK|-Unknown Index name|+OK|*0|:1|");
    check(client, "FT.DROP j KEEPDOCS; EXISTS d:1; FT.DROP i \"\"; EXISTS d:1", "+OK|:1|+OK|:0|");
    check(
        client,
        "FT.CONFIG SET timeout 7000; FT.CONFIG GET TIME*; CONFIG GET search-timeout",
        "+OK|*1|*2|+TIMEOUT|$4|7000|*2|$14|search-timeout|$4|7000|");
    checkContains(client, "FT.CONFIG SET DEFAULT_DIALECT 9", "-Invalid value");
    check(client, "FT.ADD i k 1", "-ERR FT.ADD is not supported|");
  }

  private static void checkFlushes(RespSocket client) throws Exception {
    for (String flush : List.of("FLUSHALL", "FLUSHDB ASYNC")) {
      check(
          client,
          CREATE + "; FT.ALIASADD a i; " + flush + "; FT._LIST; FT._ALIASLIST",
          "+OK|+OK|+OK|*0|*0|");
    }
    check(
        client,
        CREATE + "; MULTI; FLUSHALL; " + CREATE + "; EXEC; FT._LIST",
        "+OK|+OK|+QUEUED|+QUEUED|*2|+OK|+OK|*1|+i|");
    check(client, "EVAL \"return redis.call('FLUSHALL')\" 0; FT._LIST", "+OK|*0|");
  }

  private static void checkPermissions(RespSocket client) throws Exception {
    check(
        client,
        "FT.CREATE all SCHEMA t TAG; FT.ALIASADD every all; ACL SETUSER app on >p %R~d:* +@search"
            + "; AUTH app p; "
            + CREATE,
        OK.repeat(5));
    for (String command :
        List.of(
            "FT.CREATE j PREFIX 2 d: e: SCHEMA t TAG",
            "FT.ALTER every SCHEMA ADD n TAG",
            "FT.DROPINDEX all",
            "FT.DROPINDEX i DD",
            "FT.ALIASADD a all",
            "FT.ALIASUPDATE every i",
            "FT.ALIASDEL every")) {
      checkContains(client, command, "-NOPERM");
    }
    check(client, "FT.ALIASADD a i; FT.DROPINDEX a; FT._LIST", "+OK|+OK|*1|+all|");
  }

  @Test
  @Tag("long")
  void everyNodeOfAClusterAcceptsChanges() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      List<TestNode> first = cluster.addShard("0-16383", 3);
      cluster.start();
      TestNode home = TestCluster.awaitPrimary(first);
      for (int round = 0; round < 15; round++) {
        TestNode node = first.get(round % first.size());
        assertEquals(OK, home.ask("FLUSHALL"));
        assertEquals(OK + "-Index already exists|", node.ask(CREATE, CREATE));
      }
      assertEquals(OK, home.ask("FT.ALIASADD a i"));

      cluster.addShard("", 1);
      cluster.start();
      for (TestNode node : cluster.nodes()) {
        node.await("FT._ALIASLIST", "|a|");
      }
      assertEquals("+OK|*1|+i|", home.ask("FLUSHALL", "FT._LIST"));
      for (TestNode node : cluster.nodes()) {
        assertEquals(OK, node.ask("FT.DROPINDEX i"));
        cluster.nodes().forEach(each -> assertEquals("*0|", each.ask("FT._LIST")));
        List<String> replies = race(cluster.nodes());
        assertEquals(1, replies.stream().filter(OK::equals).count(), replies::toString);
        assertTrue(replies.contains("-Index already exists|"), replies::toString);
        cluster.nodes().forEach(each -> assertEquals("*1|+i|", each.ask("FT._LIST")));
      }
    }
  }

  private static List<String> race(List<TestNode> nodes) {
    List<CompletableFuture<String>> replies =
        nodes.stream()
            .map(
                node ->
                    CompletableFuture.supplyAsync(
                        () -> node.ask(CREATE), task -> Thread.ofPlatform().start(task)))
            .toList();
    return replies.stream().map(CompletableFuture::join).toList();
  }
}
