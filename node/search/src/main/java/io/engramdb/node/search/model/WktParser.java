package io.engramdb.node.search.model;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;

/** Parses a POINT or POLYGON of two dimensions. Unlike JTS's reader, it has bounds. */
final class WktParser {
  /** Products of coordinates must stay finite. */
  private static final double MAX_COORDINATE = 1e100;

  private static final int MIN_RING_POINTS = 4;

  private final byte[] text;
  private final boolean spherical;
  private int position;
  private int points;

  WktParser(byte[] text, boolean spherical) {
    this.text = text;
    this.spherical = spherical;
  }

  Shape shape() {
    List<double[]> rings = new ArrayList<>();
    if (accept("POINT")) {
      expect("(");
      rings.add(new double[] {coordinate(180), coordinate(90)});
    } else if (accept("POLYGON")) {
      expect("(");
      do {
        rings.add(ring());
      } while (accept(","));
    } else {
      throw expected("POINT or POLYGON");
    }
    expect(")");
    if (skipSpaces() < text.length) {
      throw expected("the end");
    }
    return new Shape(rings);
  }

  private double[] ring() {
    expect("(");
    DoubleStream.Builder coordinates = DoubleStream.builder();
    do {
      if (++points > Shape.MAX_POINTS) {
        throw new Shape.InvalidException("it has more than " + Shape.MAX_POINTS + " points");
      }
      coordinates.add(coordinate(180)).add(coordinate(90));
    } while (accept(","));
    expect(")");
    double[] ring = coordinates.build().toArray();
    if (ring[0] != ring[ring.length - 2] || ring[1] != ring[ring.length - 1]) {
      throw new Shape.InvalidException("a ring must end with its first point");
    }
    if (ring.length < 2 * MIN_RING_POINTS) {
      throw new Shape.InvalidException("a ring needs three different points");
    }
    return ring;
  }

  private double coordinate(int maxDegrees) {
    int start = skipSpaces();
    int end = start;
    while (end < text.length && text[end] > ' ' && text[end] != ',' && text[end] != ')') {
      end++;
    }
    double value = end == start ? Double.NaN : Decimals.parse(text, start, end);
    if (!(Math.abs(value) <= MAX_COORDINATE)) {
      throw expected("a coordinate");
    }
    if (spherical && Math.abs(value) > maxDegrees) {
      throw expected("degrees from -" + maxDegrees + " to " + maxDegrees);
    }
    position = end;
    // Makes a negative zero positive.
    return value + 0.0;
  }

  private boolean accept(String upperCase) {
    int start = skipSpaces();
    for (int i = 0; i < upperCase.length(); i++) {
      if (start + i == text.length
          || Character.toUpperCase(text[start + i]) != upperCase.charAt(i)) {
        return false;
      }
    }
    position += upperCase.length();
    return true;
  }

  private void expect(String symbol) {
    if (!accept(symbol)) {
      throw expected("'" + symbol + "'");
    }
  }

  private int skipSpaces() {
    while (position < text.length && Character.isWhitespace(text[position])) {
      position++;
    }
    return position;
  }

  private Shape.InvalidException expected(String what) {
    return new Shape.InvalidException(
        "expected " + what + " at offset " + position + " of its text");
  }
}
