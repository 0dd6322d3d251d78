package io.engramdb.node.search.vectorset;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Decimals;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** {@code FP32 blob} or {@code VALUES count value...} in a request. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class VectorArgument {
  static final CommandError INVALID = CommandError.err("invalid vector specification");

  final float[] components;

  /** The index of the next word. */
  final int end;

  VectorArgument(Args args, int word) {
    int argument = word + 1;
    if (argument < args.count() && args.is(word, "FP32")) {
      int length = args.length(argument);
      components = allocate(length % Float.BYTES == 0 ? length / Float.BYTES : 0);
      ByteBuffer.wrap(args.array(), args.offset(argument), length)
          .order(ByteOrder.LITTLE_ENDIAN)
          .asFloatBuffer()
          .get(components);
      end = argument + 1;
    } else if (argument < args.count() && args.is(word, "VALUES")) {
      long count = args.longOr(argument, 0);
      components = allocate(count < args.count() - argument ? count : 0);
      for (int i = 0; i < components.length; i++) {
        components[i] = (float) number(args, argument + 1 + i, INVALID);
      }
      end = argument + 1 + components.length;
    } else {
      throw INVALID;
    }
  }

  private static float[] allocate(long dimensions) {
    if (dimensions < 1 || dimensions > Shape.MAX_DIMENSIONS) {
      throw INVALID;
    }
    return new float[(int) dimensions];
  }

  static double number(Args args, int word, CommandError otherwise) {
    int from = args.offset(word);
    double number = Decimals.parse(args.array(), from, from + args.length(word));
    if (Double.isNaN(number)) {
      throw otherwise;
    }
    return number;
  }

  /** The length of a vector; 1 for the zero vector, and not finite if a float cannot hold it. */
  static float norm(float[] vector) {
    // Floats that are summed in groups of four round as in Redis, so the stored bits are the same.
    float squares = 0;
    int i = 0;
    for (; i + 4 <= vector.length; i += 4) {
      squares +=
          square(vector[i]) + square(vector[i + 1]) + square(vector[i + 2]) + square(vector[i + 3]);
    }
    for (; i < vector.length; i++) {
      squares += square(vector[i]);
    }
    if (squares >= Float.MIN_NORMAL && squares <= Float.MAX_VALUE) {
      return (float) Math.sqrt(squares);
    }
    double wideSquares = 0;
    for (double component : vector) {
      wideSquares += component * component;
    }
    return wideSquares == 0 ? 1 : (float) Math.sqrt(wideSquares);
  }

  private static float square(float component) {
    return component * component;
  }

  CommandError mismatch(Shape shape) {
    return CommandError.err(
        "Vector dimension mismatch - got "
            + components.length
            + " but set has "
            + shape.dimensions());
  }

  CommandError inputMismatch(Shape shape) {
    return CommandError.err(
        "Input dimension mismatch for projection - got "
            + components.length
            + " but projection expects "
            + shape.inputDimensions());
  }
}
