package io.engramdb.node.engine.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class GeoPolygonTest {
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void exactlyOneRangeHoldsEachPlaceInsideAtAnyScale() {
    int inside = 0;
    for (int round = 0; round < 500; round++) {
      double size = Math.pow(10, random.nextDouble(-4, 3));
      double longitude = random.nextDouble(-180, 180);
      double latitude = random.nextDouble(-85, 85);
      int vertices = random.nextInt(3, 9);
      GeoPolygon polygon =
          new GeoPolygon(
              near(longitude, size, GeoHash.MAX_LONGITUDE, vertices),
              near(latitude, size, GeoHash.MAX_LATITUDE, vertices));
      List<double[]> ranges = new ArrayList<>();
      polygon.forEachRange((least, end) -> ranges.add(new double[] {least, end}));
      assertTrue(ranges.size() <= 81);

      double[] longitudes = near(longitude, size, 179.999, 50);
      double[] latitudes = near(latitude, size, 85.05, 50);
      for (int i = 0; i < longitudes.length; i++) {
        double score = (double) GeoHash.encode(longitudes[i], latitudes[i], GeoHash.STEPS);
        if (!Double.isNaN(polygon.distanceM(GeoHash.longitude(score), GeoHash.latitude(score)))) {
          inside++;
          assertEquals(1, ranges.stream().filter(r -> r[0] <= score && score < r[1]).count());
        }
      }
    }
    assertTrue(inside > 1000, "places inside: " + inside);
  }

  private double[] near(double centre, double size, double limit, int count) {
    return random
        .doubles(count, centre - size, centre + size)
        .map(degrees -> Math.clamp(degrees, -limit, limit))
        .toArray();
  }
}
