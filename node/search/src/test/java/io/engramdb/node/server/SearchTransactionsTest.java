package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.exec;
import static io.engramdb.node.server.Pipelines.pipeline;
import static io.engramdb.node.server.SearchReplies.brief;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Definitions in the transactions of one shard, which has three nodes and a catalog. */
@NullMarked
@SharedFixture
@Tag("cluster")
class SearchTransactionsTest {
  private static final String CREATE = "FT.CREATE i PREFIX 1 d: SCHEMA t TEXT";
  private static final String CAT = "FT.SEARCH i cat NOCONTENT";

  private static TestCluster cluster;

  private final RespSocket client = cluster.direct(cluster.primary());

  SearchTransactionsTest() throws IOException {
    check(client, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root);
    cluster.startReplicatedShard();
    cluster.awaitLatestVersion();
  }

  @AfterEach
  void disconnect() throws IOException {
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private void checkExec(String commands, String replies) throws IOException {
    assertEquals("[ " + replies, brief(exec(client, commands)), commands);
  }

  @Test
  void eachCommandSeesTheEarlierOnes() throws IOException {
    checkExec(
        CAT + "; HSET d:1 t cat; " + CREATE + "; HSET d:2 t cat n 5; " + CAT + "; " + CREATE,
        "-No such index i :1 +OK :2 [ :2 d:1 d:2 -Index already exists");
    checkExec(
        "FT.ALTER i SCHEMA ADD n NUMERIC; FT.SEARCH i @n>1 NOCONTENT; FT.SYNUPDATE i g cat puss"
            + "; FT.SEARCH i puss LIMIT 0 0; FT.SYNDUMP i",
        "+OK [ :1 d:2 +OK [ :2 [ cat [ g puss [ g");
    checkExec(
        "FT.CREATE j SKIPINITIALSCAN SCHEMA t TEXT; HSET e t cat; FT.ALIASADD a i"
            + "; FT.SEARCH a cat LIMIT 0 0; FT.ALIASUPDATE a j; FT.SEARCH a cat NOCONTENT"
            + "; FT.ALIASDEL a; FT.SEARCH a cat",
        "+OK :1 +OK [ :2 +OK [ :1 e +OK -No such index a");
    checkExec(
        "FT.DICTADD w cot; FT.SPELLCHECK i cut TERMS INCLUDE w; FT.DICTDUMP w",
        ":1 [ [ TERM cut [ [ 1 cat [ 0 cot [ cot");
    checkExec(
        "FT.DROPINDEX i DD; FT._LIST; HSET d:3 t cat; " + CREATE + "; " + CAT,
        "+OK [ +j :1 +OK [ :1 d:3");
    for (TestNode node : cluster.nodes()) {
      assertEquals("[ :1 d:3", brief(node.ask(CAT)));
    }
    checkExec("FLUSHALL; " + CAT, "+OK -No such index i");
  }

  @Test
  void editsInAndOutsideTransactionsLoseNothing() throws IOException {
    int words = 30;
    List<RespSocket> others = List.of(cluster.direct(0), cluster.direct(1), cluster.direct(2));
    for (int word = 0; word < words; word++) {
      others.get(word % others.size()).send("FT.DICTADD w a" + word + "\r\n");
      for (int round = 0; round < 2; round++) {
        String add = "FT.DICTADD w b" + round + word;
        checkExec(add + "; FT.DICTDUMP none", ":1 [");
      }
      assertEquals(":1|", others.get(word % others.size()).reply());
    }
    assertEquals(3 * words, SearchReplies.strings(client.ask("FT.DICTDUMP w")).size());
  }

  @Test
  void aDeposedPrimaryTakesBackTheDefinitionsOfALostTransaction() throws Exception {
    check(client, CREATE + "; HSET d:1 t cat", "+OK|:1|");
    pipeline(client, "MULTI; FT.DROPINDEX i; FT.CREATE j SCHEMA t TAG; FT.CREATE k SCHEMA t TAG");
    TestNode old = cluster.node(cluster.primary());
    TestNode successor = TestCluster.awaitReplicas(cluster.nodes()).getFirst();
    Semaphore resume = old.stall();
    try {
      client.send("EXEC\r\n");
      old.depose(successor.name);
      successor.await("INFO raft", "raft_state:leading");
    } finally {
      resume.release();
    }
    old.await("INFO raft", "raft_state:following");
    for (TestNode node : List.of(successor, old)) {
      node.await("INFO search", "search_indexes:1");
      assertEquals("[ +i [ :1 d:1", brief(node.ask("FT._LIST", CAT)));
    }
  }
}
