package io.engramdb.node.engine.value;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * A polygon as Valkey defines it: its edges are straight in the plane of longitude and latitude,
 * and its centre is the mean of the vertices on the sphere. Immutable.
 */
@NullMarked
public final class GeoPolygon implements GeoArea {
  /** The bounding box spans at most this many cells in each direction, and a partial one. */
  private static final int MAX_CELLS = 8;

  private static final double LONGITUDE_SPAN = 2 * GeoHash.MAX_LONGITUDE;
  private static final double LATITUDE_SPAN = 2 * GeoHash.MAX_LATITUDE;

  private final double[] longitudes;
  private final double[] latitudes;
  private final double centreLongitude;
  private final double centreLatitude;

  /** Keeps the arrays, which hold the vertices in their order. */
  public GeoPolygon(double[] longitudes, double[] latitudes) {
    this.longitudes = longitudes;
    this.latitudes = latitudes;
    double x = 0;
    double y = 0;
    double z = 0;
    for (int i = 0; i < longitudes.length; i++) {
      double longitude = Math.toRadians(longitudes[i]);
      double latitude = Math.toRadians(latitudes[i]);
      x += Math.cos(latitude) * Math.cos(longitude);
      y += Math.cos(latitude) * Math.sin(longitude);
      z += Math.sin(latitude);
    }
    centreLongitude = Math.toDegrees(Math.atan2(y, x));
    centreLatitude = Math.toDegrees(Math.atan2(z, Math.hypot(x, y)));
  }

  public int vertexCount() {
    return longitudes.length;
  }

  @Override
  public double distanceM(double longitude, double latitude) {
    return contains(longitude, latitude)
        ? GeoHash.distanceM(centreLongitude, centreLatitude, longitude, latitude)
        : Double.NaN;
  }

  /** A place is inside if an odd number of edges lies to its east. */
  private boolean contains(double longitude, double latitude) {
    boolean inside = false;
    for (int from = 0, to = longitudes.length - 1; from < longitudes.length; to = from++) {
      if ((latitudes[from] > latitude) != (latitudes[to] > latitude)) {
        double width = longitudes[to] - longitudes[from];
        double height = latitudes[to] - latitudes[from];
        inside ^= longitude < width * (latitude - latitudes[from]) / height + longitudes[from];
      }
    }
    return inside;
  }

  @Override
  public void forEachRange(GeoShape.ScoreRanges ranges) {
    var across = Arrays.stream(longitudes).summaryStatistics();
    var along = Arrays.stream(latitudes).summaryStatistics();
    double share =
        Math.max(
            (across.getMax() - across.getMin()) / LONGITUDE_SPAN,
            (along.getMax() - along.getMin()) / LATITUDE_SPAN);
    int steps = GeoHash.STEPS;
    while (share * (1L << steps) > MAX_CELLS) {
      steps--;
    }
    int shift = 2 * (GeoHash.STEPS - steps);
    long lastColumn = index(across.getMax(), LONGITUDE_SPAN, steps);
    long lastRow = index(along.getMax(), LATITUDE_SPAN, steps);
    for (long x = index(across.getMin(), LONGITUDE_SPAN, steps); x <= lastColumn; x++) {
      for (long y = index(along.getMin(), LATITUDE_SPAN, steps); y <= lastRow; y++) {
        long cell =
            GeoHash.encode(
                middle(x, LONGITUDE_SPAN, steps), middle(y, LATITUDE_SPAN, steps), steps);
        if (!ranges.range((double) (cell << shift), (double) ((cell + 1) << shift))) {
          return;
        }
      }
    }
  }

  /** The column or row of the cell that holds a coordinate. */
  private static long index(double degrees, double span, int steps) {
    long cells = 1L << steps;
    return Math.min(cells - 1, (long) ((degrees / span + 0.5) * cells));
  }

  private static double middle(long index, double span, int steps) {
    return ((index + 0.5) / (1L << steps) - 0.5) * span;
  }
}
