package io.engramdb.node.json;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.UnknownEncodingException;
import java.io.IOException;

/**
 * Loads the RDB encodings of {@code ReJSON-RL}. Each becomes text first, so that one parser
 * validates all of them.
 */
final class JsonRdb {
  /** ReJSON 1: a tag for each value. */
  private static final int TREE = 0;

  /** Early RedisJSON 2: the text, and optionally two strings for RediSearch. */
  private static final int TEXT_WITH_INDEX = 2;

  /** The text as one string. RedisJSON and valkey-json both load it. */
  static final int TEXT = 3;

  /** RedisJSON 8.8. */
  private static final int CBOR = 4;

  // The tags of the tree encoding.
  private static final int NULL = 1;
  private static final int STRING = 2;
  private static final int DOUBLE = 4;
  private static final int INTEGER = 8;
  private static final int BOOLEAN = 16;
  private static final int OBJECT = 32;
  private static final int ARRAY = 64;
  private static final int MEMBER = 128;

  private JsonRdb() {}

  static JsonDocument load(ModuleInput in, int encoding) throws IOException {
    if (encoding == TEXT || encoding == TEXT_WITH_INDEX) {
      byte[] text = in.readString();
      if (encoding == TEXT_WITH_INDEX && in.readLong() != 0) {
        in.readString();
        in.readString();
      }
      return JsonDocument.parse(text, 0, text.length, in::reserve);
    }
    TextBuilder out = new TextBuilder(in::reserve);
    try {
      switch (encoding) {
        case TREE -> readTree(in, out);
        case CBOR -> new CborReader(in.readString(), out).read();
        default -> throw new UnknownEncodingException();
      }
    } catch (CommandError limit) {
      throw new IOException(limit.getMessage(), limit);
    }
    return out.toDocument();
  }

  private static void readTree(ModuleInput in, TextBuilder out) throws IOException {
    long tag = in.readLong();
    switch (Math.clamp(tag, 0, MEMBER)) {
      case NULL -> out.value(JsonText.NULL);
      case STRING -> readString(in, out);
      case DOUBLE -> out.number(in.readDouble());
      case INTEGER -> out.value(JsonNumbers.of(in.readLong()));
      case BOOLEAN -> out.value(toBoolean(in.readString()));
      case OBJECT, ARRAY -> readContainer(in, out, tag == OBJECT);
      default -> throw new IOException("the tag " + tag + " is not that of a value");
    }
  }

  private static void readContainer(ModuleInput in, TextBuilder out, boolean named)
      throws IOException {
    out.open(named);
    // The count is unsigned. A forged one ends at the first missing item.
    for (long left = in.readLong(); left != 0; left--) {
      if (named) {
        if (in.readLong() != MEMBER) {
          throw new IOException("a member has no name");
        }
        readString(in, out);
        out.endName();
      }
      readTree(in, out);
    }
    out.close(named);
  }

  private static void readString(ModuleInput in, TextBuilder out) throws IOException {
    byte[] content = in.readString();
    out.string(content, 0, content.length);
  }

  private static JsonText toBoolean(byte[] digit) throws IOException {
    if (digit.length != 1 || (digit[0] != '0' && digit[0] != '1')) {
      throw new IOException("a boolean is neither 0 nor 1");
    }
    return digit[0] == '1' ? JsonText.TRUE : JsonText.FALSE;
  }
}
