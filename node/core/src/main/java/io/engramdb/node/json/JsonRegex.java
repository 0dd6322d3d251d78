package io.engramdb.node.json;

import io.engramdb.node.regex.Regex;
import io.engramdb.node.regex.TextEncoding;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A regular expression whose pattern and subjects are canonical JSON strings. */
record JsonRegex(Regex regex) {
  private static final TextEncoding ESCAPED =
      new TextEncoding() {
        @Override
        public int codePointAt(byte[] text, int at) {
          return JsonStrings.codePointAt(text, at);
        }

        @Override
        public int codePointBytes(byte[] text, int at) {
          return JsonStrings.codePointBytes(text, at);
        }
      };

  /**
   * Returns null for a malformed pattern, which matches nothing (RFC 9535, 2.4.6).
   *
   * @throws CommandError LIMIT
   */
  static @Nullable JsonRegex compile(JsonText pattern, Regex.Mode mode, Budget budget) {
    if (pattern.length() > Regex.MAX_STATES) {
      throw JsonErrors.REGEX_TOO_LARGE;
    }
    String source = new String(JsonStrings.decode(pattern), StandardCharsets.UTF_8);
    Regex regex = Regex.compile(source, mode, ESCAPED, budget);
    return regex == null ? null : new JsonRegex(regex);
  }

  boolean test(JsonText string) {
    return regex.test(string.bytes, string.from + 1, string.to - 1);
  }
}
