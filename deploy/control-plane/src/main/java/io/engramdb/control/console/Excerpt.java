package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * A byte string, or its beginning.
 *
 * @param length the length of the whole string
 */
record Excerpt(String base64, long length) {
  static final Excerpt EMPTY = new Excerpt("", 0);

  static Excerpt of(byte[] beginning, long length) {
    return new Excerpt(Base64.getEncoder().encodeToString(beginning), length);
  }

  static Excerpt of(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return of(bytes, bytes.length);
  }

  static List<Excerpt> beginnings(List<byte[]> strings, int maxBytes) {
    return strings.stream()
        .map(each -> of(Arrays.copyOf(each, Math.min(each.length, maxBytes)), each.length))
        .toList();
  }

  byte[] bytes() {
    return Base64.getDecoder().decode(base64);
  }
}
