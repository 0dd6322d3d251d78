package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Shape;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * A GEOSHAPE field: the boxes of the shapes in order, and each document's planar shapes. One is
 * stored as its box, the length of the rest, and each ring's length and coordinates.
 */
final class ShapeField implements FieldIndex {
  /** Bounds one shape with the points that bend its edges. */
  static final int MAX_PLANAR_POINTS = Shape.MAX_POINTS + Shape.MAX_POINTS / 4;

  /** Bounds all shapes of a document. */
  private static final int MAX_BYTES = 64 << 20;

  private static final int POINT_BYTES = 2 * Double.BYTES;
  private static final int HEAD_BYTES = 2 * POINT_BYTES + Integer.BYTES;

  /** The shortest text of a point in a ring. */
  private static final int MIN_POINT_TEXT_BYTES = 4;

  private final FieldType.GeoShape type;
  private final boolean indexed;
  private final CodedValues boxes = new CodedValues(true);
  private final BytesColumn shapes = new BytesColumn();
  private final IdSet present = new IdSet();

  ShapeField(Field field, FieldType.GeoShape type) {
    this.type = type;
    indexed = !field.has(Field.Flag.NOINDEX);
  }

  @Override
  public Change prepare(FieldValues values) {
    List<Bytes> texts = indexed ? values.strings(false) : List.of();
    if (texts.isEmpty()) {
      return this::clear;
    }
    long[] codes = new long[texts.size()];
    ByteArrayOutputStream encoded = new ByteArrayOutputStream();
    // All shapes of a document share the limits of time and memory.
    try (QueryBudget budget = QueryBudget.unlimited()) {
      Meter meter = new Meter(budget);
      for (int i = 0; i < codes.length; i++) {
        Shape shape = parse(texts.get(i), meter);
        codes[i] = BoxCodes.code(Box.of(shape));
        encoded.writeBytes(encode(shape));
        if (encoded.size() > MAX_BYTES || meter.steps() > 2 * Geometries.MAX_STEPS) {
          throw FieldValues.tooManyValues();
        }
      }
    }
    long[] distinct = boxes.distinct(codes);
    byte[] stored = encoded.toByteArray();
    return document -> {
      boxes.set(document, distinct);
      shapes.set(document, stored);
      present.add(document);
    };
  }

  private Shape parse(Bytes text, Meter meter) {
    try {
      Shape shape = Shape.parse(text, type);
      Shape planar = type.spherical() ? GreatCircles.flatten(shape, MAX_PLANAR_POINTS) : shape;
      Geometries.validate(planar, meter);
      return planar;
    } catch (Shape.InvalidException invalid) {
      throw new InvalidValueException(
          invalid.getMessage() + ": " + FieldValues.quoted(text.array()));
    }
  }

  /** A point needs no rings, because its box says all. */
  private static byte[] encode(Shape shape) {
    List<double[]> rings = shape.isPoint() ? List.of() : shape.rings();
    int ringBytes =
        rings.stream().mapToInt(ring -> Integer.BYTES + Double.BYTES * ring.length).sum();
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + ringBytes);
    Box box = Box.of(shape);
    out.putDouble(box.minX()).putDouble(box.minY()).putDouble(box.maxX()).putDouble(box.maxY());
    out.putInt(ringBytes);
    for (double[] ring : rings) {
      out.putInt(ring.length);
      Arrays.stream(ring).forEach(out::putDouble);
    }
    return out.array();
  }

  private static Shape decode(Box box, ByteBuffer in) {
    List<double[]> rings = new ArrayList<>();
    while (in.hasRemaining()) {
      double[] ring = new double[in.getInt()];
      Arrays.setAll(ring, _ -> in.getDouble());
      rings.add(ring);
    }
    return new Shape(rings.isEmpty() ? List.of(new double[] {box.minX(), box.minY()}) : rings);
  }

  /** The result may include documents that are no candidates. */
  RoaringBitmap related(
      ShapeFilter test, @Nullable RoaringBitmap candidates, int idLimit, Meter meter) {
    IdCollector collector = new IdCollector(idLimit, meter);
    test.searchedBoxes().forEach(box -> BoxCodes.collectNear(box, boxes.order(), collector, meter));
    RoaringBitmap near = collector.build();
    if (candidates != null) {
      near.and(candidates);
    }
    IdCollector found = new IdCollector(idLimit, meter);
    for (IntIterator each = near.getIntIterator(); each.hasNext(); ) {
      int document = each.next();
      if (acceptsAny(test, document, meter)) {
        found.add(document);
      }
    }
    RoaringBitmap accepted = found.build();
    return test.relation == Query.Relation.DISJOINT
        ? meter.hold(RoaringBitmap.or(accepted, RoaringBitmap.andNot(present.bitmap(), near)))
        : accepted;
  }

  private boolean acceptsAny(ShapeFilter test, int document, Meter meter) {
    ByteBuffer in = ByteBuffer.wrap(shapes.require(document));
    while (in.hasRemaining()) {
      meter.step();
      Box box = new Box(in.getDouble(), in.getDouble(), in.getDouble(), in.getDouble());
      int length = in.getInt();
      int start = in.position();
      if (test.accepts(box, length / POINT_BYTES, () -> decode(box, in.slice(start, length)))) {
        return true;
      }
      in.position(start + length);
    }
    return false;
  }

  /** The most heap that validating one of the shapes takes. */
  static long checkBytes(FieldValues values) {
    return Geometries.BYTES_PER_POINT
        * Math.min(MAX_PLANAR_POINTS, values.textBytes() / MIN_POINT_TEXT_BYTES);
  }

  @Override
  public long estimateBytes(FieldValues values) {
    return indexed ? HEAD_BYTES + CodedValues.BYTES_PER_VALUE + values.textBytes() : 0;
  }

  @Override
  public void clear(int document) {
    boxes.clear(document);
    shapes.set(document, null);
    present.remove(document);
  }

  @Override
  public SortKeys sortKeys() {
    return SortKeys.NONE;
  }

  @Override
  public long records() {
    return boxes.order().size();
  }

  @Override
  public long heapBytes() {
    return boxes.heapBytes() + shapes.heapBytes() + present.heapBytes();
  }

  @Override
  public boolean isUnsaved(FieldValues values) {
    return false;
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    Saveable.saveAll(List.of(boxes, shapes, present), out);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    Saveable.loadAll(List.of(boxes, shapes, present), in);
  }
}
