package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import java.util.List;

/**
 * A point, or a polygon whose first ring is its shell and whose others are holes.
 *
 * @param rings each has x and y alternating, and ends with its first point. A point is one ring of
 *     one point
 */
public record Shape(List<double[]> rings) {
  public static final int MAX_POINTS = 250_000;

  /** Why a text is no shape, or a shape cannot be used. */
  public static final class InvalidException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvalidException(String reason) {
      super("Invalid shape: " + reason, null, false, false);
    }
  }

  /**
   * Reads well-known text in linear time. It does not test whether rings cross.
   *
   * @throws InvalidException if the text is no POINT or POLYGON
   */
  public static Shape parse(Bytes text, FieldType.GeoShape type) {
    return new WktParser(text.array(), type.spherical()).shape();
  }

  public boolean isPoint() {
    return rings.getFirst().length == 2;
  }

  public int pointCount() {
    int count = 0;
    for (double[] ring : rings) {
      count += ring.length / 2;
    }
    return count;
  }
}
