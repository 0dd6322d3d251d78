package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.json.Json;
import io.engramdb.node.json.JsonPath;
import io.engramdb.node.json.JsonType;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.Value;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a hash field or a JSON path from documents. Immutable, so any thread may use it.
 *
 * <p>A {@code reserve} argument receives requests for the memory of JSON results, and may throw. A
 * path that needs too much work throws {@link CommandError}.
 */
public final class FieldReader {
  private static final int MAX_TEXT_BYTES = 1 << 30;
  private static final Bytes TRUE = Bytes.utf8("1");
  private static final Bytes FALSE = Bytes.utf8("0");

  private final Bytes identifier;
  private final @Nullable JsonPath path;

  private FieldReader(Bytes identifier, @Nullable JsonPath path) {
    this.identifier = identifier;
    this.path = path;
  }

  /**
   * Compiles an identifier.
   *
   * @throws CommandError if the keys are JSON and the identifier is no path
   */
  public static FieldReader of(KeyType keyType, Bytes identifier) {
    return new FieldReader(
        identifier, keyType == KeyType.JSON ? JsonPath.compile(identifier.array()) : null);
  }

  public static FieldReader of(KeyType keyType, String identifier) {
    return of(keyType, Bytes.utf8(identifier));
  }

  /** The name of the hash field, or the text of the path. */
  public Bytes identifier() {
    return identifier;
  }

  /** Whether it reads a hash field, or a path of only names and indexes. */
  public boolean isSingular() {
    return path == null || path.isSingular();
  }

  /** All matches of the path; none in a hash. */
  public List<Json> matches(Content content, LongConsumer reserve) {
    return path != null && content instanceof Content.Document(Json root)
        ? path.select(root, reserve)
        : List.of();
  }

  /**
   * The hash field, or the first match as RETURN gives it: a string without quotes, a boolean as 1
   * or 0, a whole number without a fraction, and anything else as JSON text.
   *
   * @return null if the field is absent or JSON null
   */
  public @Nullable Bytes firstText(Content content, LongConsumer reserve) {
    if (content instanceof Content.Hash hash) {
      return hash.get(identifier);
    }
    List<Json> matches = matches(content, reserve);
    return matches.isEmpty() ? null : text(matches.getFirst(), reserve);
  }

  /** As {@link #firstText}, except that JSON numbers and booleans are numeric. */
  public Value firstValue(Content content, LongConsumer reserve) {
    if (content instanceof Content.Hash hash) {
      return textValue(hash.get(identifier));
    }
    List<Json> matches = matches(content, reserve);
    return matches.isEmpty() ? Value.NULL : value(matches.getFirst(), reserve);
  }

  /**
   * The hash field, or a JSON array of all matches, as dialect 3 returns it.
   *
   * @return null if nothing matches
   */
  public @Nullable Bytes allText(Content content, LongConsumer reserve) {
    if (content instanceof Content.Hash hash) {
      return hash.get(identifier);
    }
    List<Json> matches = matches(content, reserve);
    if (matches.isEmpty()) {
      return null;
    }
    long length = 1;
    for (Json match : matches) {
      length += match.textBytes() + 1;
    }
    if (length > MAX_TEXT_BYTES) {
      throw CommandError.DOES_NOT_FIT;
    }
    reserve.accept(HeapCost.ofArray(length));
    ByteBuffer array = ByteBuffer.allocate((int) length);
    for (Json match : matches) {
      array.put((byte) (array.position() == 0 ? '[' : ',')).put(match.text());
    }
    return Bytes.wrap(array.put((byte) ']').array());
  }

  /** Converts a match as {@link #firstValue} does. */
  public static Value value(Json match, LongConsumer reserve) {
    if (match.isNumber()) {
      return new Value.Numeric(match.doubleValue());
    }
    return match.type() == JsonType.BOOLEAN
        ? new Value.Numeric(match.isTrue() ? 1 : 0)
        : textValue(text(match, reserve));
  }

  private static Value textValue(@Nullable Bytes text) {
    return text == null ? Value.NULL : new Value.Text(text);
  }

  private static @Nullable Bytes text(Json match, LongConsumer reserve) {
    reserve.accept(HeapCost.ofArray(match.textBytes()));
    return switch (match.type()) {
      case NULL -> null;
      case BOOLEAN -> match.isTrue() ? TRUE : FALSE;
      case STRING -> Bytes.wrap(match.stringBytes());
      case NUMBER -> withoutZeroFraction(match.text());
      case INTEGER, ARRAY, OBJECT -> Bytes.wrap(match.text());
    };
  }

  private static Bytes withoutZeroFraction(byte[] number) {
    int point = number.length - 2;
    return point > 0 && number[point] == '.' && number[point + 1] == '0'
        ? Bytes.copy(number, 0, point)
        : Bytes.wrap(number);
  }
}
