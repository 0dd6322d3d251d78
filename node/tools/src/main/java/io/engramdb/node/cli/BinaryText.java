package io.engramdb.node.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Converts between bytes and the text of command lines and terminals, without loss. */
@NullMarked
public final class BinaryText {
  private static final String ESCAPED = "\\\"\n\r\t";
  private static final String ESCAPES = "\\\"nrt";
  private static final HexFormat HEX = HexFormat.of();

  private BinaryText() {}

  /** Returns null if the bytes are not UTF-8. */
  static @Nullable String utf8(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return text.indexOf('\uFFFD') < 0 || Arrays.equals(text.getBytes(UTF_8), bytes) ? text : null;
  }

  /** For JSON: text, or else {@code {"base64":…}}. */
  static Object textOrBase64(byte[] bytes) {
    String text = utf8(bytes);
    return text != null ? text : Map.of("base64", Base64.getEncoder().encodeToString(bytes));
  }

  /** Quotes as redis-cli does, but leaves the printable characters of UTF-8 text readable. */
  static String quoted(byte[] bytes) {
    String text = utf8(bytes);
    StringBuilder out = new StringBuilder("\"");
    if (text == null) {
      for (byte each : bytes) {
        escape(each, out);
      }
      return out.append('"').toString();
    }
    for (int point : text.codePoints().toArray()) {
      if (point > 0x7f && isPrintable(point)) {
        out.appendCodePoint(point);
      } else if (point <= 0x7f) {
        escape((byte) point, out);
      } else {
        for (byte each : Character.toString(point).getBytes(UTF_8)) {
          escape(each, out);
        }
      }
    }
    return out.append('"').toString();
  }

  private static boolean isPrintable(int point) {
    return !Character.isISOControl(point) && Character.getType(point) != Character.FORMAT;
  }

  /** Quotes only where redis-cli would need it. */
  public static String word(byte[] bytes) {
    for (byte each : bytes) {
      if (each <= ' ' || each == 0x7f || each == '"' || each == '\'' || each == '\\') {
        return quoted(bytes);
      }
    }
    return bytes.length == 0 ? "\"\"" : new String(bytes, US_ASCII);
  }

  private static void escape(byte value, StringBuilder out) {
    int named = ESCAPED.indexOf(value);
    if (named >= 0) {
      out.append('\\').append(ESCAPES.charAt(named));
    } else if (value >= ' ' && value < 0x7f) {
      out.append((char) value);
    } else {
      out.append("\\x").append(HEX.toHexDigits(value));
    }
  }

  /**
   * Resolves the escapes that {@link #quoted} and redis-cli write.
   *
   * @throws IllegalArgumentException for an unknown or incomplete escape
   */
  static byte[] unescape(byte[] text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int at = 0; at < text.length; at++) {
      if (text[at] != '\\') {
        out.write(text[at]);
        continue;
      }
      int kind = ++at < text.length ? text[at] : 0;
      int named = (ESCAPES + "ab").indexOf(kind);
      if (named >= 0) {
        out.write((ESCAPED + "\u0007\b").charAt(named));
      } else if (kind == 'x' && at + 2 < text.length) {
        out.write(HexFormat.fromHexDigits(new String(text, at + 1, 2, ISO_8859_1)));
        at += 2;
      } else {
        throw new IllegalArgumentException("write a byte as \\xHH and a backslash as \\\\");
      }
    }
    return out.toByteArray();
  }

  /**
   * Returns the bytes of a command-line argument. The JVM decodes arguments by the locale and
   * replaces what does not fit, so they are read again from the kernel.
   *
   * @throws IllegalArgumentException if bytes were lost
   */
  static byte[] argument(String decoded) {
    if (decoded.chars().allMatch(each -> each < 0x80)) {
      return decoded.getBytes(US_ASCII);
    }
    Charset locale = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), UTF_8);
    Set<String> matches = new HashSet<>();
    for (String raw : rawArguments()) {
      String value = raw.startsWith("--") ? raw.substring(raw.indexOf('=') + 1) : raw;
      Stream.of(raw, value)
          .filter(each -> new String(each.getBytes(ISO_8859_1), locale).equals(decoded))
          .forEach(matches::add);
    }
    if (matches.size() == 1) {
      return matches.iterator().next().getBytes(ISO_8859_1);
    }
    if (decoded.indexOf('\uFFFD') >= 0) {
      throw new IllegalArgumentException("it is not text in this locale; use --escaped");
    }
    return decoded.getBytes(UTF_8);
  }

  private static List<String> rawArguments() {
    try {
      return List.of(Files.readString(Path.of("/proc/self/cmdline"), ISO_8859_1).split("\0", -1));
    } catch (IOException notLinux) {
      return List.of();
    }
  }
}
