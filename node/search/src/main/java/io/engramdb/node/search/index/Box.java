package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Shape;

/** The bounds of a shape, inclusive. */
record Box(double minX, double minY, double maxX, double maxY) {

  static Box of(double[] ring) {
    double minX = ring[0];
    double minY = ring[1];
    double maxX = minX;
    double maxY = minY;
    for (int i = 2; i < ring.length; i += 2) {
      minX = Math.min(minX, ring[i]);
      maxX = Math.max(maxX, ring[i]);
      minY = Math.min(minY, ring[i + 1]);
      maxY = Math.max(maxY, ring[i + 1]);
    }
    return new Box(minX, minY, maxX, maxY);
  }

  static Box of(Shape shape) {
    return of(shape.rings().getFirst());
  }

  Box shifted(double x) {
    return new Box(minX + x, minY, maxX + x, maxY);
  }

  boolean intersects(Box other) {
    return minX <= other.maxX && other.minX <= maxX && minY <= other.maxY && other.minY <= maxY;
  }

  boolean covers(Box other) {
    return minX <= other.minX && other.maxX <= maxX && minY <= other.minY && other.maxY <= maxY;
  }
}
