package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.TestPlane;
import io.engramdb.it.harness.Await;
import io.engramdb.testing.SharedFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** The key browser and the history of series, sketches, vector sets and arrays, on a real node. */
@Tag("long")
@SharedFixture
class KeyTypesIT {
  private static final String LAST_INDEX = "18446744073709551614";

  private static TestPlane plane;
  private static ConsoleClient console;
  private static Jedis redis;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    plane = TestPlane.start(directory);
    console = new ConsoleClient(plane).signedIn(plane.keyId(), plane.secret());
    plane.createCluster("shop", "SnapshotRetentionLimit:1");
    plane.awaitCluster("shop", "available");
    redis = plane.manager("shop");
  }

  @AfterAll
  static void stop() throws Exception {
    try (Jedis _ = redis) {
      plane.close();
    }
  }

  @Test
  void showsTheSettingsAndPagesTheSamplesOfASeries() throws Exception {
    run("TS.CREATE {s}raw RETENTION 9000 LABELS room <b>é", "TS.CREATE {s}sum");
    run("TS.CREATERULE {s}raw {s}sum AGGREGATION sum 50");
    repeat(0, 199, "'TS.ADD', KEYS[1], i, i", "{s}raw");
    JsonNode page = call("ReadKey", "{s}raw");
    assertEquals(200, page.path("Length").asInt());
    assertEquals(List.of("room <b>é"), rows(page.at("/Details/Labels")));
    assertEquals(List.of("{s}sum 50 SUM 0"), rows(page.at("/Details/Rules")));
    assertTrue(properties("{s}raw").contains("Retention 9000 ms"));
    assertTrue(properties("{s}sum").contains("Compacted from {s}raw"));
    assertEquals(
        IntStream.range(0, 200).mapToObj(i -> i + " " + i).toList().reversed(), allRows("{s}raw"));

    for (String key : List.of("{s}raw", "{s}sum")) {
      assertEquals(400, status("RenameKey", key, "NewKey", base64("elsewhere")));
    }
    call("RenameKey", "{s}raw", "NewKey", base64("{s}new"));
    assertTrue(properties("{s}sum").contains("Compacted from {s}new"));
  }

  @Test
  void plotsBucketsOfALongRangeAndSamplesOfAShortOne() throws Exception {
    repeat(7, 5006, "'TS.ADD', KEYS[1], i, (i >= 17 and i <= 27) and 'nan' or -i", "plot");
    JsonNode all = call("PlotSeries", "plot");
    assertEquals(10, all.path("StepMillis").asInt());
    assertEquals(SeriesPlot.MAX_POINTS, all.path("Points").size());
    assertFalse(all.path("HasEarlier").asBoolean());
    assertEquals(List.of(7.0, -11.5, -16.0, -7.0), numbers(all.at("/Points/0")));
    assertEquals(List.of(17.0), numbers(all.at("/Points/1")));
    assertEquals(List.of(27.0, -32.0, -36.0, -28.0), numbers(all.at("/Points/2")));

    JsonNode part = call("PlotSeries", "plot", "FromMillis", 27, "ToMillis", 526);
    assertEquals(0, part.path("StepMillis").asInt());
    assertTrue(part.path("HasEarlier").asBoolean());
    assertEquals(List.of(27.0), numbers(part.at("/Points/0")));
    assertEquals(List.of(526.0, -526.0), numbers(part.at("/Points/499")));
    assertEquals(0, call("PlotSeries", "plot", "FromMillis", 6000).path("Points").size());
    assertEquals(400, status("PlotSeries", "plot", "FromMillis", 2, "ToMillis", 1));
    assertEquals(404, status("PlotSeries", "missing"));
  }

  @Test
  void plotsEmptyAndExtremeSeries() throws Exception {
    run("TS.CREATE empty", "TS.ADD extreme " + Long.MAX_VALUE + " 0.05");
    assertEquals(0, call("PlotSeries", "empty").path("Points").size());
    assertEquals(List.of(), allRows("empty"));
    run("TS.ADD empty 1 nan", "TS.ADD empty 2 0.9");
    assertEquals(List.of("2 0.9", "1 nan"), allRows("empty"));
    repeat(0, 599, "'TS.ADD', KEYS[1], i, '1e308'", "extreme");
    JsonNode points = call("PlotSeries", "extreme").path("Points");
    assertEquals(2, points.size());
    assertEquals(1e308, points.at("/0/Value").asDouble(), 1e296);
    assertEquals(0.05, points.at("/1/Max").asDouble());
  }

  @Test
  void showsSketchesAndBoundsATopKList() throws Exception {
    run("CF.ADD cuckoo a", "CMS.INITBYDIM counts 20 3", "CMS.INCRBY counts a 7");
    assertTrue(allRows("cuckoo").contains("Number of items inserted 1"));
    assertEquals(List.of("width 20", "depth 3", "count 7"), allRows("counts"));
    run("TDIGEST.CREATE digest");
    assertEquals(List.of(), allRows("digest"));
    run("TDIGEST.ADD digest 1 2 3");
    assertTrue(allRows("digest").containsAll(List.of("0 1", "0.5 2", "1 3")));

    run("TOPK.RESERVE top 20000 100000 3 0.9", "TOPK.INCRBY top often 50 rare 2");
    assertEquals(List.of("often 50", "rare 2"), allRows("top"));
    assertFalse(call("ReadKey", "top").has("Note"));
    repeat(1, 12_000, "'TOPK.ADD', KEYS[1], i", "top");
    JsonNode cut = call("ReadKey", "top");
    assertEquals(1000, cut.path("Rows").size());
    assertEquals("often 50", rows(cut.path("Rows")).getFirst());
    assertTrue(cut.has("Note"));
    run("TOPK.ADD top " + "x".repeat(17 << 20));
    assertTrue(call("ReadKey", "top").path("Note").asText().contains("too large"));
    redis.del("top");
  }

  @Test
  void pagesAVectorSetAlsoThroughNamesThatAreCutShort() throws Exception {
    repeat(100, 349, "'VADD', KEYS[1], 'VALUES', 4, 0, 2, 0, 0, i, 'NOQUANT'", "vectors");
    run("VSETATTR vectors 100 {}");
    List<String> rows = allRows("vectors");
    assertEquals("100 {} 0\n2\n0\n…", rows.getFirst());
    assertEquals(
        IntStream.range(100, 350).mapToObj(Integer::toString).toList(),
        rows.stream().map(row -> row.substring(0, 3)).toList());
    assertTrue(properties("vectors").contains("Dimensions 4"));
    repeat(1, 120, "'VADD', KEYS[1], 'VALUES', 1, 1, string.rep('n', 17000) .. i", "names");
    assertEquals(120, allRows("names").size());
    assertEquals(400, status("ReadKey", "names", "NextToken", "1:a"));
  }

  @Test
  void pagesAndEditsASparseArray() throws Exception {
    repeat(1, 199, "'ARSET', KEYS[1], i * 1000, i", "sparse");
    run("ARSET sparse " + LAST_INDEX + " end");
    List<String> rows = allRows("sparse");
    assertEquals(200, rows.size());
    assertEquals(List.of("100000 100", "101000 101"), rows.subList(99, 101));
    assertEquals(LAST_INDEX + " end", rows.getLast());

    assertEquals(409, editLast("add", "new", ""));
    assertEquals(409, editLast("change", "new", "other"));
    assertEquals(200, editLast("change", "new", "end"));
    assertEquals("new", text(call("ReadValue", "sparse", "Field", base64(LAST_INDEX))));
    assertEquals(200, editLast("remove", "", ""));
    assertEquals(199, call("ReadKey", "sparse").path("Length").asInt());
  }

  @Test
  void findsPreviewsAndRestoresEveryType() throws Exception {
    run("TS.CREATE {p}series", "TS.CREATE {p}sum");
    run("TS.CREATERULE {p}series {p}sum AGGREGATION sum 50");
    repeat(1, 150, "'TS.ADD', KEYS[1], i, i", "{p}series");
    run("CF.ADD {p}cuckoo a", "CMS.INITBYDIM {p}counts 20 3", "FT.SUGADD {p}names Ann 1");
    run("TOPK.RESERVE {p}top 3", "TOPK.ADD {p}top é", "ARSET {p}array " + LAST_INDEX + " é");
    run("TDIGEST.CREATE {p}digest", "TDIGEST.ADD {p}digest 1 2");
    run("VADD {p}vectors VALUES 2 1 0 é SETATTR {}");
    // The key, its type, and how its past value begins.
    for (List<String> row :
        List.of(
            List.of("{p}cuckoo", "MBbloomCF", "{\"bucketSize\":2"),
            List.of("{p}counts", "CMSk-TYPE", "{\"width\":20"),
            List.of("{p}digest", "TDIS-TYPE", "{\"compression\":100"),
            List.of("{p}top", "TopK-TYPE", "é 1"),
            List.of("{p}names", "trietype0", "Ann"),
            List.of("{p}array", "array", LAST_INDEX + " é"),
            List.of("{p}vectors", "vectorset", "é {}"),
            List.of("{p}series", "TSDB-TYPE", "150 150"))) {
      String key = row.getFirst();
      String type = row.get(1);
      JsonNode found = call("ScanKeys", key, "Pattern", "{p}*[^m]", "Type", type);
      assertEquals(List.of(key), found.findValues("Name").stream().map(KeyTypesIT::text).toList());
      List<String> before = allRows(key);
      // The deletion needs a millisecond of its own.
      Await.passes(Duration.ofMillis(2));
      call("EditKey", key, "Type", type, "Operation", "delete");
      long time = call("DescribeKeyHistory", key).at("/Changes/0/TimeMillis").asLong() - 1;
      JsonNode past = call("ReadPastKey", key, "TimeMillis", time);
      assertEquals(type, past.path("Type").asText());
      assertTrue(rows(past.path("Rows")).getFirst().startsWith(row.get(2)), key);
      assertEquals(key.equals("{p}series") ? 50 : 0, past.path("Omitted").asInt());
      call("RestoreKey", key, "TimeMillis", time);
      assertEquals(before, allRows(key));
    }
    run("TS.ADD {p}series 200 1");
    assertEquals("150 150", allRows("{p}sum").getFirst());
  }

  private static int editLast(String operation, String value, String expected) throws Exception {
    Map<String, Object> edit = request("sparse", "Type", "array", "Operation", operation);
    edit.putAll(
        Map.of("Field", base64(LAST_INDEX), "Value", base64(value), "Expected", base64(expected)));
    return console.status("EditKey", edit);
  }

  private static void run(String... commands) {
    for (String command : commands) {
      String[] words = command.split(" ", -1);
      redis.sendCommand(() -> words[0].getBytes(UTF_8), Arrays.copyOfRange(words, 1, words.length));
    }
  }

  /** Calls a command, given as Lua arguments, for each i of a range. */
  private static void repeat(int first, int last, String arguments, String key) {
    redis.eval("for i = " + first + ", " + last + " do redis.call(" + arguments + ") end", 1, key);
  }

  private static JsonNode call(String action, String key, Object... members) throws Exception {
    return console.call(action, request(key, members));
  }

  private static int status(String action, String key, Object... members) throws Exception {
    return console.status(action, request(key, members));
  }

  /** Takes names and values in turn. */
  private static Map<String, Object> request(String key, Object... members) {
    Map<String, Object> request = new HashMap<>(Map.of("ClusterName", "shop", "Key", base64(key)));
    for (int i = 0; i < members.length; i += 2) {
      request.put((String) members[i], members[i + 1]);
    }
    return request;
  }

  private static List<String> properties(String key) throws Exception {
    return rows(call("ReadKey", key).at("/Details/Properties"));
  }

  private static List<String> allRows(String key) throws Exception {
    JsonNode page = call("ReadKey", key);
    List<String> rows = new ArrayList<>(rows(page.path("Rows")));
    while (page.has("NextToken")) {
      page = call("ReadKey", key, "NextToken", page.path("NextToken").asText());
      rows.addAll(rows(page.path("Rows")));
    }
    return rows;
  }

  /** Joins the cells of each row with blanks. */
  private static List<String> rows(JsonNode table) {
    return table
        .valueStream()
        .map(row -> String.join(" ", row.valueStream().map(KeyTypesIT::text).toList()))
        .toList();
  }

  private static List<Double> numbers(JsonNode point) {
    return point.valueStream().map(JsonNode::asDouble).toList();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static String text(JsonNode excerpt) {
    return new String(Base64.getDecoder().decode(excerpt.path("Base64").asText()), UTF_8);
  }
}
