package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Shape;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.algorithm.LineIntersector;
import org.locationtech.jts.algorithm.RobustLineIntersector;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.GeometryFactory;
import org.locationtech.jts.geom.LinearRing;
import org.locationtech.jts.noding.BasicSegmentString;
import org.locationtech.jts.noding.MCIndexNoder;
import org.locationtech.jts.noding.MCIndexSegmentSetMutualIntersector;
import org.locationtech.jts.noding.SegmentIntersector;
import org.locationtech.jts.noding.SegmentString;
import org.locationtech.jts.operation.relateng.RelateNG;
import org.locationtech.jts.operation.relateng.RelatePredicate;
import org.locationtech.jts.operation.valid.IsValidOp;
import org.locationtech.jts.operation.valid.TopologyValidationError;

/**
 * The only class that refers to JTS, so that JTS is loaded with the first shape. JTS cannot be
 * interrupted, and takes quadratic time for some polygons. A rehearsal of its search for crossing
 * edges therefore comes first, which can stop at any step.
 */
final class Geometries {
  /** The heap of JTS's points and of its indexes of them. */
  static final int BYTES_PER_POINT = 200;

  /** Takes about a second. Borders of countries need a few steps for each point. */
  static final long MAX_STEPS = 10_000_000;

  /** A test of so many pairs of points is quick without a rehearsal. */
  private static final long FEW_PAIRS = 10_000;

  /** Locating a point in a ring costs less for each of its points than a step. */
  private static final int POINTS_PER_STEP = 32;

  private static final GeometryFactory FACTORY = new GeometryFactory();

  private Geometries() {}

  /**
   * Checks that no edges cross, and that holes lie within the shell.
   *
   * @throws Shape.InvalidException otherwise
   */
  static void validate(Shape shape, Meter meter) {
    if (shape.isPoint()) {
      return;
    }
    Geometry polygon = toGeometry(shape);
    long points = shape.pointCount();
    meter.step(points);
    if (points * points > FEW_PAIRS) {
      Rehearsal rehearsal = new Rehearsal(meter);
      rehearsal.count((shape.rings().size() - 1) * points / POINTS_PER_STEP);
      new MCIndexNoder(rehearsal).computeNodes(edges(polygon));
      if (rehearsal.crosses) {
        throw new Shape.InvalidException("self-intersection");
      }
    }
    TopologyValidationError error = new IsValidOp(polygon).getValidationError();
    if (error != null) {
      throw new Shape.InvalidException(error.getMessage().toLowerCase(Locale.ROOT));
    }
  }

  private static Geometry toGeometry(Shape shape) {
    if (shape.isPoint()) {
      return FACTORY.createPoint(toCoordinates(shape.rings().getFirst())[0]);
    }
    LinearRing[] rings = new LinearRing[shape.rings().size()];
    Arrays.setAll(rings, i -> FACTORY.createLinearRing(toCoordinates(shape.rings().get(i))));
    return FACTORY.createPolygon(rings[0], Arrays.copyOfRange(rings, 1, rings.length));
  }

  private static Coordinate[] toCoordinates(double[] ring) {
    Coordinate[] points = new Coordinate[ring.length / 2];
    Arrays.setAll(points, i -> new Coordinate(ring[2 * i], ring[2 * i + 1]));
    return points;
  }

  private static List<SegmentString> edges(Geometry polygon) {
    Geometry rings = polygon.getBoundary();
    List<SegmentString> edges = new ArrayList<>();
    for (int i = 0; i < rings.getNumGeometries(); i++) {
      edges.add(new BasicSegmentString(rings.getGeometryN(i).getCoordinates(), null));
    }
    return edges;
  }

  /** A valid shape, indexed for tests of many others. One thread only. */
  static final class Prepared {
    private final Shape shape;
    private final long points;
    private final Geometry geometry;
    private final RelateNG relate;
    private @Nullable MCIndexSegmentSetMutualIntersector edges;

    Prepared(Shape shape) {
      this.shape = shape;
      points = shape.pointCount();
      geometry = toGeometry(shape);
      relate = RelateNG.prepare(geometry);
    }

    /**
     * Whether another valid shape is within this one, contains it, or else intersects it.
     *
     * @throws Shape.InvalidException if that takes too many steps
     */
    boolean test(Shape other, Query.Relation relation, Meter meter) {
      Geometry tested = toGeometry(other);
      long otherPoints = other.pointCount();
      meter.step(FEW_PAIRS / 100 + otherPoints);
      if (!shape.isPoint() && !other.isPoint() && points * otherPoints > FEW_PAIRS) {
        if (edges == null) {
          edges = new MCIndexSegmentSetMutualIntersector(edges(geometry));
        }
        Rehearsal rehearsal = new Rehearsal(meter);
        rehearsal.count(shape.rings().size() * otherPoints / POINTS_PER_STEP);
        edges.process(edges(tested), rehearsal);
        if (rehearsal.crosses) {
          return relation != Query.Relation.WITHIN && relation != Query.Relation.CONTAINS;
        }
      }
      return relate.evaluate(
          tested,
          switch (relation) {
            case WITHIN -> RelatePredicate.contains();
            case CONTAINS -> RelatePredicate.within();
            case INTERSECTS, DISJOINT -> RelatePredicate.intersects();
          });
    }
  }

  /** Counts the pairs of edges that JTS compares, and stops at the first that cross. */
  private static final class Rehearsal implements SegmentIntersector {
    private final LineIntersector intersector = new RobustLineIntersector();
    private final Meter meter;
    private long steps;
    boolean crosses;

    Rehearsal(Meter meter) {
      this.meter = meter;
    }

    void count(long more) {
      meter.step(more);
      steps += more;
      if (steps > MAX_STEPS) {
        throw new Shape.InvalidException("it is too intricate to be compared in time");
      }
    }

    @Override
    public void processIntersections(SegmentString one, int i, SegmentString other, int j) {
      count(1);
      intersector.computeIntersection(
          one.getCoordinate(i),
          one.getCoordinate(i + 1),
          other.getCoordinate(j),
          other.getCoordinate(j + 1));
      crosses |= intersector.isProper();
    }

    @Override
    public boolean isDone() {
      count(1);
      return crosses;
    }
  }
}
