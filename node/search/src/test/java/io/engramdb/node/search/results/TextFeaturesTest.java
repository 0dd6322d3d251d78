package io.engramdb.node.search.results;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.search.schema.SchemaParser;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Synonyms, phonetics, Chinese, the text options and EXPLAINSCORE, from request to reply. */
@NullMarked
class TextFeaturesTest {
  private static final String CHINESE = "Redis支持主从同步。数据可以从主服务器向任意数量的从服务器上同步，很有帮助";

  private IndexDefinition definition = SchemaParser.parse("i SCHEMA t TEXT");
  private List<TestShards> layouts = List.of();
  private int count;

  /** Each text becomes the field t of the next document: a, b and so on. */
  private void create(String arguments, String... texts) {
    layouts = List.of(new TestShards(1, "i " + arguments), new TestShards(3, "i " + arguments));
    definition = layouts.getFirst().definition;
    count = 0;
    Stream.of(texts).forEach(text -> put("t", text));
  }

  private void put(String... fields) {
    String key = Character.toString('a' + count++);
    String[] bytes =
        Stream.of(fields)
            .map(text -> new String(text.getBytes(UTF_8), ISO_8859_1))
            .toArray(String[]::new);
    layouts.forEach(shards -> shards.putHash(key, bytes));
  }

  private void synonyms(String group, String... terms) {
    definition =
        definition.withSynonyms(
            definition
                .synonyms()
                .with(Bytes.utf8(group), Stream.of(terms).map(Bytes::utf8).toList()));
  }

  private DocumentSearch parse(String query, String options, QueryDefaults defaults) {
    byte[][] words =
        Stream.concat(
                Stream.of(query), Stream.of(options.split(" ", -1)).filter(word -> !word.isEmpty()))
            .map(word -> word.getBytes(UTF_8))
            .toArray(byte[][]::new);
    return DocumentSearch.parse(Args.of(words), 0, definition, defaults, _ -> {});
  }

  private String reply(TestShards shards, int protocol, String query, String options) {
    DocumentSearch search = parse(query, options, QueryDefaults.STANDARD);
    SearchResult result = shards.run(search, QueryBudget.unlimited());
    ReplyShape shape = protocol == 2 ? ReplyShape.ARRAYS : ReplyShape.MAPS;
    return new String(
        TestShards.written(protocol, reply -> search.reply(result, reply, shape))
            .getBytes(ISO_8859_1),
        UTF_8);
  }

  private String reply(String query, String options) {
    return reply(layouts.getFirst(), 2, query, options);
  }

  private void assertFinds(String keys, String query) {
    assertFinds(keys, query, "");
  }

  private void assertFinds(String keys, String query, String options) {
    for (TestShards shards : layouts) {
      for (String dialect : List.of(" DIALECT 1", " DIALECT 2")) {
        SearchResult result =
            shards.run(
                parse(query, options + dialect, QueryDefaults.STANDARD), QueryBudget.unlimited());
        List<String> found =
            result.rows().stream().map(row -> row.hit().key().toString()).sorted().toList();
        assertEquals(keys, String.join("", found), query + dialect);
      }
    }
  }

  private void assertRefused(String error, String query, String options, QueryDefaults defaults) {
    String line =
        new String(
            assertThrows(CommandError.class, () -> parse(query, options, defaults)).line(), UTF_8);
    assertTrue(line.startsWith(error), line);
  }

  @Test
  void anExpanderUsesOnlyItsForm() {
    create("SCHEMA t TEXT PHONETIC dm:en", "walking", "walked", "hiking", "wolking");
    synonyms("g", "walking", "hiking");
    assertFinds("abcd", "walking", "EXPANDER DEFAULT");
    assertFinds("ab", "walking", "EXPANDER SBSTEM");
    assertFinds("ac", "walking", "EXPANDER SYNONYM");
    assertFinds("ad", "walking", "EXPANDER PHONETIC");
    assertRefused("No such expander x", "walking", "EXPANDER x", QueryDefaults.STANDARD);
  }

  @Test
  void synonymsMatchEachOtherButAreNotTransitive() {
    create("SCHEMA t TEXT u TEXT", "a boy runs", "a Child runs", "a baby", "a girl", "boy boys");
    synonyms("young", "boy", "child");
    synonyms("youngest", "child", "baby", "the");
    assertFinds("abe", "BOY");
    assertFinds("abce", "child");
    assertFinds("ae", "boy", "VERBATIM");
    assertFinds("a", "\"boy runs\"");
    assertFinds("ab", "boy run", "SLOP 0 INORDER");
    assertFinds("cd", "-boy");
    assertFinds("", "@u:boy");
    assertFinds("", "the");
    assertEquals(
        "[:2 a [t a <b>boy</b> <b>runs</b>] b [t a <b>Child</b> <b>runs</b>]]",
        reply("boy runs", "HIGHLIGHT"));
  }

  @Test
  void aQueryThatExpandsTooFarIsRefused() {
    synonyms("all", IntStream.range(0, 1000).mapToObj(n -> "w" + n).toArray(String[]::new));
    assertRefused(
        "Query has more than 250000 terms", "w1 ".repeat(300), "", QueryDefaults.STANDARD);
  }

  @Test
  void phoneticFieldsMatchBySound() {
    create("SCHEMA t TEXT PHONETIC dm:en u TEXT", "Jon Smith", "John Smyth", "Joy", "morfix 2024");
    put("u", "John");
    assertFinds("ab", "jon");
    assertFinds("abe", "john");
    assertFinds("", "@u:jon");
    assertFinds("d", "@t:morphix=>{$phonetic:true}");
    assertFinds("a", "(jon smith)=>{$phonetic:false}");
    assertFinds("ab", "jon smith", "SLOP 0 INORDER");
    assertFinds("b", "\"john smyth\"");
    assertFinds("a", "jon", "VERBATIM");
    assertFinds("", "2025");
    assertEquals("[:2 a [t <b>Jon</b> Smith] b [t <b>John</b> Smyth]]", reply("jon", "HIGHLIGHT"));
    assertRefused(
        "field does not support phonetics", "@u:jon=>{$phonetic:true}", "", QueryDefaults.STANDARD);
  }

  @Test
  void chineseIsFoundByWordsPhrasesAndPatterns() {
    create("LANGUAGE chinese SCHEMA t TEXT", CHINESE, "根据数学", "同步的数据", "hello，world");
    assertFinds("ac", "数据");
    assertFinds("ac", "数据同步");
    assertFinds("ac", "数据 · 同步 ，");
    assertFinds("ac", "\"数据\"，\"同步\"", "SLOP 20 WITHSCORES EXPLAINSCORE HIGHLIGHT");
    assertFinds("", "，");
    assertFinds("a", "\"主从同步\"");
    assertFinds("a", "\"主从 同步\"");
    assertFinds("", "\"数据同步\"");
    assertFinds("a", "REDIS");
    assertFinds("d", "world");
    assertFinds("a", "服务*");
    assertFinds("a", "*dis支持");
    assertFinds("bd", "-同步");
    assertFinds("ac", "$p", "PARAMS 2 p 同步,数据");
    assertEquals("[:1 a]", reply("w'服?器'", "NOCONTENT DIALECT 2"));
    assertRefused("ERR Fuzzy matching of Chinese", "%数据%", "", QueryDefaults.STANDARD);
    synonyms("math", "数学", "算术", "maths");
    assertFinds("b", "算术");
    assertFinds("b", "maths");
  }

  @ParameterizedTest
  @CsvSource({"LANGUAGE chinese,''", "LANGUAGE_FIELD l,''", "LANGUAGE english,LANGUAGE chinese"})
  void everyPartOfAChineseTextFindsIt(String index, String options) {
    create(index + " SCHEMA t TEXT", "nothing");
    put("t", CHINESE, "l", "chinese");
    Random random = new Random(66);
    for (int i = 0; i < 40; i++) {
      int start = random.nextInt("Redis".length(), CHINESE.length() - 2);
      String part =
          CHINESE.substring(start, Math.min(CHINESE.length(), start + 2 + random.nextInt(9)));
      assertFinds("b", part, options);
    }
  }

  @Test
  void documentsOfOtherLanguagesKeepTheirWords() {
    create("LANGUAGE_FIELD l SCHEMA t TEXT", "東京都 towers", "l’eau", "eau");
    put("t", "去東京都", "l", "Chinese");
    assertFinds("ad", "東京都");
    assertFinds("a", "tower");
    put("t", "20€");
    put("t", "20 apples");
    assertFinds("e", "20€");
    assertEquals("[:1 b [t <b>l’eau</b>]]", reply("l’eau", "HIGHLIGHT"));
  }

  @Test
  void chineseWordsAreMarkedAsAWhole() {
    create("LANGUAGE chinese SCHEMA t TEXT", CHINESE);
    assertEquals("[:1 a [t " + CHINESE.replace("数据", "<b>数据</b>") + "]]", reply("数据", "HIGHLIGHT"));
    assertEquals("[:1 a [t 从同步。<b>数据</b>可以从主... ]]", reply("数据", "HIGHLIGHT SUMMARIZE LEN 4"));
    assertEquals("[:1 a [t Redis支持]]", reply("*", "SUMMARIZE LEN 1 FRAGS 1"));
  }

  @Test
  void punctuationAppliesToDocumentsAndQueries() {
    create(
        "PUNCTUATION ,_\\ SCHEMA t TEXT n NUMERIC",
        "e-mail a@b.org",
        "e mail,snake_case",
        "c++ #tag 12:30",
        "dir\\file x\\,y");
    assertFinds("a", "e-mail");
    assertFinds("a", "@t:(a@b.org)=>{$weight:2}");
    assertFinds("a", "\"e-mail a@b.org\"");
    assertFinds("a", "e-m*");
    assertFinds("b", "mail");
    assertFinds("b", "snake_case -e-mail");
    assertFinds("b", "case");
    assertFinds("bc", "#tag|case");
    assertFinds("c", "c++ 12:30 -@n:[1 2]");
    assertFinds("", "tag");
    assertFinds("d", "dir\\file x\\,y");
    assertFinds("d", "file");
    assertEquals("[:1 a [t <b>e-mail</b> a@b.org]]", reply("e-mail", "HIGHLIGHT"));
  }

  @Test
  void shortWordsAreNotStemmed() {
    create("MINSTEMSIZE 6 SCHEMA t TEXT", "runs", "running", "run");
    assertFinds("bc", "run");
    assertFinds("a", "runs");
    assertFinds("bc", "running");
    create("MINSTEMSIZE 3 SCHEMA t TEXT", "fry", "fries");
    assertFinds("ab", "fries");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          TFIDF; [+Final TFIDF : words TFIDF 3.00 * document score 1.00 / norm 1 / slop 1 \
          [[+(Weight 1.00 * total children TFIDF 3.00) \
          [+(TFIDF 1.00 = Weight 1.00 * TF 1 * IDF 1.00) \
          +(TFIDF 2.00 = Weight 2.00 * TF 1 * IDF 1.00)]]]]
          DISMAX; [+3.00 = Weight 1.00 * children DISMAX 3.00 \
          [+DISMAX 1.00 = Weight 1.00 * Frequency 1 +DISMAX 2.00 = Weight 2.00 * Frequency 1]]
          DOCSCORE; +Document's score is 1.00
          TFIDF.DOCNORM; / norm 2 / slop 1
          BM25; [+Final BM25 : words BM25 1.07 * document score 1.00 / slop 1 [[+(Weight 1.00
          BM25STD; [+cat: (0.29 = Weight 1.00 * IDF 0.29 * (F 1.00 * (k1 1.2 + 1)) /
          BM25STD.TANH; [+Final Normalized BM25 : tanh(stretch factor 1/4 * Final BM25 0.86) [[
          BM25STD.NORM; [1 [+Final BM25STD.NORM: 1.00 = Original Score: 0.86 / Max Score: 0.86
          """)
  void scoresAreExplained(String scorer, String expected) {
    create("SCHEMA t TEXT", "cat dog");
    String query = "cat dog=>{$weight:2}";
    String options = "NOCONTENT WITHSCORES EXPLAINSCORE DIALECT 2 SCORER " + scorer;
    String reply = reply(query, options);
    assertTrue(reply.startsWith("[:1 a [") && reply.contains(expected), reply);
    assertEquals(reply, reply(layouts.getLast(), 2, query, options));
    String pair = reply.substring("[:1 a [".length(), reply.length() - 1);
    String maps = reply(layouts.getLast(), 3, query, options);
    assertTrue(maps.contains("+score=[," + pair + " +values"), maps);
  }

  @ParameterizedTest
  @CsvSource({
    "1, cat(dog(dog)), [3 [[2 [1 1]] 1]]",
    "1, cat(dog(dog(cat))), [4 [[3 [[2 [1 1]] 1]] 1]]",
    "1, (cat dog) cat, [3 [1 1 1]]",
    "2, cat(dog(dog(cat))), [4 [1 1 1 1]]",
    "2, (cat dog) (cat dog), [4 [[2 [1 1]] 1 1]]",
    "2, cat (cat|(dog|cat)), [2 [1 [1 [1 1 1]]]]"
  })
  void explanationsNestAsInRediSearch(int dialect, String query, String scores) {
    create("SCHEMA t TEXT", "cat dog");
    String reply =
        reply(query, "NOCONTENT WITHSCORES EXPLAINSCORE SCORER DISMAX DIALECT " + dialect);
    String line =
        "\\+(?:DISMAX )?(\\d)\\.00 = Weight 1.00 \\* (?:Frequency 1|children DISMAX ....)";
    assertTrue(reply.replaceAll(line, "$1").endsWith(" " + scores + "]]"), reply);
  }

  @ParameterizedTest
  @CsvSource({"LANGUAGE chinese", "LANGUAGE_FIELD l PUNCTUATION _\\", "PUNCTUATION ."})
  void randomQueriesGetAnAnswerOrAnError(String index) {
    create(index + " SCHEMA t TEXT PHONETIC dm:en", CHINESE, "ab-ab 数据。数据\\ 😀ab w'");
    synonyms("g", "ab", "数据", "。", "");
    String[] pieces =
        "数 据 同步 ab 。 😀 w ' \" \\ * ? % - _ $ @ = ~ | ( ) =>{$phonetic:false}".split(" ", -1);
    Random random = new Random(66);
    int answered = 0;
    for (int round = Integer.getInteger("fuzz.rounds", 300); round > 0; round--) {
      StringBuilder query = new StringBuilder();
      for (int left = 1 + random.nextInt(5); left > 0; left--) {
        query
            .append(pieces[random.nextInt(random.nextBoolean() ? 6 : pieces.length)])
            .append(random.nextInt(4) == 0 ? " " : "");
      }
      String options =
          "HIGHLIGHT SUMMARIZE LEN "
              + random.nextInt(6)
              + " WITHSCORES EXPLAINSCORE DIALECT "
              + (1 + round % 2)
              + (round % 3 == 0 ? " LANGUAGE chinese" : "");
      try {
        String reply = reply(query.toString(), options);
        assertFalse(reply.contains("\uFFFD"), () -> query + " cuts a character: " + reply);
        answered++;
      } catch (CommandError refused) {
        assertNotEquals(SearchErrors.TIMEOUT, refused);
      }
    }
    assertTrue(answered > 100);
  }

  @Test
  void newOptionsOfQueriesWaitForTheUpgrade() {
    var earlier = new QueryDefaults(2, Scorer.BM25STD, Flavor.REDISEARCH, false);
    assertRefused("ERR EXPLAINSCORE is available once", "a", "WITHSCORES EXPLAINSCORE", earlier);
    assertRefused("ERR LANGUAGE chinese is available once", "a", "LANGUAGE chinese", earlier);
    assertRefused("ERR $phonetic is available once", "a=>{$phonetic:false}", "", earlier);
  }
}
