package io.engramdb.node.base;

import java.util.Locale;

/** Shortens, quotes and escapes a client's text, so that it cannot forge a line of the log. */
public final class LogText {
  private static final int MAX_BYTES = 200;

  private LogText() {}

  public static String of(String text) {
    return of(Bytes.utf8(text));
  }

  public static String of(Bytes bytes) {
    return '"' + escape(bytes.array(), '"') + '"' + ellipsis(bytes.array());
  }

  /** Returns one word of a line whose words are separated by spaces, without quotes. */
  public static String word(byte[] bytes) {
    return escape(bytes, ' ') + ellipsis(bytes);
  }

  private static String escape(byte[] bytes, char delimiter) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < Math.min(bytes.length, MAX_BYTES); i++) {
      int next = bytes[i] & 0xFF;
      if (next >= ' ' && next <= '~' && next != delimiter && next != '\\') {
        text.append((char) next);
      } else {
        text.append(String.format(Locale.ROOT, "\\x%02x", next));
      }
    }
    return text.toString();
  }

  private static String ellipsis(byte[] bytes) {
    return bytes.length > MAX_BYTES ? "..." : "";
  }
}
