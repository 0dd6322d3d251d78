package io.engramdb.node.search.vectorset;

import io.engramdb.node.engine.value.ByteRange;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads values from an element's attributes in place. As in Redis, it does not validate the text
 * after the wanted member.
 */
final class Attributes {
  /** The {@link Work} of reading one byte. */
  static final int BYTE_WORK = 8;

  private Attributes() {}

  /** A JSON array, whose items are read when they are needed. */
  static final class StoredList {
    private final byte[] text;
    private final int from;

    private StoredList(byte[] text, int from) {
      this.text = text;
      this.from = from;
    }

    boolean anyMatch(Predicate<Object> test, Work work) {
      TextCursor cursor = new TextCursor(text, from + 1);
      boolean found = false;
      do {
        Object item = value(cursor);
        if (item == null) {
          break;
        }
        found = test.test(item);
      } while (!found && cursor.take(','));
      work.add((long) BYTE_WORK * (cursor.at - from));
      return found;
    }
  }

  /** Returns a top-level member as an {@link Operator}'s value; null if a filter cannot use it. */
  static @Nullable Object member(byte[] attributes, ByteRange name, Work work) {
    TextCursor cursor = new TextCursor(attributes, 0);
    Object value = find(cursor, name) ? value(cursor) : null;
    work.add((long) BYTE_WORK * cursor.at);
    return value;
  }

  private static boolean find(TextCursor cursor, ByteRange name) {
    if (!cursor.take('{')) {
      return false;
    }
    do {
      ByteRange next = cursor.peek() == '"' ? cursor.string() : null;
      if (next == null || !cursor.take(':')) {
        return false;
      }
      if (Operator.haveSameBytes(next, name)) {
        return true;
      }
    } while (skipValue(cursor) && cursor.take(','));
    return false;
  }

  private static @Nullable Object value(TextCursor cursor) {
    if (cursor.peek() != '[') {
      return cursor.literal();
    }
    StoredList list = new StoredList(cursor.text, cursor.at);
    return skipContainer(cursor) ? list : null;
  }

  private static boolean skipValue(TextCursor cursor) {
    return switch (cursor.peek()) {
      case '"' -> cursor.skipString();
      case '[', '{' -> skipContainer(cursor);
      default -> cursor.literal() != null;
    };
  }

  private static boolean skipContainer(TextCursor cursor) {
    int depth = 0;
    do {
      int next = cursor.peek();
      if (next < 0 || (next == '"' && !cursor.skipString())) {
        return false;
      }
      if (next != '"') {
        depth += next == '[' || next == '{' ? 1 : next == ']' || next == '}' ? -1 : 0;
        cursor.at++;
      }
    } while (depth > 0);
    return true;
  }
}
