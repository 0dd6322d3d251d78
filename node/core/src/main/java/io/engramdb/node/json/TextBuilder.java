package io.engramdb.node.json;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Writes JSON text value by value, and inserts the commas. It reserves memory as the text grows,
 * never by a length that the input claims. Exceeding a limit throws a {@code CommandError}.
 */
final class TextBuilder {
  private static final int INITIAL_BYTES = 64;

  private final LongConsumer reserve;
  private final Budget budget;
  private byte[] text = new byte[INITIAL_BYTES];
  private int length;
  private int depth;
  private boolean needsComma;

  /**
   * Creates an empty builder.
   *
   * @param reserve receives requests for memory, and may throw
   */
  TextBuilder(LongConsumer reserve) {
    this.reserve = reserve;
    budget = new Budget(Layout.DEFAULT, reserve, false);
  }

  void value(JsonText value) {
    beginValue();
    ensureRoom(value.length());
    length = value.writeTo(text, length);
    needsComma = true;
  }

  void number(double value) throws IOException {
    if (!Double.isFinite(value)) {
      throw new IOException("JSON has no number " + value);
    }
    value(JsonNumbers.of(value));
  }

  /** Writes a string or a name. {@link #toDocument} checks that it is UTF-8. */
  void string(byte[] content, int from, int to) {
    int before = text.length;
    long held = budget.heldBytes();
    value(JsonStrings.quote(content, from, to, budget));
    budget.releaseTo(held + text.length - before);
  }

  /** Makes the last string the name of the next value. */
  void endName() {
    append(':');
    needsComma = false;
  }

  void open(boolean object) {
    if (++depth > JsonParser.MAX_DEPTH) {
      throw JsonErrors.TOO_DEEP;
    }
    beginValue();
    append(object ? '{' : '[');
    needsComma = false;
  }

  void close(boolean object) {
    depth--;
    append(object ? '}' : ']');
    needsComma = true;
  }

  JsonDocument toDocument() throws IOException {
    return JsonDocument.parse(text, 0, length, reserve);
  }

  private void beginValue() {
    if (needsComma) {
      append(',');
    }
  }

  private void append(char punctuation) {
    ensureRoom(1);
    text[length++] = (byte) punctuation;
  }

  private void ensureRoom(int bytes) {
    long needed = (long) length + bytes;
    if (needed <= text.length) {
      return;
    }
    if (needed > JsonDocument.MAX_TEXT_BYTES) {
      throw JsonErrors.tooLarge(JsonDocument.MAX_TEXT_BYTES);
    }
    int capacity = (int) Math.min(needed + text.length / 2, JsonDocument.MAX_TEXT_BYTES);
    budget.reserve(capacity);
    budget.release(text.length);
    text = Arrays.copyOf(text, capacity);
  }
}
