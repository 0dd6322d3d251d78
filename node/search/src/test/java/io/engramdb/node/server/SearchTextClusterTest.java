package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Synonyms, phonetics, Chinese and shapes on real nodes. */
@NullMarked
@Tag("long")
@Timeout(180)
class SearchTextClusterTest {
  private static final String CREATE =
      "FT.CREATE i PREFIX 1 d: LANGUAGE_FIELD l MINSTEMSIZE 5 PUNCTUATION . SCHEMA t TEXT PHONETIC"
          + " dm:en";
  private static final String AREA = "POLYGON((0 0,9 0,9 9,0 9,0 0))";
  private static final int DOCUMENTS = 8;

  @TempDir Path root;

  private static String ask(RespSocket client, Object... words) throws IOException {
    return SearchReplies.ask(client, SearchReplies.words(words));
  }

  private static void fill(RespSocket client) throws IOException {
    check(client, CREATE + "; FT.ALIASADD a i", "+OK|+OK|");
    for (int n = 0; n < DOCUMENTS; n++) {
      assertEquals(
          ":3|",
          ask(
              client,
              "HSET",
              "d:" + n,
              "t",
              "John e-mail car 主从同步的数据",
              "l",
              "chinese",
              "s",
              "POINT(1 " + (n + 1) + ")"));
    }
    check(client, "FT.SYNUPDATE a g Car auto; FT.ALTER i SCHEMA ADD s GEOSHAPE FLAT", "+OK|+OK|");
  }

  private static void checkAll(RespSocket client) throws IOException {
    String reply =
        ask(
            client,
            "FT.SEARCH",
            "i",
            "jon e-mail auto 数据同步 @s:[WITHIN $s]",
            "NOCONTENT",
            "WITHSCORES",
            "EXPLAINSCORE",
            "PARAMS",
            2,
            "s",
            AREA,
            "DIALECT",
            3);
    assertEquals(DOCUMENTS, reply.split("\\+Final BM25 :", -1).length - 1, reply);
    check(client, "FT.SYNDUMP a", "*4|$3|car|*1|$1|g|$4|auto|*1|$1|g|");
  }

  @Test
  void onALoneServerAndAfterItsRestart() throws Exception {
    try (LoneNode node = new LoneNode(root, "--cluster-enabled", "no")) {
      node.awaitReply("FT._LIST", "*0|"::equals);
      fill(node.client);
      checkAll(node.client);
    }
    try (LoneNode node = new LoneNode(root, "--cluster-enabled", "no")) {
      node.awaitReply("FT._LIST", "*1|+i|"::equals);
      RespSocket client = node.client;
      checkAll(client);
      checkContains(client, "FT.INFO i", "+type|+GEOSHAPE|+coord_system|+FLAT|");
      checkContains(client, "FT.EXPLAIN i car", "~auto(expanded)");
      String tooMany = ask(client, "FT.SYNUPDATE", "i", "g", "x".repeat(1 << 20));
      assertTrue(tooMany.startsWith("-Synonyms of an index are limited"), tooMany);
      check(client, "FT.SYNDUMP x; FT.SYNUPDATE x g a", "-Unknown index name|".repeat(2));
      checkContains(client, "HELLO 3; FT.SYNDUMP i", "%2|$3|car|*1|$1|g|");
      checkContains(client, "CLIENT SETINFO LIB-NAME GlidePy; FT.INFO i", "+punctuation|+.|");
      checkContains(client, "FT.INFO i", "+min_stem_size|:5|");
      check(client, "ACL SETUSER app on >p %R~e:* +@search; AUTH app p", "+OK|+OK|");
      checkContains(client, "FT.SYNDUMP i", "-NOPERM");
      checkContains(client, "FT.SYNUPDATE i g a", "-NOPERM");
      check(
          client,
          "AUTH default x; FT.DROPINDEX i; " + CREATE + "; FT.SYNDUMP i",
          "+OK|+OK|+OK|%0|");
    }
  }

  @Test
  void throughScalingUpdatesAndAFailover() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      List<TestNode> first = cluster.addShard("0-16383", 3);
      cluster.start();
      TestNode primary = TestCluster.awaitPrimary(first);
      primary.await("FT._LIST", "*0|");
      try (RespSocket client = primary.connect()) {
        fill(client);
      }
      TestNode added = cluster.addShard("", 1).getFirst();
      cluster.start();
      added.await("FT.SYNDUMP i", "|auto|");
      cluster.move("d:1", 3);
      checkAll(cluster.direct(3));

      primary.stop();
      TestCluster.awaitPrimary(first.stream().filter(node -> !node.equals(primary)).toList());
      RespSocket client = cluster.direct(3);
      checkAll(client);

      var updates =
          CompletableFuture.runAsync(
              () ->
                  IntStream.range(0, 20)
                      .forEach(
                          n -> assertEquals("+OK|", added.ask("FT.SYNUPDATE i g w" + n + "x"))),
              task -> Thread.ofPlatform().start(task));
      do {
        check(client, "FT.SEARCH i auto LIMIT 0 0", "*1|:" + DOCUMENTS + "|");
      } while (!updates.isDone());
      updates.join();
      check(client, "FT.SEARCH i w19x LIMIT 0 0", "*1|:" + DOCUMENTS + "|");
    }
  }
}
