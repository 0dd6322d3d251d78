package io.engramdb.node.search.vectorset;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.vector.CodeSpace.Quantization;
import org.jspecify.annotations.Nullable;

/** {@code VADD key [REDUCE d] vector element [CAS] [Q8|NOQUANT|BIN] [EF n] [SETATTR a] [M n]}. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class AddRequest {
  static final int MAX_EF = 1_000_000;
  static final CommandError INVALID_EF = CommandError.err("invalid EF");

  private static final int DEFAULT_M = 16;
  private static final CommandError INVALID_M = CommandError.err("invalid M");

  final byte[] name;
  final Shape shape;

  private final VectorArgument vector;
  private Quantization quantization = Quantization.INT8;
  private int m = DEFAULT_M;

  /** Null keeps the present ones. */
  private byte @Nullable [] attributes;

  AddRequest(Args args) {
    boolean reduces = args.is(2, "REDUCE");
    vector = new VectorArgument(args, reduces ? 4 : 2);
    int given = vector.components.length;
    int dimensions = reduces ? (int) args.longInRange(3, 1, given, VectorArgument.INVALID) : given;
    if (vector.end == args.count()) {
      throw CommandError.arity("vadd");
    }
    name = args.copy(vector.end);
    parseOptions(args);
    shape = new Shape(quantization, dimensions, reduces ? given : 0, m);
  }

  /** CAS and EF tune how Redis builds its graph, and have no effect here. */
  private void parseOptions(Args args) {
    int attributesWord = 0;
    for (int word = vector.end + 1; word < args.count(); word++) {
      boolean hasValue = word + 1 < args.count();
      if (args.is(word, "Q8")) {
        quantization = Quantization.INT8;
      } else if (args.is(word, "NOQUANT")) {
        quantization = Quantization.FLOAT32;
      } else if (args.is(word, "BIN")) {
        quantization = Quantization.BINARY;
      } else if (hasValue && args.is(word, "SETATTR")) {
        attributesWord = ++word;
      } else if (hasValue && args.is(word, "M")) {
        m = (int) args.longInRange(++word, Shape.MIN_M, Shape.MAX_M, INVALID_M);
      } else if (hasValue && args.is(word, "EF")) {
        var _ = args.longInRange(++word, 1, MAX_EF, INVALID_EF);
      } else if (!args.is(word, "CAS")) {
        throw CommandError.err("invalid option after element");
      }
    }
    attributes = attributesWord == 0 ? null : args.copy(attributesWord);
  }

  void checkMatches(Shape existing) {
    if (shape.quantization() != existing.quantization()) {
      throw CommandError.err("asked quantization mismatch with existing vector set");
    }
    if (shape.m() != existing.m()) {
      throw CommandError.err("asked M value mismatch with existing vector set");
    }
    if (shape.dimensions() != existing.dimensions()) {
      throw vector.mismatch(existing);
    }
    if (shape.inputDimensions() == existing.inputDimensions()) {
      return;
    }
    if (existing.inputDimensions() == 0) {
      throw CommandError.err("cannot add projection to existing set without projection");
    }
    throw vector.inputMismatch(existing);
  }

  /**
   * Builds the element that replaces the old one, if any.
   *
   * @param isReplicated makes a vector that is not finite the zero vector, as a Redis source does
   */
  Element element(@Nullable Projection projection, @Nullable Element old, boolean isReplicated) {
    float[] components =
        projection == null ? vector.components : projection.apply(vector.components);
    float norm = VectorArgument.norm(components);
    if (!Float.isFinite(norm)) {
      if (!isReplicated) {
        throw VectorArgument.INVALID;
      }
      components = new float[components.length];
      norm = 1;
    }
    byte[] kept = old == null ? Element.NO_ATTRIBUTES : old.attributes;
    byte[] code = shape.space().encode(components, norm);
    return new Element(name, code, norm, attributes == null ? kept : attributes);
  }
}
