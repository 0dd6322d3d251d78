package io.engramdb.node.search.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query.Relation;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.schema.SchemaParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.io.ParseException;
import org.locationtech.jts.io.WKTReader;

@NullMarked
class ShapeFieldTest {
  private static final String SQUARE = "POLYGON((0 0, 9 0, 9 9, 0 9, 0 0))";

  private final Random random = new Random(66);

  private static List<String> find(TestIndex tested, Relation relation, String shape) {
    return tested.keys("@s:[" + relation + " $s]", "PARAMS", 2, "s", shape).stream()
        .sorted()
        .toList();
  }

  /** Whole coordinates make shapes touch often. */
  private String randomShape(double scale) {
    int x = random.nextInt(-20, 20);
    int y = random.nextInt(-20, 20);
    int size = 1 + random.nextInt(1 << random.nextInt(6));
    return switch (random.nextInt(4)) {
      case 0 -> "POINT" + ring(scale, x, y);
      case 1 -> "POLYGON(" + ring(scale, x, y, x + size, y + 1, x - 1, y + size, x, y) + ")";
      case 2 -> "POLYGON(" + square(scale, x, y, size) + ")";
      default ->
          "POLYGON("
              + square(scale, x - 2, y - 2, size + 4)
              + ","
              + square(scale, x, y, size)
              + ")";
    };
  }

  private static String square(double scale, int x, int y, int size) {
    return ring(scale, x, y, x + size, y, x + size, y + size, x, y + size, x, y);
  }

  private static String ring(double scale, int... coordinates) {
    StringJoiner points = new StringJoiner(",", "(", ")");
    for (int i = 0; i < coordinates.length; i += 2) {
      points.add(scale * coordinates[i] + " " + scale * coordinates[i + 1]);
    }
    return points.toString();
  }

  /** Points alternate between two circles. With a small inner one, all edges pass the center. */
  private static String star(int points, double x, double inner, double outer) {
    StringJoiner ring = new StringJoiner(",", "POLYGON((", "))");
    for (int i = 0; i <= points; i++) {
      double radius = i % 2 == 0 ? outer : inner;
      double angle = 2 * Math.PI * (i % points) / points;
      ring.add((x + radius * Math.cos(angle)) + " " + radius * Math.sin(angle));
    }
    return ring.toString();
  }

  @ParameterizedTest
  @ValueSource(doubles = {1, 0x1p-30, 0x1p40})
  void equalsBruteForceAfterChangesAndAReload(double scale) throws IOException, ParseException {
    TestIndex former = new TestIndex("i ON JSON SCHEMA $.s AS s GEOSHAPE FLAT");
    Map<String, List<Geometry>> model = new TreeMap<>();
    for (int i = 0; i < 300; i++) {
      String key = "k" + random.nextInt(150);
      List<String> shapes =
          Stream.generate(() -> randomShape(scale)).limit(random.nextInt(3)).toList();
      former.putJson(key, shapes.isEmpty() ? "{}" : "{'s':['" + String.join("','", shapes) + "']}");
      List<Geometry> geometries = new ArrayList<>();
      for (String shape : shapes) {
        geometries.add(new WKTReader().read(shape));
      }
      model.put(key, geometries);
    }
    TestIndex tested = IndexReuseTest.reload(former);
    for (int i = 0; i < 40; i++) {
      Relation relation = List.of(Relation.values()).get(i % 4);
      String text = randomShape(scale);
      Geometry query = new WKTReader().read(text);
      List<String> expected =
          model.entrySet().stream()
              .filter(
                  each -> each.getValue().stream().anyMatch(shape -> holds(shape, relation, query)))
              .map(Map.Entry::getKey)
              .toList();
      assertEquals(expected, find(tested, relation, text), relation + " " + text);
    }
  }

  private static boolean holds(Geometry shape, Relation relation, Geometry query) {
    return switch (relation) {
      case WITHIN -> shape.within(query);
      case CONTAINS -> shape.contains(query);
      case INTERSECTS -> shape.intersects(query);
      case DISJOINT -> shape.disjoint(query);
    };
  }

  @Test
  void sphericalEdgesFollowGreatCirclesAndCrossTheAntimeridian() {
    TestIndex tested = new TestIndex("i SCHEMA s GEOSHAPE");
    // The edge from (0, 50) to (60, 50) reaches 53.995 degrees.
    tested.putHash("under", "s", "POINT(30 53.99)");
    tested.putHash("over", "s", "POINT(30 54)");
    tested.putHash("east", "s", "POINT(179 1)");
    tested.putHash("west", "s", "POLYGON((-179 1, -178 1, -178 2, -179 1))");
    tested.putHash("across", "s", "POLYGON((-179 -1, 179 -1, 179 -2, -179 -2, -179 -1))");
    tested.putHash("south", "s", "POINT(100 -89)");
    assertEquals(
        List.of("under"), find(tested, Relation.WITHIN, "POLYGON((0 9,60 9,60 50,0 50,0 9))"));
    String pacific = "POLYGON((170 -5, -170 -5, -170 5, 170 5, 170 -5))";
    assertEquals(List.of("across", "east", "west"), find(tested, Relation.WITHIN, pacific));
    assertEquals(List.of("over", "south", "under"), find(tested, Relation.DISJOINT, pacific));
    assertEquals(List.of("across"), find(tested, Relation.CONTAINS, "POINT(-179.5 -1.5)"));
    String antarctica = "POLYGON((-180 -70,-60 -70,60 -70,180 -70,180 -90,-180 -90,-180 -70))";
    assertEquals(List.of("south"), find(tested, Relation.WITHIN, antarctica));
    assertEquals(
        List.of("over", "under"), find(tested, Relation.WITHIN, "POLYGON((0 90,20 9,40 9,0 90))"));
  }

  @Test
  void aSphericalTriangleAnywhereIsWithinItselfAndContainsItsMiddle() {
    TestIndex tested = new TestIndex("i SCHEMA s GEOSHAPE SPHERICAL");
    for (int i = 0; i < 20; i++) {
      double x = random.nextDouble(150, 210);
      double y = random.nextDouble(-60, 60);
      String first = place(x - 9, y - 8);
      String triangle =
          "POLYGON((" + String.join(",", first, place(x + 9, y - 7), place(x, y + 9), first) + "))";
      tested.putHash("k", "s", triangle);
      assertEquals(List.of("k"), find(tested, Relation.WITHIN, triangle), triangle);
      assertEquals(List.of("k"), find(tested, Relation.CONTAINS, "POINT(" + place(x, y) + ")"));
    }
  }

  private static String place(double longitude, double latitude) {
    return (longitude > 180 ? longitude - 360 : longitude) + " " + latitude;
  }

  @Test
  void largePolygonsAreComparedExactly() {
    TestIndex tested = new TestIndex("i SCHEMA s GEOSHAPE FLAT");
    tested.putHash("inner", "s", star(300, 0, 4, 5));
    tested.putHash("crossing", "s", star(300, 2, 4, 5));
    tested.putHash("same", "s", star(2000, 0, 5.9, 6));
    String query = star(2000, 0, 5.9, 6);
    assertEquals(List.of("inner", "same"), find(tested, Relation.WITHIN, query));
    assertEquals(List.of("same"), find(tested, Relation.CONTAINS, query));
    assertEquals(List.of(), find(tested, Relation.DISJOINT, query));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          LINESTRING(0 0, 1 1) | expected POINT or POLYGON
          POLYGON(0 0, 1 1, 1 0, 0 0) | expected '('
          POINT(1) | expected a coordinate
          POINT(1 inf) | expected a coordinate
          POINT(1 91) | expected degrees from -90 to 90
          POINT(1 2) x | expected the end
          POLYGON((0 0, 1 1, 1 0, 2 0)) | a ring must end with its first point
          POLYGON((0 0, 1 1, 0 0)) | a ring needs three different points
          POLYGON((0 0, 2 2, 2 0, 0 2, 0 0)) | self-intersection
          POLYGON((0 0, 1 1, 1 0, 0 0), (5 5, 6 6, 6 5, 5 5)) | hole lies outside shell
          POLYGON((0 80, 120 80, -120 80, 0 80)) | a ring around a pole
          """)
  void aBadShapeFailsItsQueryOrExcludesItsDocument(String shape, String reason) {
    TestIndex tested = new TestIndex("i SCHEMA s GEOSHAPE t TAG");
    CommandError error =
        assertThrows(
            CommandError.class,
            () -> tested.keys("@t:{none} -@s:[WITHIN $s]", "PARAMS", 2, "s", shape));
    assertTrue(String.valueOf(error.getMessage()).contains(reason), error::getMessage);
    PreparedDocument document = tested.putHash("k", "s", shape);
    assertFalse(document.isIndexed());
    assertTrue(String.valueOf(document.failure()).contains(reason));
  }

  @Test
  void aHugePolygonStaysWithinTheBudget() {
    TestIndex tested = new TestIndex("i SCHEMA s GEOSHAPE FLAT");
    Selection selection =
        tested.selection(
            List.of("@s:[WITHIN $s]", "PARAMS", 2, "s", star(10_000, 0, 1e-3, 9)), null, 9);
    var small = new QueryBudget(new QueryMemory(1 << 20), 0);
    assertEquals(
        CommandError.DOES_NOT_FIT,
        assertThrows(CommandError.class, () -> tested.index.select(selection, null, small)));
    var brief = new QueryBudget(new QueryMemory(1 << 30), 20);
    assertEquals(
        SearchErrors.TIMEOUT,
        assertThrows(CommandError.class, () -> tested.index.select(selection, null, brief)));
  }

  @Tag("long")
  @Test
  void onlyIntricateOrOversizedPolygonsAreRefused() {
    TestIndex tested = new TestIndex("i SCHEMA s GEOSHAPE FLAT");
    assertTrue(tested.putHash("border", "s", star(200_000, 0, 8.9999, 9)).isIndexed());
    assertEquals(List.of("border"), find(tested, Relation.CONTAINS, "POINT(1 1)"));
    assertTrue(
        String.valueOf(tested.putHash("k", "s", star(50_000, 0, 1e-3, 9)).failure())
            .contains("too intricate"));
    assertTrue(
        String.valueOf(tested.putHash("k", "s", star(250_002, 0, 8, 9)).failure())
            .contains("more than 250000 points"));
  }

  @Test
  void aSelectiveQueryReadsFewBoxes() {
    CodedValues boxes = new CodedValues(true);
    for (int id = 0; id < 20_000; id++) {
      double x = random.nextDouble(-180, 180);
      double y = random.nextDouble(-90, 90);
      double size = id % 2 == 0 ? 0 : random.nextDouble();
      boxes.set(id, new long[] {BoxCodes.code(new Box(x, y, x + size, y + size))});
    }
    Meter meter = new Meter(QueryBudget.unlimited());
    IdCollector near = new IdCollector(20_000, meter);
    BoxCodes.collectNear(new Box(-1, 50, 1, 52), boxes.order(), near, meter);
    int count = near.build().getCardinality();
    assertTrue(count > 0 && count < 400, () -> count + " boxes");
  }

  @Test
  void memoryIsCountedAndReturnedAndAlterAddsTheField() {
    IndexDefinition definition = SchemaParser.parse("i SCHEMA t TAG s GEOSHAPE FLAT INDEXMISSING");
    TestIndex tested = new TestIndex(definition.withFirstFields(1));
    tested.index.extend(definition);
    tested.putHash("none", "t", "x");
    tested.putHash("k", "s", SQUARE);
    long small = tested.index.heapBytes();
    tested.putHash("k", "s", star(1000, 0, 8, 9));
    assertTrue(tested.index.heapBytes() > small + 15_000);
    tested.putHash("k", "s", SQUARE);
    assertEquals(small, tested.index.heapBytes());
    assertEquals(List.of("k"), find(tested, Relation.DISJOINT, "POINT(-1 0)"));
    assertEquals(List.of("none"), tested.keys("ismissing(@s)"));
  }
}
