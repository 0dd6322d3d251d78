package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.json.Json;
import io.engramdb.node.json.JsonType;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Decimals;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/**
 * What one document has in one field: a hash's value, or the matches of a path. The conversions
 * throw {@link InvalidValueException}.
 *
 * @param shared whether the hash's value is the keyspace's own array
 */
record FieldValues(@Nullable Bytes hashValue, boolean shared, List<Json> matches) {
  /** Bounds the memory of preparing a document, and the time for which it holds the lock. */
  static final int MAX_VALUES = 1 << 20;

  private static final long MAX_PATH_BYTES = 64L * MAX_VALUES;

  /**
   * A path can match one value many times, but its matches must not outgrow the document by far.
   */
  private static final int MAX_REPETITION = 8;

  private static final int SHOWN_BYTES = 128;

  static FieldValues ofHash(Bytes value, boolean shared) {
    return new FieldValues(
        value, shared && value.length() >= HashValue.MIN_SHARED_BYTES, List.of());
  }

  /** Returns null if the field is missing, which includes JSON null. */
  static @Nullable FieldValues ofPath(FieldReader reader, Content.Document content) {
    List<Json> matches = reader.matches(content, newPathLimit());
    long matchedBytes = 0;
    boolean present = false;
    for (Json match : matches) {
      matchedBytes += match.textBytes();
      present |= match.type() != JsonType.NULL;
    }
    if (matchedBytes > MAX_REPETITION * content.root().textBytes()) {
      throw tooManyValues();
    }
    return present ? new FieldValues(null, false, matches) : null;
  }

  /** Bounds the memory that the evaluation of one path takes. */
  static LongConsumer newPathLimit() {
    long[] usedBytes = {0};
    return bytes -> {
      usedBytes[0] += bytes;
      if (usedBytes[0] > MAX_PATH_BYTES) {
        throw tooManyValues();
      }
    };
  }

  static InvalidValueException tooManyValues() {
    return new InvalidValueException("Too many values in one field");
  }

  /** The start of a value, in quotes, for a message. */
  static String quoted(byte[] value) {
    String start =
        new String(value, 0, Math.min(value.length, SHOWN_BYTES), StandardCharsets.UTF_8);
    return "'" + start + (value.length > SHOWN_BYTES ? "...'" : "'");
  }

  long textBytes() {
    long bytes = hashValue == null ? 0 : hashValue.length();
    for (Json match : matches) {
      bytes += match.textBytes();
    }
    return bytes;
  }

  /** The values of a TEXT, TAG or GEO field. */
  List<Bytes> strings(boolean acceptsBooleans) {
    if (hashValue != null) {
      return List.of(hashValue);
    }
    List<Bytes> strings = new ArrayList<>();
    forEachScalar(
        value -> {
          if (value.type() == JsonType.STRING) {
            strings.add(Bytes.wrap(value.stringBytes()));
          } else if (value.type() == JsonType.BOOLEAN && acceptsBooleans) {
            strings.add(Bytes.wrap(value.text()));
          } else {
            throw wrongType(value, "a string");
          }
        });
    return Collections.unmodifiableList(strings);
  }

  double[] numbers() {
    if (hashValue != null) {
      double number = Decimals.parse(hashValue);
      if (Double.isNaN(number)) {
        throw new InvalidValueException("Invalid numeric value: " + quoted(hashValue.array()));
      }
      return new double[] {number};
    }
    DoubleStream.Builder numbers = DoubleStream.builder();
    forEachScalar(value -> numbers.add(number(value)));
    return numbers.build().toArray();
  }

  /** The matches of a VECTOR field, each of which is an array of that many numbers. */
  List<double[]> vectors(int dimensions) {
    List<double[]> vectors = new ArrayList<>(1);
    for (Json match : matches) {
      if (match.type() == JsonType.ARRAY) {
        vectors.add(vector(match, dimensions));
      } else if (match.type() != JsonType.NULL) {
        throw wrongType(match, "an array of numbers");
      }
    }
    return vectors;
  }

  private static double[] vector(Json array, int dimensions) {
    double[] elements = new double[dimensions];
    int[] count = {0};
    array.forEachElement(
        element -> {
          if (count[0] < dimensions) {
            elements[count[0]] = number(element);
          }
          count[0]++;
        });
    if (count[0] != dimensions) {
      throw new InvalidValueException(
          "Invalid vector length. Expected " + dimensions + ", got " + count[0]);
    }
    return elements;
  }

  /** Passes the matches, and in place of an array its elements. Skips nulls. */
  private void forEachScalar(Consumer<Json> action) {
    int[] count = {0};
    Consumer<Json> counted =
        value -> {
          if (++count[0] > MAX_VALUES) {
            throw tooManyValues();
          }
          if (value.type() != JsonType.NULL) {
            action.accept(value);
          }
        };
    for (Json match : matches) {
      if (match.type() == JsonType.ARRAY) {
        match.forEachElement(counted);
      } else {
        counted.accept(match);
      }
    }
  }

  private static double number(Json value) {
    if (!value.isNumber()) {
      throw wrongType(value, "a number");
    }
    return value.doubleValue();
  }

  private static InvalidValueException wrongType(Json value, String expected) {
    String found = value.type().name().toLowerCase(Locale.ROOT);
    return new InvalidValueException("Invalid JSON type: expected " + expected + ", got " + found);
  }
}
