package io.engramdb.node.json;

import io.engramdb.node.base.Invariant;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * An immutable JSON value. An edit returns a new value that shares most of its memory with the old
 * one. Which subclass holds a value never affects a result. Thread-safe.
 */
public abstract sealed class Json permits JsonText, LargeString, LargeContainer {

  /** The first byte of the text. */
  abstract byte head();

  /** The length of the compact text; O(1). */
  public abstract long textBytes();

  /** The heap that the value takes as a document's root; O(1). */
  abstract long heapBytes();

  /** Writes the compact text, and returns the offset after it. */
  abstract int writeTo(byte[] target, int offset);

  public JsonType type() {
    return switch (head()) {
      case '{' -> JsonType.OBJECT;
      case '[' -> JsonType.ARRAY;
      case '"' -> JsonType.STRING;
      case 't', 'f' -> JsonType.BOOLEAN;
      case 'n' -> JsonType.NULL;
      default -> JsonNumbers.isInteger((JsonText) this) ? JsonType.INTEGER : JsonType.NUMBER;
    };
  }

  /** Returns a copy of the compact text, in UTF-8. */
  public final byte[] text() {
    return copy(Budget.unlimited()).bytes;
  }

  /** The content of a string in UTF-8, without quotes and escapes. */
  public final byte[] stringBytes() {
    Invariant.check(isString(), "not a string");
    return JsonStrings.decode(flat(Budget.unlimited()));
  }

  /** The double that is nearest to a number. */
  public final double doubleValue() {
    Invariant.check(isNumber(), "not a number");
    return JsonNumbers.toDouble((JsonText) this);
  }

  /** Passes the elements of an array in order. */
  public final void forEachElement(Consumer<Json> action) {
    Invariant.check(isArray(), "not an array");
    for (Children children = new Children(this, Budget.unlimited()); children.next(); ) {
      action.accept(children.value());
    }
  }

  public final boolean isTrue() {
    return head() == 't';
  }

  public final boolean isNumber() {
    return head() >= '-' && head() <= '9';
  }

  final boolean isBoolean() {
    return head() == 't' || head() == 'f';
  }

  final boolean isString() {
    return head() == '"';
  }

  final boolean isArray() {
    return head() == '[';
  }

  final boolean isObject() {
    return head() == '{';
  }

  final boolean isContainer() {
    return isArray() || isObject();
  }

  /** The number of elements or members of a container. */
  final int size(Budget budget) {
    if (this instanceof LargeContainer large) {
      return large.size;
    }
    int size = 0;
    for (Children children = new Children(this, budget); children.next(); ) {
      size++;
    }
    return size;
  }

  /** The value as contiguous text, which is a copy only if the value is large. */
  final JsonText flat(Budget budget) {
    return this instanceof JsonText text ? text : copy(budget);
  }

  final JsonText copy(Budget budget) {
    byte[] bytes = budget.allocate(textBytes());
    writeTo(bytes, 0);
    return new JsonText(bytes);
  }

  @Override
  public final String toString() {
    return new String(text(), StandardCharsets.UTF_8);
  }
}
