package io.engramdb.node.base;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/** Shortens a client's text before it is parsed or kept outside the memory budget. */
@NullMarked
public final class Excerpt {

  /** Longer texts are cut here and end with three dots. */
  public static final int MAX_BYTES = 4096;

  private Excerpt() {}

  public static String of(String text) {
    return text.length() <= MAX_BYTES ? text : text.substring(0, MAX_BYTES) + "...";
  }

  /** One character per byte; copies only the part that it needs. */
  public static String of(byte[] array, int offset, int length) {
    return of(
        new String(array, offset, Math.min(length, MAX_BYTES + 1), StandardCharsets.ISO_8859_1));
  }

  public static Bytes of(Bytes text) {
    return text.length() <= MAX_BYTES
        ? text
        : Bytes.wrap(of(text.array(), 0, text.length()).getBytes(StandardCharsets.ISO_8859_1));
  }
}
