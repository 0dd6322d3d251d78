package io.engramdb.node.search.vectorset;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import org.jspecify.annotations.Nullable;

/** The arguments of VSIM. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class SimilarityRequest {
  private static final int DEFAULT_COUNT = 10;
  private static final int DEFAULT_EF = 100;
  private static final CommandError INVALID_COUNT = CommandError.err("invalid COUNT");
  private static final CommandError INVALID_EPSILON = CommandError.err("invalid EPSILON");
  private static final CommandError INVALID_FILTER_EF = CommandError.err("invalid FILTER-EF");

  final byte[] code;
  long count = DEFAULT_COUNT;
  long ef = DEFAULT_EF;
  long filterEf = Long.MAX_VALUE;
  double maxDistance = 2;
  boolean isExact;
  boolean withScores;
  boolean withAttributes;
  @Nullable Filter filter;

  SimilarityRequest(Args args, VectorSetValue set, CommandMemory memory) {
    if (args.is(2, "ELE")) {
      Element element = set.root().find(args.copy(3));
      if (element == null) {
        throw CommandError.err("element not found in set");
      }
      code = element.code;
      parseOptions(args, 4, memory);
    } else {
      VectorArgument vector = new VectorArgument(args, 2);
      code = encode(vector, set);
      parseOptions(args, vector.end, memory);
    }
  }

  /** A set with a projection also takes a vector that is reduced already. */
  private static byte[] encode(VectorArgument vector, VectorSetValue set) {
    float[] components = vector.components;
    if (set.projection != null && components.length == set.shape.inputDimensions()) {
      components = set.projection.apply(components);
    } else if (components.length != set.shape.dimensions()) {
      throw set.projection == null ? vector.mismatch(set.shape) : vector.inputMismatch(set.shape);
    }
    float norm = VectorArgument.norm(components);
    if (!Float.isFinite(norm)) {
      throw VectorArgument.INVALID;
    }
    return set.space.encode(components, norm);
  }

  private void parseOptions(Args args, int from, CommandMemory memory) {
    for (int word = from; word < args.count(); word++) {
      boolean hasValue = word + 1 < args.count();
      if (args.is(word, "WITHSCORES")) {
        withScores = true;
      } else if (args.is(word, "WITHATTRIBS")) {
        withAttributes = true;
      } else if (args.is(word, "TRUTH")) {
        isExact = true;
      } else if (hasValue && args.is(word, "COUNT")) {
        count = args.longInRange(++word, 1, Long.MAX_VALUE, INVALID_COUNT);
      } else if (hasValue && args.is(word, "EF")) {
        ef = args.longInRange(++word, 1, AddRequest.MAX_EF, AddRequest.INVALID_EF);
      } else if (hasValue && args.is(word, "FILTER-EF")) {
        filterEf = args.longInRange(++word, 1, Long.MAX_VALUE, INVALID_FILTER_EF);
      } else if (hasValue && args.is(word, "EPSILON")) {
        maxDistance = 2 * VectorArgument.number(args, ++word, INVALID_EPSILON);
        if (maxDistance <= 0) {
          throw INVALID_EPSILON;
        }
      } else if (hasValue && args.is(word, "FILTER")) {
        memory.reserve((long) FilterParser.BYTES_PER_CHARACTER * args.length(++word));
        filter = FilterParser.parse(args.copy(word));
      } else if (!args.is(word, "NOTHREAD")) {
        throw CommandError.err("syntax error in VSIM command");
      }
    }
  }
}
