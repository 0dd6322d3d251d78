package io.engramdb.node.search.index;

import io.engramdb.node.engine.value.GeoHash;
import java.util.ArrayList;
import java.util.List;

/**
 * A circle on the earth, and the codes of the places within it.
 *
 * <p>A code interleaves the bits of longitude and latitude, counted in steps of 10⁻⁷ degrees (about
 * a centimetre), so every aligned square is one range of codes. Unlike the scores of GEOADD, codes
 * reach the poles.
 */
final class GeoCircle {
  private static final double STEPS_PER_DEGREE = 1e7;
  private static final long QUARTER_TURN = 900_000_000L;
  private static final long HALF_TURN = 2 * QUARTER_TURN;
  private static final long TURN = 2 * HALF_TURN;
  private static final long LONGITUDE_BITS = 0x5555555555555555L;
  private static final long LATITUDE_BITS = LONGITUDE_BITS << 1;
  private static final double HALF_CIRCUMFERENCE_M = GeoHash.distanceM(0, -90, 0, 90);

  /** A bounding box is covered by at most this many squares. */
  private static final int MAX_SQUARES = 32;

  /** Widens the bounding box beyond any rounding error. */
  private static final long MARGIN_STEPS = 4;

  private final long centerX;
  private final long centerY;
  private final double radiusM;
  private final long halfHeight;
  private final long halfWidth;

  /** Codes between two inclusive bounds. */
  record Range(long min, long max) {}

  GeoCircle(double longitude, double latitude, double radiusM) {
    this.radiusM = radiusM;
    centerX = x(longitude);
    centerY = y(latitude);
    double angle = Math.PI * Math.clamp(radiusM / HALF_CIRCUMFERENCE_M, 0, 1);
    halfHeight = steps(angle);
    if (centerY - halfHeight <= 0 || centerY + halfHeight >= HALF_TURN) {
      halfWidth = HALF_TURN;
    } else {
      double sine = Math.sin(angle) / Math.cos(Math.toRadians(latitude(centerY)));
      // The arcsine is too steep near 1 for the margin.
      halfWidth = sine < 0.99 ? steps(Math.asin(sine)) : HALF_TURN;
    }
  }

  static boolean isPlace(double longitude, double latitude) {
    return Math.abs(longitude) <= 180 && Math.abs(latitude) <= 90;
  }

  static long code(double longitude, double latitude) {
    return interleave(x(longitude), y(latitude));
  }

  boolean contains(long code) {
    long y = Long.compress(code, LATITUDE_BITS);
    if (Math.abs(y - centerY) > halfHeight) {
      return false;
    }
    long x = Long.compress(code, LONGITUDE_BITS);
    long eastward = Math.abs(x - centerX);
    long apart = Math.min(eastward, TURN - eastward);
    if (apart > halfWidth) {
      return false;
    }
    // All longitudes meet at a pole.
    boolean atPole = y % HALF_TURN == 0 || centerY % HALF_TURN == 0;
    double distanceM =
        GeoHash.distanceM(0, latitude(centerY), atPole ? 0 : degrees(apart), latitude(y));
    // Rounding can make the distance of antipodes NaN.
    return (Double.isNaN(distanceM) ? HALF_CIRCUMFERENCE_M : distanceM) <= radiusM;
  }

  /** Ranges that include the codes of all places in the circle. */
  List<Range> cover() {
    List<Range> ranges = new ArrayList<>();
    long west = centerX - halfWidth;
    long east = centerX + halfWidth;
    if (halfWidth >= HALF_TURN) {
      cover(0, TURN, ranges);
    } else {
      cover(Math.max(west, 0), Math.min(east, TURN), ranges);
      if (west <= 0) {
        cover(west + TURN, TURN, ranges);
      } else if (east >= TURN) {
        cover(0, east - TURN, ranges);
      }
    }
    return ranges;
  }

  private void cover(long west, long east, List<Range> ranges) {
    long south = Math.max(centerY - halfHeight, 0);
    long north = Math.min(centerY + halfHeight, HALF_TURN);
    int shift = 0;
    while (span(west, east, shift) * span(south, north, shift) > MAX_SQUARES) {
      shift++;
    }
    for (long y = south >> shift; y <= north >> shift; y++) {
      for (long x = west >> shift; x <= east >> shift; x++) {
        long first = interleave(x << shift, y << shift);
        ranges.add(new Range(first, first + (1L << (2 * shift)) - 1));
      }
    }
  }

  private static long span(long from, long to, int shift) {
    return (to >> shift) - (from >> shift) + 1;
  }

  private static long interleave(long x, long y) {
    return Long.expand(x, LONGITUDE_BITS) | Long.expand(y, LATITUDE_BITS);
  }

  private static long x(double longitude) {
    return Math.floorMod(Math.round(longitude * STEPS_PER_DEGREE) + HALF_TURN, TURN);
  }

  private static long y(double latitude) {
    return Math.clamp(Math.round(latitude * STEPS_PER_DEGREE) + QUARTER_TURN, 0, HALF_TURN);
  }

  private static double latitude(long y) {
    return degrees(y - QUARTER_TURN);
  }

  private static double degrees(long steps) {
    return (double) steps / STEPS_PER_DEGREE;
  }

  private static long steps(double radians) {
    return (long) (Math.toDegrees(radians) * STEPS_PER_DEGREE) + MARGIN_STEPS;
  }
}
