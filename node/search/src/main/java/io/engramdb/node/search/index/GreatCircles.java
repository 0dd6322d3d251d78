package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * Draws a spherical shape in the plane of longitude and latitude. An edge takes the shorter way
 * along its great circle, and becomes straight pieces that deviate by 1/100,000 of its length at
 * most. Longitudes continue beyond the antimeridian: the least one is from -180 to 180.
 */
final class GreatCircles {
  static final double TURN = 360;

  private static final double RELATIVE_ERROR = 1e-5;

  /** About a centimeter. */
  private static final double MIN_ERROR_DEGREES = 1e-7;

  private static final double MIN_BENT_DEGREES = 0.1;
  private static final int MAX_HALVINGS = 12;
  private static final double POLE = 90;

  private DoubleStream.Builder drawn = DoubleStream.builder();
  private int pointsLeft;

  private GreatCircles(int maxPoints) {
    pointsLeft = maxPoints;
  }

  /**
   * Returns the planar shape.
   *
   * @throws Shape.InvalidException if it surrounds a pole, or needs more points
   */
  static Shape flatten(Shape shape, int maxPoints) {
    if (shape.isPoint()) {
      return shape;
    }
    GreatCircles drawing = new GreatCircles(maxPoints);
    List<double[]> rings = new ArrayList<>();
    double west = -TURN / 2;
    for (double[] ring : shape.rings()) {
      double[] planar = drawing.ring(ring);
      Box box = Box.of(planar);
      if (box.maxX() - box.minX() > TURN) {
        throw new Shape.InvalidException("it winds around the globe");
      }
      double shift = -TURN * Math.floor((box.minX() - west) / TURN);
      rings.add(shifted(planar, shift));
      // Holes lie to the east of the shell's western end.
      west = rings.size() == 1 ? box.minX() + shift : west;
    }
    return new Shape(rings);
  }

  static double[] shifted(double[] ring, double shift) {
    double[] moved = ring.clone();
    for (int i = 0; i < moved.length; i += 2) {
      moved[i] += shift;
    }
    return moved;
  }

  private double[] ring(double[] ring) {
    drawn = DoubleStream.builder();
    int count = ring.length / 2 - 1;
    // A pole has no longitude of its own, so the ring starts elsewhere if it can.
    int first = 0;
    while (first + 1 < count && Math.abs(ring[2 * first + 1]) == POLE) {
      first++;
    }
    add(ring[2 * first], ring[2 * first + 1]);
    int turns = 0;
    for (int i = first; i < first + count; i++) {
      int from = 2 * (i % count);
      int to = from + 2;
      double x = ring[from] + TURN * turns;
      double east = ring[to] - ring[from];
      // An edge from -180 to 180 spans the map, as in the outline of Antarctica.
      boolean spansMap = Math.abs(east) == TURN;
      if (Math.abs(east) > TURN / 2 && !spansMap) {
        turns += east < 0 ? 1 : -1;
      }
      edge(x, ring[from + 1], ring[to] + TURN * turns, ring[to + 1], spansMap);
    }
    if (turns != 0) {
      throw new Shape.InvalidException("a ring around a pole needs a point at that pole");
    }
    double[] planar = drawn.build().toArray();
    int last = planar.length - 2;
    if (planar.length < 8 || planar[0] != planar[last] || planar[1] != planar[last + 1]) {
      throw new Shape.InvalidException("a ring needs a point that is no pole, and an area");
    }
    return planar;
  }

  private void edge(double x1, double y1, double x2, double y2, boolean straight) {
    if (Math.abs(y2) == POLE) {
      // The meridian ends at the pole, and the next edge says where the ring leaves it.
      if (y1 != y2) {
        add(x1, y2);
      }
      return;
    }
    if (Math.abs(y1) == POLE) {
      add(x2, y1);
    } else if (!straight && x1 != x2) {
      double length = Math.hypot(x2 - x1, y2 - y1);
      bend(x1, y1, x2, y2, Math.max(MIN_ERROR_DEGREES, RELATIVE_ERROR * length), MAX_HALVINGS);
    }
    add(x2, y2);
  }

  /** Adds the points between two others. They are the same in both directions. */
  private void bend(double x1, double y1, double x2, double y2, double maxError, int halvings) {
    double x = (x1 + x2) / 2;
    double slope =
        (tangent(y1) + tangent(y2)) / (2 * StrictMath.cos(Math.toRadians(Math.abs(x2 - x1) / 2)));
    double y = Math.toDegrees(StrictMath.atan(slope));
    // An arc that crosses the equator is S-shaped, so its middle may lie on the straight line.
    boolean crosses =
        y1 * y2 < 0 && halvings == MAX_HALVINGS && Math.abs(x2 - x1) > MIN_BENT_DEGREES;
    if (halvings > 0 && (crosses || Math.abs(y - (y1 + y2) / 2) > maxError)) {
      bend(x1, y1, x, y, maxError, halvings - 1);
      add(x, y);
      bend(x, y, x2, y2, maxError, halvings - 1);
    }
  }

  private static double tangent(double degrees) {
    return StrictMath.tan(Math.toRadians(degrees));
  }

  private void add(double x, double y) {
    if (--pointsLeft < 0) {
      throw new Shape.InvalidException("it has too many long edges");
    }
    drawn.add(x).add(y + 0.0);
  }
}
