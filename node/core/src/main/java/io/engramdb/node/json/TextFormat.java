package io.engramdb.node.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the replies of JSON.GET, with the options INDENT, NEWLINE and SPACE. */
final class TextFormat {
  private static final byte[] NONE = {};

  /** A byte of a reply costs more than one of a temporary, because it is copied and sent. */
  private static final int REPLY_BYTES_PER_STEP = 4;

  byte[] indent = NONE;
  byte[] newline = NONE;
  byte[] space = NONE;

  /** The text of an array of these values. */
  static JsonText array(List<? extends Json> values, Budget budget) {
    long length = 1;
    for (int i = 0; i < values.size(); i++) {
      length += values.get(i).textBytes() + 1;
    }
    if (values.isEmpty()) {
      return JsonText.EMPTY_ARRAY;
    }
    byte[] text = allocate(length, budget);
    int at = 0;
    for (int i = 0; i < values.size(); i++) {
      text[at] = (byte) (i == 0 ? '[' : ',');
      at = values.get(i).writeTo(text, at + 1);
    }
    text[at] = ']';
    return new JsonText(text);
  }

  /** The text of an object with at least one member. */
  static JsonText object(List<Item> members, Budget budget) {
    byte[] text = allocate(1 + members.stream().mapToLong(Item::textBytes).sum(), budget);
    text[0] = '{';
    int at = 1;
    for (Item member : members) {
      at = member.writeTo(text, at);
    }
    text[at - 1] = '}';
    return new JsonText(text);
  }

  private static byte[] allocate(long length, Budget budget) {
    if (!budget.hasSteps(length / REPLY_BYTES_PER_STEP)) {
      throw JsonErrors.RESULT_TOO_LARGE;
    }
    return budget.allocate(length);
  }

  JsonText apply(JsonText compact, Budget budget) {
    if (indent.length + newline.length + space.length == 0) {
      return compact;
    }
    byte[] text = allocate(layOut(compact, null), budget);
    layOut(compact, text);
    return new JsonText(text);
  }

  /** Returns the length of the formatted text, and writes it unless the target is null. */
  private long layOut(JsonText compact, byte @Nullable [] target) {
    byte[] source = compact.bytes;
    long length = 0;
    int depth = 0;
    for (int at = compact.from, end; at < compact.to; at = end) {
      byte next = source[at];
      boolean empty = Scan.opens(next) && Scan.closes(source[at + 1]);
      boolean mark = next == ',' || next == ':' || Scan.opens(next) || Scan.closes(next);
      end = mark && !empty ? at + 1 : Scan.valueEnd(source, at);
      if (Scan.closes(next)) {
        length = lineBreak(--depth, target, length);
      }
      length = put(source, at, end - at, target, length);
      if (next == ':') {
        length = put(space, 0, space.length, target, length);
      } else if (next == ',' || (Scan.opens(next) && !empty)) {
        depth += next == ',' ? 0 : 1;
        length = lineBreak(depth, target, length);
      }
    }
    return length;
  }

  private long lineBreak(int depth, byte @Nullable [] target, long offset) {
    long at = put(newline, 0, newline.length, target, offset);
    if (target == null || indent.length == 0) {
      return at + (long) depth * indent.length;
    }
    for (int i = 0; i < depth; i++) {
      at = put(indent, 0, indent.length, target, at);
    }
    return at;
  }

  private static long put(byte[] source, int from, int length, byte @Nullable [] target, long at) {
    if (target != null) {
      System.arraycopy(source, from, target, (int) at, length);
    }
    return at + length;
  }
}
