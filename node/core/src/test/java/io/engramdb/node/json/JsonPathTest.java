package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.regex.Regex;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The selectors and functions of RFC 9535, through the API that other packages use. */
@NullMarked
class JsonPathTest {
  private static final String ITEMS =
      """
      [{"n":"Bob","t":["x","y"],"v":2},{"n":"bé😀","t":[],"v":2.0},{"n":"a\\r","v":{"p":1,"q":[3]}},
       {"v":{"q":[3.0],"p":1}},9007199254740993]\
      """;

  private static List<Json> select(String document, String path) {
    try {
      byte[] text = document.getBytes(UTF_8);
      Json root = JsonDocument.parse(text, 0, text.length, _ -> {}).root();
      return JsonPath.compile(path.getBytes(UTF_8)).select(root, _ -> {});
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static void check(String expected, String document, String path) {
    assertEquals(expected, select(document, path).toString(), path);
  }

  @Test
  void matchesGiveTheirTypesStringsAndNumbers() {
    String text = "y".repeat(5000);
    List<Json> found = select("{\"a\":[\"x\\n\\u00e9\",-1.5e3,7,true,\"" + text + "\"]}", "a[*]");
    assertEquals(
        "[STRING, NUMBER, INTEGER, BOOLEAN, STRING]",
        found.stream().map(Json::type).toList().toString());
    assertEquals("x\né", new String(found.get(0).stringBytes(), UTF_8));
    assertEquals(-1500, found.get(1).doubleValue());
    assertTrue(found.get(3).isTrue());
    assertEquals(text, new String(found.get(4).stringBytes(), UTF_8));
  }

  @Test
  void selectorsCombine() {
    check("[0, 1, 2, 4, 3]", "[0,1,2,3,4]", "$[0,1:3,?@>3,-2]");
    check("[4, 3, 2, 1, 0]", "[0,1,2,3,4]", "$[::-1]");
    check("[3, 1]", "[0,1,2,3,4]", "$[ 3 : -9 : -2 ]");
    check("[]", "[0,1,2,3,4]", "$[::0]");
    check("[1, 2]", "{\"a\":1,\"b\":2}", "$[?@==1,'b']");
    check("[1]", "{\"'\\\"😀\":1}", "$['\\'\"\\uD83D\\ude00']");
    check("[{\"b\":1}]", "[{\"a\":1},{\"b\":1}]", "$[?!@.a]");
    check("[1, 3]", "[1,2,3]", "$[?@==1 || !(@==1 || @==2) && @>0]");
  }

  @Test
  void comparisonsAreDeepAndExact() {
    check("[1, 1]", ITEMS, "$[?@.v==$[2].v].v.p");
    check("[2, 2.0]", ITEMS, "$[?@.v==2e0].v");
    check("[]", ITEMS, "$[?@==9007199254740992]");
    check("[9007199254740993]", ITEMS, "$[?@>9007199254740992]");
    check("[\"\\n\", \"\\\"\"]", "[\"\\n\",\"\\\"\",\"A\",\"é\"]", "$[?@<'#']");
    check("[\"😀\"]", "[\"😀\",\"a\"]", "$[?@>'\\uffff']");
  }

  @Test
  void theFiveFunctionsFollowTheRfc() {
    check("[\"Bob\", \"bé😀\"]", ITEMS, "$[?length(@.n)==3].n");
    check("[\"Bob\"]", ITEMS, "$[?length(@.t)>=2].n");
    check("[\"a\\r\"]", ITEMS, "$[?length(@.t)==length(@.missing)].n");
    check("[\"Bob\", \"bé😀\"]", ITEMS, "$[?count(@.*)==3].n");
    check("[1, 1]", ITEMS, "$[?value(@..p)==1].v.p");
    check("[]", ITEMS, "$[?value(@.t.*)=='x']");
    check("[\"bé😀\"]", ITEMS, "$[?match(@.n,'\\\\p{Ll}{2}.')].n");
    check("[\"Bob\", \"bé😀\"]", ITEMS, "$[?search(@.n, 'b')].n");
    check(
        "[]", ITEMS, "$[?match(@.n,'b') || match(@.n,'a.') || search(@.n,'(') || search(@.v,'2')]");
    check("[\"a\\r\"]", ITEMS, "$[?@.n=~'a.'].n");
    check(
        "[\"ab\"]",
        "[{\"s\":\"ab\",\"r\":\"a.\"},{\"s\":\"ab\",\"r\":\"b.\"}]",
        "$[?match(@.s,@.r)].s");
  }

  @Test
  void malformedAndIllTypedPathsAreRefused() {
    String paths =
        "$[?length(@)] $[?length(@.*)==1] $[?count(1)==1] $[?match(@,'a')==true] $[?match(@)]"
            + " $[?other(@)] $[?value(@..a,1)==1] $['\\x'] $['\\ud800'] $['a $[-] $[1,] $[?@==01]";
    for (String path : paths.split(" ", -1)) {
      CommandError error = assertThrows(CommandError.class, () -> select("1", path), path);
      assertEquals("SYNTAXERR", error.code(), path);
    }
  }

  @Test
  void regularExpressionsAgreeWithTheJdk() {
    Random random = new Random(Seeds.or(1));
    for (int i = 0; i < 3000; i++) {
      String source = (random.nextInt(5) == 0 ? "(?i)" : "") + expression(random, 2);
      Pattern oracle = Pattern.compile(source, Pattern.UNICODE_CHARACTER_CLASS);
      JsonRegex whole = compile(source, Regex.Mode.MATCH);
      JsonRegex part = compile(source, Regex.Mode.SEARCH);
      for (int j = 0; j < 10; j++) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(6), 0, 8).forEach(each -> text.append("aabB1é\" ".charAt(each)));
        String where = source + " on " + text;
        assertEquals(oracle.matcher(text).matches(), whole.test(quoted(text.toString())), where);
        assertEquals(oracle.matcher(text).find(), part.test(quoted(text.toString())), where);
      }
    }
  }

  private static String expression(Random random, int depth) {
    String[] atoms =
        "a b B . É \" [ab] [^a1] [0-9-] \\d \\W \\s \\p{L} \\P{N} \\x61".split(" ", -1);
    String[] quantifiers = {"", "", "", "*", "+", "?", "{2}", "{0,2}", "{1,}", "+?"};
    StringBuilder source = new StringBuilder(depth == 2 && random.nextInt(4) == 0 ? "^" : "");
    for (int left = random.nextInt(4); left > 0; left--) {
      boolean group = depth > 0 && random.nextInt(4) == 0;
      source.append(
          group ? "(" + expression(random, depth - 1) + ")" : atoms[random.nextInt(atoms.length)]);
      source.append(quantifiers[random.nextInt(quantifiers.length)]);
      source.append(random.nextInt(6) == 0 ? "|" : "");
    }
    return source + (depth == 2 ? List.of("", "", "$", "\\b").get(random.nextInt(4)) : "");
  }

  private static JsonRegex compile(String source, Regex.Mode mode) {
    return Objects.requireNonNull(
        JsonRegex.compile(quoted(source), mode, Budget.unlimited()), source);
  }

  private static JsonText quoted(String content) {
    byte[] bytes = content.getBytes(UTF_8);
    return JsonStrings.quote(bytes, 0, bytes.length, Budget.unlimited());
  }
}
