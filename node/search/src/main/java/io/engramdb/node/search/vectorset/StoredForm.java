package io.engramdb.node.search.vectorset;

import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.UnknownEncodingException;
import io.engramdb.node.search.vector.CodeSpace;
import io.engramdb.node.search.vector.CodeSpace.Quantization;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The items of the module type {@code vectorset}. Each element ends with a list of numbers: Redis'
 * graph, which the reader skips, and then the norm and the range.
 */
final class StoredForm {
  static final byte[] NO_MATRIX = {};

  private static final List<Quantization> QUANTIZATIONS =
      List.of(Quantization.FLOAT32, Quantization.INT8, Quantization.BINARY);
  private static final int M_SHIFT = 8;
  private static final int HAS_PROJECTION = 1;
  private static final int HAS_ATTRIBUTES = 2;

  final Shape shape;
  final long size;

  /** The rows of the projection, or {@link #NO_MATRIX}. */
  final byte[] matrix;

  private final ModuleInput in;
  private final CodeSpace space;
  private final boolean hasAttributes;

  /** Reads the header. */
  StoredForm(ModuleInput in, int encoding) throws IOException {
    UnknownEncodingException.unless(encoding == 0);
    this.in = in;
    long dimensions = in.readLong();
    size = in.readLong();
    long options = in.readLong();
    long flags = in.readLong();
    check(size > 0 && size <= Integer.MAX_VALUE, "the number of elements is invalid");
    check((flags & ~(HAS_PROJECTION | HAS_ATTRIBUTES)) == 0, "a flag is unknown");
    hasAttributes = (flags & HAS_ATTRIBUTES) != 0;
    boolean hasProjection = (flags & HAS_PROJECTION) != 0;
    shape = shapeOf(dimensions, hasProjection ? in.readLong() : 0, options);
    matrix = hasProjection ? in.readString() : NO_MATRIX;
    check(matrix.length == shape.matrixBytes(), "the projection has the wrong size");
    space = shape.space();
  }

  static VectorSetValue load(ModuleInput in, int encoding) throws IOException {
    StoredForm form = new StoredForm(in, encoding);
    in.reserve(Projection.heapBytes(form.shape));
    Projection projection = projectionOf(form.shape, form.matrix);
    List<Element> elements = new ArrayList<>();
    for (long left = form.size; left > 0; left--) {
      in.reserve(Element.OVERHEAD_BYTES + form.space.blobHeapBytes());
      elements.add(form.readElement());
    }
    elements.sort(Element::compare);
    for (int i = 1; i < elements.size(); i++) {
      check(Element.compare(elements.get(i - 1), elements.get(i)) != 0, "an element is repeated");
    }
    return new VectorSetValue(form.shape, projection, elements);
  }

  Element readElement() throws IOException {
    byte[] name = in.readString();
    byte[] attributes = hasAttributes ? in.readString() : Element.NO_ATTRIBUTES;
    byte[] packed = in.readString();
    long numbers = in.readLong();
    check(numbers > 0, "an element has no norm");
    for (long left = numbers - 1; left > 0; left--) {
      var _ = in.readLong();
    }
    return elementOf(space, name, attributes, packed, in.readLong());
  }

  static Shape shapeOf(long dimensions, long inputDimensions, long options) throws IOException {
    check(dimensions > 0 && dimensions <= Shape.MAX_DIMENSIONS, "the dimensions are invalid");
    check(
        inputDimensions >= 0 && inputDimensions <= Shape.MAX_DIMENSIONS,
        "the dimensions of the projection are invalid");
    int quantization = (int) options & ((1 << M_SHIFT) - 1);
    long m = options >>> M_SHIFT;
    check(quantization < QUANTIZATIONS.size(), "the quantization is unknown");
    check(m >= Shape.MIN_M && m <= Shape.MAX_M, "M is invalid");
    return new Shape(
        QUANTIZATIONS.get(quantization), (int) dimensions, (int) inputDimensions, (int) m);
  }

  static @Nullable Projection projectionOf(Shape shape, byte[] matrix) throws IOException {
    return shape.inputDimensions() == 0 ? null : Projection.of(shape, matrix);
  }

  static Element elementOf(
      CodeSpace space, byte[] name, byte[] attributes, byte[] packed, long scales)
      throws IOException {
    byte[] code = space.codeOf(packed, Float.intBitsToFloat((int) (scales >>> Integer.SIZE)));
    if (code == null) {
      throw new IOException("a vector is malformed");
    }
    return new Element(name, code, Float.intBitsToFloat((int) scales), attributes);
  }

  private static void check(boolean condition, String otherwise) throws IOException {
    if (!condition) {
      throw new IOException(otherwise);
    }
  }

  /** The quantization and M. */
  static long optionsOf(Shape shape) {
    return QUANTIZATIONS.indexOf(shape.quantization()) | ((long) shape.m() << M_SHIFT);
  }

  /** The norm and the range. */
  static long scalesOf(CodeSpace space, Element element) {
    long range = Float.floatToRawIntBits(space.range(element.code));
    return (range << Integer.SIZE) | Integer.toUnsignedLong(Float.floatToRawIntBits(element.norm));
  }

  static void writeHeader(VectorSetValue set, ModuleOutput out) {
    Projection projection = set.projection;
    out.writeLong(set.shape.dimensions());
    out.writeLong(set.size());
    out.writeLong(optionsOf(set.shape));
    out.writeLong(
        (projection == null ? 0 : HAS_PROJECTION)
            | (set.attributeCount() == 0 ? 0 : HAS_ATTRIBUTES));
    if (projection != null) {
      byte[] rows = projection.rows();
      out.writeLong(set.shape.inputDimensions());
      out.writeString(rows, 0, rows.length);
    }
  }

  /** Redis refuses an element without the numbers of its graph. */
  static void writeElement(VectorSetValue set, Element element, ModuleOutput out, long... graph) {
    out.writeString(element.name, 0, element.name.length);
    if (set.attributeCount() > 0) {
      out.writeString(element.attributes, 0, element.attributes.length);
    }
    out.writeString(element.code, set.space.packedOffset(), set.space.packedBytes());
    out.writeLong(graph.length + 1L);
    for (long number : graph) {
      out.writeLong(number);
    }
    out.writeLong(scalesOf(set.space, element));
  }
}
