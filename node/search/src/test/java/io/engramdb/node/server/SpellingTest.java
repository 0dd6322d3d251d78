package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.pipeline;
import static io.engramdb.node.server.SearchReplies.brief;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Spell checking, dictionaries, suggestions and the limits of FT.CONFIG, on real nodes. */
@NullMarked
@Timeout(240)
@Tag("cluster")
class SpellingTest {
  private static final String DATA =
      "FT.CREATE i PREFIX 1 d: SCHEMA t TEXT u TEXT g TAG; HSET d:1 t \"hello world\" g ab1"
          + "; HSET d:2 t Hello u help g ab2; HSET d:3 t held g ab3; HSET d:4 u world g c";
  private static final String CHECK = "FT.SPELLCHECK i \"helo world\" TERMS INCLUDE d";
  private static final String CHECKED =
      "[ [ TERM helo [ [ 0.5 hello [ 0.25 held [ 0.25 help [ 0 Halo";
  private static final String TOO_MANY = "-ERR A pattern or fuzzy word matches more than 2 terms";

  @TempDir Path root;

  private static void expect(RespSocket client, String commands, String replies)
      throws IOException {
    assertEquals(replies, brief(pipeline(client, commands)), commands);
  }

  private LoneNode loneNode(String... more) throws Exception {
    Stream<String> words =
        Stream.concat(
            Stream.of("--cluster-enabled", "no", "--enable-debug-command", "yes"), Stream.of(more));
    LoneNode node = new LoneNode(root, words.toArray(String[]::new));
    node.awaitReply("FT.SUGLEN none", ":0|"::equals);
    return node;
  }

  @Test
  void onALoneServer() throws Exception {
    try (LoneNode node = loneNode()) {
      RespSocket client = node.client;
      pipeline(client, DATA);
      checkDictionaries(client);
      checkSpelling(client);
      checkLimits(client);
      expect(
          client,
          "MULTI; HSET d:5 t helo; " + CHECK + "; DEL d:5; FT.DICTADD e a b; FT.DICTDEL e a; EXEC",
          "+OK" + " +QUEUED".repeat(5) + " [ :1 [ :1 :2 :1");
      expect(client, "EVAL \"return redis.call('FT.SUGADD', KEYS[1], 'ab', 1)\" 1 s", ":1");
      checkPermissions(client);
      expect(client, "AUTH default any; FLUSHALL; FT.DICTDUMP d", "+OK +OK [");
    }
  }

  @Test
  void onlyTheWordsOfTheQueryAreChecked() throws Exception {
    try (LoneNode node = loneNode()) {
      pipeline(node.client, "FT.CREATE i LANGUAGE_FIELD l SCHEMA t TEXT g GEOSHAPE FLAT text TEXT");
      for (String command :
          List.of("HSET a t 北京 l chinese", "HSET b t l’amour", "FT._SYNMERGE i g 北京 g 首都")) {
        SearchReplies.ask(node.client, SearchReplies.words((Object[]) command.split(" ")));
      }
      assertEquals(
          "*0|",
          SearchReplies.ask(node.client, SearchReplies.words("FT.SPELLCHECK", "i", "北京 l’amour")));
      assertEquals(
          "*2|:1|$1|a|",
          SearchReplies.ask(node.client, SearchReplies.words("FT.SEARCH", "i", "首都", "NOCONTENT")));
    }
  }

  private static void checkDictionaries(RespSocket client) throws IOException {
    expect(client, "FT.DICTADD d zebra Halo zebra gone; FT.DICTADD d zebra", ":3 :0");
    expect(client, "FT.DICTDEL d gone halo; FT.DICTDEL none a", ":1 :0");
    expect(client, "FT.DICTDUMP d; FT.DICTDUMP none", "[ Halo zebra [");
  }

  private static void checkSpelling(RespSocket client) throws IOException {
    expect(client, CHECK, CHECKED);
    expect(client, "FT.SPELLCHECK i \"the HELLO wor* @g:{x}\"", "[");
    expect(
        client,
        "FT.SPELLCHECK i \"@u:helo -xyz\" DIALECT 2",
        "[ [ TERM helo [ [ 0.25 help [ TERM xyz [");
    expect(client, "FT.SPELLCHECK i wrd DISTANCE 2", "[ [ TERM wrd [ [ 0.5 world");
    expect(client, "FT.SPELLCHECK i \"halo zebra\" TERMS EXCLUDE d", "[");
    expect(client, "FT.SPELLCHECK i a TERMS INCLUDE none", "-Dict does not exist: none");
    expect(client, "FT.SPELLCHECK none a", "-Unknown Index name");
    checkContains(client, "FT.SPELLCHECK i a DISTANCE 5", "-Bad arguments for DISTANCE");
    checkContains(client, "FT.SPELLCHECK i (", "-Syntax error");
    pipeline(client, "HELLO 3");
    expect(client, "FT.SPELLCHECK i \"wold wold\"", "%1 +results %1 wold [ %1 world ,0.5");
    check(client, "FT.DICTDUMP d", "~2|$4|Halo|$5|zebra|");
    pipeline(client, "HELLO 2");
  }

  private static void checkLimits(RespSocket client) throws IOException {
    String count = " LIMIT 0 0";
    expect(client, "FT.SEARCH i h*" + count + "; FT.CONFIG SET MINPREFIX 1", "[ :0 +OK");
    expect(client, "FT.SEARCH i h*" + count + "; FT.SEARCH i @g:{a*}" + count, "[ :3 [ :3");
    expect(client, "FT.CONFIG SET MINPREFIX 4; FT.SEARCH i hel*" + count, "+OK [ :0");
    checkContains(client, "FT.CONFIG SET MINPREFIX 0", "-Invalid value");
    expect(client, "FT.CONFIG SET MINPREFIX 2; FT.CONFIG SET MAXPREFIXEXPANSIONS 2", "+OK +OK");
    expect(client, "FT.CONFIG GET MAXEXPANSIONS", "[ [ +MAXEXPANSIONS 2");
    // One slot has them all, because each shard counts for itself.
    pipeline(client, "HSET d:{x}1 t \"xya xyb xyc\" g xya,xyb,xyc");
    for (String query : List.of("xy*", "*xy*", "%xyz%", "\"w'xy?'\"", "@g:{xy*}")) {
      checkContains(client, "FT.SEARCH i " + query + " DIALECT 2", TOO_MANY);
    }
    checkContains(client, "FT.AGGREGATE i xy* WITHCURSOR", TOO_MANY);
    expect(client, "DEL d:{x}1; FT.SEARCH i wo*" + count, ":1 [ :2");
    expect(client, "FT.CONFIG SET MAXEXPANSIONS 0; FT.CONFIG SET MAXSEARCHRESULTS 1", "+OK +OK");
    expect(client, "FT.SEARCH i * NOCONTENT", "[ :4 d:1");
    expect(client, "FT.SEARCH i * LIMIT 0 2", "-LIMIT exceeds maximum of 1");
    expect(client, "FT.CONFIG SET MAXSEARCHRESULTS -1", "+OK");
    expect(client, "FT.SEARCH i held NOCONTENT LIMIT 0 1000000000", "[ :1 d:3");
    expect(client, "FT.SEARCH i * LIMIT 1000000000 1000000000", "[ :4");
  }

  private static void checkPermissions(RespSocket client) throws IOException {
    expect(
        client, "ACL SETUSER app on >p %R~s ~other:* +@search -ft.dictdel; AUTH app p", "+OK +OK");
    for (String command :
        List.of(CHECK, "FT.SUGADD s a 1", "FT.SUGGET t a", "FT.DICTDEL d a", "FT.SUGDEL s a")) {
      checkContains(client, command, "-NOPERM");
    }
    expect(client, "FT.SUGLEN s; FT.DICTADD other a", ":1 :1");
  }

  @Test
  @Tag("long")
  void flashEventsAndARestartFromASnapshot() throws Exception {
    String[] flash = {"--flash-size", "256mb", "--flash-spill-all", "yes"};
    String digest;
    try (LoneNode node = loneNode(flash);
        RespSocket listener = new RespSocket(node.port)) {
      pipeline(node.client, DATA + "; FT.DICTADD d Halo; CONFIG SET notify-keyspace-events Kdg");
      listener.ask("SUBSCRIBE __keyspace@0__:e");
      expect(node.client, "FT.SUGADD e a 1; FT.SUGDEL e a", ":1 :1");
      for (String event : List.of("ft.sugadd", "ft.sugdel", "del")) {
        assertEquals("[ message __keyspace@0__:e " + event, brief(listener.reply()));
      }
      for (int i = 0; i < 200; i++) {
        expect(node.client, "FT.SUGADD s w" + i + " " + (1 + i) + " PAYLOAD p" + i, ":" + (i + 1));
      }
      expect(node.client, "SAVE; RENAME s t; FT.SUGDEL t w199; TYPE t", "+OK +OK :1 +trietype0");
      digest = node.client.ask("DEBUG DIGEST");
      assertTrue(digest.startsWith("+"), digest);
    }
    try (LoneNode node = loneNode()) {
      expect(node.client, "FT.SUGGET t W1 MAX 1 WITHPAYLOADS; " + CHECK, "[ w1 p1 " + CHECKED);
      assertEquals(digest, node.client.ask("DEBUG DIGEST"));
      assertTrue(SearchReplies.number(node.client.ask("MEMORY USAGE t"), "(\\d+)") > 199 * 64);
    }
  }

  /** A snapshot that saw later increments would count them twice after the restart. */
  @Test
  @Tag("long")
  void aLargeKeyIsEditedDuringASnapshotAndEvicted() throws Exception {
    String digest;
    try (LoneNode node = loneNode()) {
      for (int batch = 0; batch < 200; batch++) {
        int first = batch % 100 * 500;
        Stream<String> additions =
            IntStream.range(first, first + 500).mapToObj(i -> "FT.SUGADD s w" + i + " 1 INCR");
        pipeline(
            node.client, (batch == 100 ? "BGSAVE; " : "") + String.join("; ", additions.toList()));
      }
      node.awaitReply("INFO persistence", info -> info.contains("rdb_bgsave_in_progress:0"));
      digest = node.client.ask("DEBUG DIGEST");
    }
    try (LoneNode node = loneNode()) {
      assertEquals(digest, node.client.ask("DEBUG DIGEST"));
      expect(
          node.client,
          "FT.SUGGET s W49 MAX 2 WITHSCORES",
          "[ w49 2147483648 w490 1.4142135381698608");
      pipeline(node.client, "CONFIG SET maxmemory 3mb maxmemory-policy allkeys-lru; SET other 1");
      node.awaitReply("EXISTS s", ":0|"::equals);
    }
  }

  @Test
  @Tag("long")
  void onThreeShardsWithFailoversAndSlotMoves() throws Exception {
    try (SearchCluster cluster = new SearchCluster(root)) {
      cluster.start();
      for (int node = 0; node < SearchCluster.NODES; node++) {
        cluster.nodes.await(node, "FT.DICTDUMP d", "*0|");
      }
      RespSocket client = cluster.nodes.endpoint(4);
      pipeline(client, DATA);
      checkDictionaries(client);
      checkSpelling(client);
      checkLimits(client);
      SearchCluster.Client any = cluster.new Client(66);
      for (int key = 0; key < 30; key++) {
        any.write(SearchReplies.words("FT.SUGADD", "s" + key, "word" + key, 1));
      }
      Random random = new Random(66);
      for (int round = 0; round < 2; round++) {
        cluster.moveSlots(random);
        cluster.moveSlots(random);
        cluster.kill(round);
        any.write(SearchReplies.words("FT.DICTADD", "d", "round" + round));
        for (int i = 0; i < 10; i++) {
          String reply =
              any.read(
                  SearchReplies.words("FT.SPELLCHECK", "i", "helo world", "TERMS", "INCLUDE", "d"));
          assertEquals(CHECKED, brief(reply));
        }
      }
      client = cluster.nodes.endpoint(8);
      expect(client, "FT.DICTDUMP d", "[ Halo round0 round1 zebra");
      for (int key = 0; key < 30; key++) {
        expect(client, "FT.SUGGET s" + key + " wo", "[ word" + key);
      }
    }
  }

  @Test
  @Tag("long")
  void aNewShardGetsALargeDictionaryAndTheLimits() throws Exception {
    int count = 400_000;
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode home = cluster.addShard("0-16383", 1).getFirst();
      cluster.start();
      Stream<String> words = IntStream.range(0, count).mapToObj(i -> "word" + i);
      Object[] addition = Stream.concat(Stream.of("FT.DICTADD", "d"), words).toArray();
      try (RespSocket client = home.connect()) {
        assertEquals(":" + count + "|", SearchReplies.ask(client, SearchReplies.words(addition)));
        expect(client, "FT.CONFIG SET MINPREFIX 3; FT.CREATE i SCHEMA t TEXT", "+OK +OK");
      }
      TestNode added = cluster.addShard("", 1).getFirst();
      cluster.start();
      assertEquals(
          "[ [ +MINPREFIX 3 :1", brief(added.ask("FT.CONFIG GET MINPREFIX", "FT.DICTDEL d word7")));
      for (TestNode node : cluster.nodes()) {
        assertTrue(node.ask("FT.DICTDUMP d").startsWith("*" + (count - 1) + "|"));
        assertEquals(
            "[ [ TERM wort399999 [ [ 0 word399999",
            brief(node.ask("FT.SPELLCHECK i wort399999 TERMS INCLUDE d")));
      }
    }
  }
}
