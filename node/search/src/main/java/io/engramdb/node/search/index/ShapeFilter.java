package io.engramdb.node.search.index;

import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Shape;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The shape of one query, ready to be compared with those of documents. One thread only. */
final class ShapeFilter {
  final Query.Relation relation;

  private final Shape shape;
  private final Meter meter;

  /** On a sphere, the shape also lies one turn to the west and one to the east. */
  private final double[] shifts;

  private final Box[] boxes;
  private final Geometries.@Nullable Prepared[] prepared;

  private ShapeFilter(Query.ShapeRelation query, Meter meter) {
    this.meter = meter;
    relation = query.relation();
    boolean spherical = ((FieldType.GeoShape) query.field().type()).spherical();
    shape =
        spherical
            ? GreatCircles.flatten(query.shape(), ShapeField.MAX_PLANAR_POINTS)
            : query.shape();
    shifts = spherical ? new double[] {0, -GreatCircles.TURN, GreatCircles.TURN} : new double[1];
    Box box = Box.of(shape);
    boxes = Arrays.stream(shifts).mapToObj(box::shifted).toArray(Box[]::new);
    prepared = new Geometries.Prepared[shifts.length];
    // Validation comes first, and the prepared shape then takes as much.
    meter.reserve((long) Geometries.BYTES_PER_POINT * shape.pointCount());
    Geometries.validate(shape, meter);
  }

  /**
   * Validates a query's shape.
   *
   * @throws CommandError if it is invalid, or the budget is exhausted
   */
  static ShapeFilter of(Query.ShapeRelation query, Meter meter) {
    try {
      return new ShapeFilter(query, meter);
    } catch (Shape.InvalidException invalid) {
      throw SearchErrors.of(String.valueOf(invalid.getMessage()));
    }
  }

  /** Every shape that matches, or under DISJOINT does not, touches one of these boxes. */
  List<Box> searchedBoxes() {
    return Arrays.stream(boxes)
        .map(
            box ->
                relation == Query.Relation.CONTAINS
                    ? new Box(box.minX(), box.minY(), box.minX(), box.minY())
                    : box)
        .toList();
  }

  /** Decodes a document's shape only if its box does not decide. */
  boolean accepts(Box box, int points, Supplier<Shape> document) {
    boolean related = false;
    for (int i = 0; i < boxes.length && !related; i++) {
      boolean possible =
          switch (relation) {
            case WITHIN -> boxes[i].covers(box);
            case CONTAINS -> box.covers(boxes[i]);
            case INTERSECTS, DISJOINT -> boxes[i].intersects(box);
          };
      related = possible && test(prepared(i), points, document);
    }
    return related != (relation == Query.Relation.DISJOINT);
  }

  private boolean test(Geometries.Prepared query, int points, Supplier<Shape> document) {
    long bytes = (long) Geometries.BYTES_PER_POINT * points;
    meter.reserve(bytes);
    try {
      return query.test(document.get(), relation, meter);
    } catch (Shape.InvalidException intricate) {
      throw SearchErrors.of(String.valueOf(intricate.getMessage()));
    } finally {
      meter.release(bytes);
    }
  }

  private Geometries.Prepared prepared(int copy) {
    Geometries.Prepared ready = prepared[copy];
    if (ready == null) {
      meter.reserve(copy == 0 ? 0 : (long) Geometries.BYTES_PER_POINT * shape.pointCount());
      ready =
          new Geometries.Prepared(
              new Shape(
                  shape.rings().stream()
                      .map(ring -> GreatCircles.shifted(ring, shifts[copy]))
                      .toList()));
      prepared[copy] = ready;
    }
    return ready;
  }
}
